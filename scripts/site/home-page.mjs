const ACTIONS = [
  { theme: 'brand', text: 'Your first cluster', link: '/first-cluster' },
  { theme: 'alt', text: 'Manual', link: '/manual' },
  { theme: 'alt', text: 'Features and limits', link: '/repository/README' },
];

/**
 * Derives the home page from the part of the README before its first section. The title and the first paragraph become
 * the page's banner.
 * @param {string} readme the text of the README, with its links adapted to the site
 */
export function homePageOf(readme) {
  const [firstScreen = ''] = readme.split(/^## /m);
  const [, name, paragraph = '', rest = ''] = /^# (.*)\n\n([\s\S]*?)\n\n([\s\S]*)/m.exec(firstScreen) ?? [];
  if (name === undefined) throw new Error('README.md must begin with a title and a paragraph');
  // The banner cannot show Markdown.
  const tagline = paragraph.replace(/\[([^\]]*)\]\([^)]*\)|[*`]/g, '$1').replaceAll('\n', ' ');
  const settings = { layout: 'home', search: false, hero: { name, tagline, actions: ACTIONS } };
  return `---\n${JSON.stringify(settings)}\n---\n\n${rest.replaceAll('](#', '](/repository/README.md#')}`;
}
