import { readFileSync } from 'node:fs';
import { sidebarOf } from '../sidebar.mjs';
import { isTranscript, renderTranscript, splitByHost } from '../transcripts.mjs';

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

/** Highlights the statements of the configuration. */
const CRM = {
  name: 'crm',
  scopeName: 'source.crm',
  repository: {},
  patterns: [
    { name: 'comment.line.crm', match: '^\\s*#.*' },
    { name: 'string.quoted.crm', begin: '"', end: '"' },
    { name: 'keyword.crm', match: '^[a-z_]+|(?<=\\s)(params|meta|op|utilization|attributes|rule)(?=\\s)' },
    { name: 'constant.other.crm', match: '(?<=\\s)[\\w$-]+(?==)' },
  ],
};

/** Derives an anchor from a heading as GitHub does, so that a link works in both places. */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\d _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Turns off what would read plain text as markup: emoji names, and Vue's `{{ }}`. */
function keepTextLiteral(markdown) {
  markdown.disable('emoji');
  for (const name of ['text', 'code_inline']) {
    const render = markdown.renderer.rules[name];
    markdown.renderer.rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
  }
}

/** Renders an indented block like a fenced one. The theme has no style for it. */
function fenceIndentedCode(markdown) {
  markdown.core.ruler.push('fence-indented-code', ({ tokens }) => {
    for (const token of tokens) if (token.type === 'code_block') token.type = 'fence';
  });
}

/** Gives each cell of a table the heading of its column, which style.css shows on a narrow screen. */
function labelCells(markdown) {
  markdown.core.ruler.push('label-cells', ({ tokens }) => {
    let labels = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'table_open') labels = [];
      if (token.type === 'tr_open') column = 0;
      if (token.type === 'th_open')
        labels.push(tokens[index + 1].children.map(({ content }) => content).join(''));
      if (token.type === 'td_open') token.attrSet('data-label', labels[column++]);
    }
  });
}

/** Renders a transcript as one block for each host, in which the commands stand out from their output. */
function markTranscripts(markdown) {
  markdown.core.ruler.push('split-transcripts', (state) => {
    state.tokens = state.tokens.flatMap((token) => {
      if (token.type !== 'fence' || !isTranscript(token.info, token.content)) return token;
      return splitByHost(token.content).map((content) =>
        Object.assign(new state.Token('fence', 'code', 0), token, { info: 'transcript', content }),
      );
    });
  });
  const { highlight } = markdown.options;
  markdown.options.highlight = (text, language, ...rest) =>
    language === 'transcript' ? renderTranscript(text) : highlight(text, language, ...rest);
}

/** VitePress sends these functions to the browser as text, so they cannot refer to anything outside themselves. */
const SEARCH = {
  options: {
    // Without their endings, "upgrade", "upgrades" and "upgrading" are the same word.
    processTerm: (term) => term.toLowerCase().replace(/(?<=[a-z]{3})(ing|ed|es|e|(?<!s)s)$/, ''),
  },
  searchOptions: {
    combineWith: 'AND',
    // A page whose title has the word comes before the sections of other pages.
    boostDocument: (_id, term, { title, titles }) =>
      titles.length === 0 && title.toLowerCase().includes(term) ? 2 : 1,
  },
};

// biome-ignore lint/style/noDefaultExport: VitePress reads its configuration from the default export.
export default {
  title: 'Holdfast',
  description: 'The manual of Holdfast, a high-availability cluster manager',
  srcDir: 'dist/pages',
  outDir: '../../dist/site',
  cacheDir: 'dist/cache',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  metaChunk: true,
  markdown: {
    html: false,
    linkify: false,
    attrs: { disable: true },
    anchor: { slugify },
    languages: [CRM],
    config: (markdown) =>
      markdown.use(keepTextLiteral).use(fenceIndentedCode).use(labelCells).use(markTranscripts),
  },
  // The search index is one large chunk, which is loaded only for a search.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    siteTitle: `Holdfast ${JSON.parse(read('package.json')).version}`,
    nav: [
      { text: 'Manual', link: '/manual' },
      { text: 'Commands', link: '/reference/cli' },
      { text: 'Changelog', link: '/repository/CHANGELOG' },
    ],
    sidebar: sidebarOf(read('docs/index.md')),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: SEARCH },
    },
  },
};
