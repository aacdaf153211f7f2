import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';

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
  for (const file of readdirSync(manual, { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.html')) continue;
    const page = staticFile('text/html; charset=utf-8', readFileSync(new URL(file, manual)));
    files.set(`/manual/${file.replace(/\.html$/, '')}`, page);
  }
  return files;
}

function staticFile(type: string, body: Buffer): StaticFile {
  return { type, body, tag: `"${createHash('sha256').update(body).digest('base64url').slice(0, 16)}"` };
}
