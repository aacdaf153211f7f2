import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ORIGIN = 'http://site';

/**
 * Returns the links and images of a built site that lead to no file or heading. VitePress checks only links to pages,
 * and not those of the sidebar.
 * @param {string} directory
 */
export function brokenLinks(directory) {
  const pages = new Map(
    readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.html'))
      .map((name) => [`/${name}`, readFileSync(join(directory, name), 'utf8')]),
  );
  return [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<(?:a|img)\b[^>]* (?:href|src)="([^"]*)"/g)].flatMap(([, target = '']) => {
      const { origin, pathname, hash } = new URL(target, ORIGIN + page);
      if (origin !== ORIGIN) return [];
      const file = decodeURIComponent(pathname).replace(/\/$/, '/index.html');
      const id = decodeURIComponent(hash.slice(1));
      const exists = id === '' ? existsSync(join(directory, file)) : pages.get(file)?.includes(` id="${id}"`);
      return exists ? [] : [`${page}: ${target}`];
    }),
  );
}
