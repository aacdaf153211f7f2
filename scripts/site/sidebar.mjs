import { posix } from 'node:path';
import { sitePath } from './pages.mjs';

/** @typedef {{ text: string, link?: string, collapsed?: boolean, items?: SidebarItem[] }} SidebarItem */

const LINK = /\[([^\]]+)\]\((?!\w+:)([^)\s]+)\)/g;

/**
 * Derives the sidebar from docs/index.md. Each heading becomes a group, and each link below it an entry.
 * @param {string} index the text of that page
 */
export function sidebarOf(index) {
  /** @type {SidebarItem[]} */
  const sections = [];
  /** @type {SidebarItem[] | undefined} */
  let entries;
  for (const block of index.split(/^(#{2,3} .*)$/m)) {
    const [, level, title = ''] = /^(#{2,3}) (.*)$/.exec(block) ?? [];
    if (level === undefined) {
      entries?.push(...entriesIn(block));
      continue;
    }
    entries = [];
    const group = { ...(entriesIn(title)[0] ?? { text: title }), items: entries };
    if (level === '##') sections.push(group);
    else sections.at(-1)?.items?.push({ ...group, collapsed: true });
  }
  return sections;
}

/** @param {string} markdown */
function entriesIn(markdown) {
  return [...markdown.matchAll(LINK)].map(([, words = '', target = '']) => {
    const [file = '', anchor] = target.split('#');
    return {
      // A link inside a sentence begins in lower case, and the name systemd always does.
      text: words.replace(/\s+/g, ' ').replace(/^(?!systemd)./, (letter) => letter.toUpperCase()),
      link: `/${sitePath(posix.join('docs', file))}${anchor ? `#${anchor}` : ''}`,
    };
  });
}
