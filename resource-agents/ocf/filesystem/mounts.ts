import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { listPids } from '@holdfast/linux';

/** A mounted filesystem, as /proc/self/mountinfo shows it (proc(5)). */
export interface Mount {
  readonly directory: string;
  readonly fstype: string;
  /** Device, `host:/path`, or a name. */
  readonly source: string;
  readonly options: readonly string[];
}

const MAX_READINGS = 10;

/** Before Linux 5.8, a reading can skip entries if another filesystem is unmounted meanwhile. */
function readOwnMounts(): string {
  const read = () => readFileSync('/proc/self/mountinfo', 'utf8');
  let [earlier, later] = [read(), read()];
  for (let count = 2; earlier !== later && count < MAX_READINGS; count++) [earlier, later] = [later, read()];
  return later;
}

/** Lists all mounts in the order in which they were mounted. */
export function listMounts(mountinfo = readOwnMounts()): Mount[] {
  return mountinfo
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [before = '', after = ''] = line.split(' - ');
      const fields = before.split(' ');
      const [fstype = '', source = '', superOptions = ''] = after.split(' ');
      return {
        directory: unescapeOctal(fields[4] ?? ''),
        fstype,
        source: unescapeOctal(source),
        options: [...(fields[5] ?? '').split(','), ...superOptions.split(',')],
      };
    });
}

/** Lists the mounts of every other mount namespace that has a visible process, with the pid of one such process. */
export function otherNamespaces(): { readonly pid: number; readonly mounts: readonly Mount[] }[] {
  // A mount table shows only the mounts below the root directory of its process.
  const viewOf = (pid: number | 'self') =>
    `${readlinkSync(`/proc/${pid}/ns/mnt`)} ${readlinkSync(`/proc/${pid}/root`)}`;
  const seen = new Set([viewOf('self')]);
  const inspect = (pid: number) => {
    const view = viewOf(pid);
    if (seen.has(view)) return [];
    const mounts = listMounts(readFileSync(`/proc/${pid}/mountinfo`, 'utf8'));
    seen.add(view);
    return [{ pid, mounts }];
  };
  // The mount table of an exiting process gives EINVAL.
  return listPids().flatMap((pid) => unlessAbsent(() => inspect(pid), ['EINVAL', 'EACCES', 'EPERM']) ?? []);
}

/** Decodes the octal escapes that the kernel uses for spaces, tabs, newlines and backslashes in paths. */
function unescapeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}

/** Whether the source of a mount, or the image file behind it, has one of these names. */
export function isNamed(source: string, names: readonly string[]): boolean {
  const backing = backingFile(source);
  return [source, resolvePath(source), ...(backing === undefined ? [] : [backing])].some((name) =>
    names.includes(name),
  );
}

/** Returns the backing file if the source is a loop device. */
function backingFile(source: string): string | undefined {
  const name = /^\/dev\/(loop\d+)$/.exec(source)?.[1];
  if (name === undefined) return undefined;
  // A device that is being detached gives ENODEV.
  return unlessAbsent(() => readFileSync(`/sys/block/${name}/loop/backing_file`, 'utf8').trim(), ['ENODEV']);
}

/**
 * Returns a directory as the mount table would show it. A path that is in the table is not resolved, because that
 * would block on a cluster filesystem until a lost node is fenced.
 */
export function mountPointOf(directory: string): string {
  const path = resolve(directory);
  return listMounts().some((mount) => mount.directory === path) ? path : resolvePath(path);
}

/** Resolves symbolic links. Returns the path unchanged if it does not exist. */
export function resolvePath(path: string): string {
  try {
    return unlessAbsent(() => realpathSync(path)) ?? path;
  } catch {
    // A failed filesystem cannot be examined, but the links that lead to its mount point can still be read.
    if (dirname(path) === path) return path;
    const parent = resolvePath(dirname(path));
    const [target] = linkTarget(path);
    return target === undefined ? join(parent, basename(path)) : resolvePath(resolve(parent, target));
  }
}

/** Returns the pids of processes that use files in a directory tree and so prevent its unmount. */
export function usersOf(directory: string): number[] {
  const isInside = (path: string) => path === directory || path.startsWith(`${directory}/`);
  return listPids().filter((pid) => pid > 1 && pid !== process.pid && pathsUsedBy(pid).some(isInside));
}

function pathsUsedBy(pid: number): string[] {
  const directory = `/proc/${pid}`;
  const links = [`${directory}/cwd`, `${directory}/root`, `${directory}/exe`];
  for (const name of listOrNone(`${directory}/fd`)) links.push(`${directory}/fd/${name}`);
  for (const name of listOrNone(`${directory}/map_files`)) links.push(`${directory}/map_files/${name}`);
  return links.flatMap(linkTarget);
}

function linkTarget(link: string): string[] {
  try {
    return [readlinkSync(link)];
  } catch {
    return [];
  }
}

/** Lists a directory. Returns no entries if it cannot be read. */
function listOrNone(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
