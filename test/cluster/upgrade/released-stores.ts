import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../harness/paths.ts';

export const RELEASED = join(ROOT, 'test/released');

/** The archives of all released stores, without their extension. */
export const ARCHIVES = readdirSync(RELEASED)
  .filter((name) => name.endsWith('.tar.gz'))
  .map((name) => name.replace('.tar.gz', ''));

/** Unpacks an archive into a directory, which is created if it is missing. */
export function unpack(archive: string, directory: string): void {
  mkdirSync(directory, { recursive: true });
  execFileSync('tar', ['-C', directory, '-xzf', join(RELEASED, `${archive}.tar.gz`)]);
}
