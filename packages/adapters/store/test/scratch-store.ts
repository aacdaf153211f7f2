import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const made: string[] = [];
process.once('exit', () => {
  for (const path of made) rmSync(path, { recursive: true, force: true });
});

/** Creates an empty directory that is removed when the test process exits. */
export function scratchDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'holdfast-store-'));
  made.push(path);
  return path;
}

/** Copies a store's files except for an unused reserve, as a disk image would capture them. */
export function copyStore(from: string, to: string): string {
  mkdirSync(join(to, 'db'), { recursive: true });
  copyFileSync(join(from, 'acknowledged'), join(to, 'acknowledged'));
  for (const name of readdirSync(join(from, 'db')))
    copyFileSync(join(from, 'db', name), join(to, 'db', name));
  return to;
}
