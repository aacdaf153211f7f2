// Collects the pages of the site: the README, docs/, and every file of the repository that a page links to.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { homePageOf } from './home-page.mjs';

/** Code, which is skipped, or a relative link or image. */
const CODE_OR_LINK =
  /^ *```[\s\S]*?^ *```|`[^`\n]*`|(!?)\[((?:[^\]`]|`[^`\n]*`)*)\]\((?!\w+:|#)([^)\s#]+)(#[^)\s]*)?\)/gm;
const COMMENT = /^<!--.*-->\n/gm;
/** Files that are served unchanged. Any other file that is not Markdown is shown as a listing. */
const ASSET = /\.(png|svg|json)$/;
/** Besides docs/, the search covers the pages that users of a cluster need. */
const SEARCHED = /^(docs|examples|resource-agents|packages\/libraries\/(agent-sdk|client))\//;
/** @type {Record<string, string>} */
const LANGUAGES = { '.crm': 'crm', '.ts': 'ts', '.mjs': 'js', '.sh': 'sh', '.yml': 'yaml' };

/**
 * Returns the source files of the site by their path in it, and the links whose target does not exist.
 * @param {string} root the repository
 */
export function collectPages(root) {
  /** @type {Map<string, string | Buffer>} */
  const files = new Map();
  /** @type {string[]} */
  const broken = [];
  const own = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' });
  // Iterating over a `Set` also visits the paths that are added meanwhile.
  const paths = new Set(own.filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`));
  paths.add('README.md');
  for (const path of paths) {
    if (ASSET.test(path)) {
      files.set(`public/${sitePath(path)}`, readFileSync(join(root, path)));
      continue;
    }
    const text = markdownOf(root, path).replace(CODE_OR_LINK, (whole, image, words, target, anchor = '') => {
      if (target === undefined) return whole;
      const linked = resolveTarget(root, posix.join(posix.dirname(path), target));
      if (linked === undefined) {
        broken.push(`${path}: ${target}`);
        return whole;
      }
      paths.add(linked);
      return `${image}[${words}](/${sitePath(linked)}${anchor})`;
    });
    if (path === 'README.md') files.set('index.md', homePageOf(text));
    const isSearched = SEARCHED.test(path) && path.endsWith('.md');
    files.set(sitePath(path), `${isSearched ? '' : '---\nsearch: false\n---\n\n'}${text}`);
  }
  return { files, broken };
}

/**
 * Returns the path in the site of a file of the repository. docs/ is the root of the site. Other files have a
 * directory of their own, because VitePress confuses names that differ only in case, such as SECURITY.md and security.md.
 * @param {string} path
 */
export function sitePath(path) {
  // The name index.md is taken by the home page.
  if (path === 'docs/index.md') return 'manual.md';
  const placed = path.startsWith('docs/') ? path.slice('docs/'.length) : `repository/${path}`;
  const inSite = placed.replace(/(^|\/)\./g, '$1dot-');
  if (inSite.endsWith('.md') || ASSET.test(inSite)) return inSite;
  return inSite.endsWith('/') ? `${inSite}index.md` : `${inSite.replaceAll('.', '-')}.md`;
}

/**
 * A directory stands for its README. Without one, its path ends with a slash.
 * @param {string} root
 * @param {string} path
 */
function resolveTarget(root, path) {
  const stat = path.startsWith('..') ? undefined : statSync(join(root, path), { throwIfNoEntry: false });
  if (!stat?.isDirectory()) return stat && path;
  const readme = posix.join(path, 'README.md');
  return existsSync(join(root, readme)) ? readme : posix.join(path, '/');
}

/**
 * @param {string} root
 * @param {string} path
 */
function markdownOf(root, path) {
  const file = join(root, path);
  if (path.endsWith('.md')) return readFileSync(file, 'utf8').replace(COMMENT, '');
  const content = path.endsWith('/') ? readdirSync(file).join('\n') : readFileSync(file, 'utf8');
  const language = LANGUAGES[posix.extname(path)] ?? 'text';
  return `# ${path}\n\n\`\`\`\`${language}\n${content.trimEnd()}\n\`\`\`\`\n`;
}
