import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { renderManualPage } from './manual-page.ts';

/** A static file of the dashboard, with its content type and ETag. */
export interface StaticFile {
  readonly type: string;
  readonly body: Buffer;
  readonly tag: string;
}

const FILES: Readonly<Record<string, readonly [file: string, type: string]>> = {
  '/': ['page.html', 'text/html; charset=utf-8'],
  '/page.js': ['page.js', 'text/javascript; charset=utf-8'],
  '/style.css': ['style.css', 'text/css; charset=utf-8'],
  '/icon.svg': ['icon.svg', 'image/svg+xml'],
};

/**
 * Loads the dashboard's static files into memory. The runbooks are among them, because an outage may have taken the
 * way to the internet with it. @param directory the build output of the page, beside which the runbooks lie
 */
export function readStaticFiles(directory: URL): ReadonlyMap<string, StaticFile> {
  const files = new Map<string, StaticFile>();
  for (const [path, [file, type]] of Object.entries(FILES))
    files.set(path, staticFile(type, readFileSync(new URL(file, directory))));
  const manual = new URL('../manual/', directory);
  const pages = readdirSync(manual, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.md'),
  );
  for (const page of pages) {
    const html = renderManualPage(readFileSync(new URL(page, manual), 'utf8'), page, pages);
    files.set(`/manual/${page}`, staticFile('text/html; charset=utf-8', Buffer.from(html)));
  }
  return files;
}

function staticFile(type: string, body: Buffer): StaticFile {
  return { type, body, tag: `"${createHash('sha256').update(body).digest('base64url').slice(0, 16)}"` };
}
