import { mkdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { syncDirectory } from './files/index.ts';

/** Creates a directory and its parents, and syncs them so that they survive a power failure. */
export async function makeDurableDirectory(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  const top = dirname(resolve(first));
  for (let directory = resolve(path); directory !== top;) {
    directory = dirname(directory);
    await syncDirectory(directory);
  }
}
