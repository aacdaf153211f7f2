import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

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

/** Loads the dashboard's static files into memory. @param directory the build output directory */
export function readStaticFiles(directory: URL): ReadonlyMap<string, StaticFile> {
  return new Map(
    Object.entries(FILES).map(([path, [file, type]]) => {
      const body = readFileSync(new URL(file, directory));
      const tag = `"${createHash('sha256').update(body).digest('base64url').slice(0, 16)}"`;
      return [path, { type, body, tag }];
    }),
  );
}
