// Lays out the installed documentation: docs/ is the root, and the files it links to are added.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { ROOT } from './setup.mjs';

const LINK = /\[([^\]]*)\]\((?!\w+:|#)([^)\s#]+)(#[^)\s]*)?\)/g;
const IMAGES = readdirSync(join(ROOT, 'docs/images')).map((name) => `docs/images/${name}`);
/** Files that are installed unchanged. */
const DATA = ['docs/openapi.json', 'docs/dashboard.png', ...IMAGES];

/** Copies docs/ and the Markdown files it links to into a directory. Other links become plain text. */
export function writeDocuments(directory) {
  const own = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`);
  const texts = new Map([...own, 'CONTRIBUTING.md', 'SECURITY.md'].map((page) => [page, read(page)]));
  for (const [page, text] of [...texts])
    for (const [, , target] of text.matchAll(LINK)) {
      const other = posix.join(posix.dirname(page), target);
      if (other.endsWith('.md') && !texts.has(other) && existsSync(join(ROOT, other)))
        texts.set(other, read(other));
    }
  for (const [page, text] of texts) {
    const file = join(directory, installedPath(page));
    mkdirSync(dirname(file), { recursive: true });
    const linked = text.replace(LINK, (_, words, target, place = '') => {
      const other = posix.join(posix.dirname(page), target);
      if (!texts.has(other) && !DATA.includes(other)) return words;
      return `[${words}](${posix.relative(posix.dirname(installedPath(page)), installedPath(other))}${place})`;
    });
    writeFileSync(file, linked);
  }
  mkdirSync(join(directory, 'images'), { recursive: true });
  for (const path of DATA)
    writeFileSync(join(directory, installedPath(path)), readFileSync(join(ROOT, path)));
}

function read(page) {
  return readFileSync(join(ROOT, page), 'utf8');
}

function installedPath(page) {
  return page.replace(/^docs\//, '');
}
