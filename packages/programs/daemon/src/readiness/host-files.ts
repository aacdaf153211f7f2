import { open, readlink } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

/** Directories whose content is made while services start. */
const VOLATILE = ['/run', '/var/run', '/tmp', '/var/tmp', '/dev', '/proc', '/sys'];
const MAX_LINKS = 20;

/** Returns the start of a file, or undefined if it cannot be read. */
export async function readStart(path: string, bytes = 65_536): Promise<string | undefined> {
  // Without O_NONBLOCK, a named pipe would block a thread of the pool forever.
  const file = await open(path, 0o4000).catch(() => undefined);
  try {
    const read = await file?.read({ buffer: Buffer.allocUnsafe(bytes) });
    return read?.buffer.toString('utf8', 0, read.bytesRead);
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}

export function isBelow(path: string, directories: readonly string[]): boolean {
  return directories.some((each) => path === each || path.startsWith(`${each}/`));
}

export function isAbsence(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(String((error as NodeJS.ErrnoException).code));
}

/** Whether a path, or a link on the way to it, leads to a place that only a start fills. */
export async function appearsLater(path: string, directories: readonly string[]): Promise<boolean> {
  const later = [...VOLATILE, ...directories];
  let current = resolve(path);
  for (let links = 0; links < MAX_LINKS; links++) {
    if (isBelow(current, later)) return true;
    const next = await withFirstLinkResolved(current);
    if (next === undefined) return false;
    current = next;
  }
  return false;
}

async function withFirstLinkResolved(path: string): Promise<string | undefined> {
  const names = path.split('/');
  for (let count = 2; count <= names.length; count++) {
    const start = names.slice(0, count).join('/');
    const target = await readlink(start).catch(() => undefined);
    if (target !== undefined) return resolve(dirname(start), target, ...names.slice(count));
  }
  return undefined;
}

/** Returns the mount points in /etc/fstab that are mounted only on demand. */
export async function mountsOnDemand(): Promise<string[]> {
  const entries = ((await readStart('/etc/fstab')) ?? '').split('\n').map((line) => line.trim().split(/\s+/));
  return entries.flatMap(([device = '', point = '', , options = '']) =>
    !device.startsWith('#') && /\b(?:noauto|x-systemd\.automount)\b/.test(options) ? point : [],
  );
}
