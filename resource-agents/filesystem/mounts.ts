import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';

/** A mounted filesystem, as /proc/self/mountinfo shows it (proc(5)). */
export interface Mount {
  readonly directory: string;
  readonly fstype: string;
  /** Device, `host:/path`, or a name. */
  readonly source: string;
  readonly options: readonly string[];
}

/** Lists all mounts in the order in which they were mounted. */
export function listMounts(mountinfo = readFileSync('/proc/self/mountinfo', 'utf8')): Mount[] {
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

/** Decodes the octal escapes that the kernel uses for spaces, tabs, newlines and backslashes in paths. */
function unescapeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}

/** Returns the backing file if the source is a loop device. */
export function backingFile(source: string): string | undefined {
  const name = /^\/dev\/(loop\d+)$/.exec(source)?.[1];
  if (name === undefined) return undefined;
  try {
    return readFileSync(`/sys/block/${name}/loop/backing_file`, 'utf8').trim();
  } catch {
    return undefined;
  }
}

/** Resolves symbolic links. Returns the path unchanged if it does not exist. */
export function resolvePath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

/** Returns the pids of processes that use files in a directory tree and so prevent its unmount. */
export function usersOf(directory: string): number[] {
  const isInside = (path: string) => path === directory || path.startsWith(`${directory}/`);
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => Number.isInteger(pid) && pid > 1 && pid !== process.pid)
    .filter((pid) => pathsUsedBy(pid).some(isInside));
}

function pathsUsedBy(pid: number): string[] {
  const directory = `/proc/${pid}`;
  const links = [`${directory}/cwd`, `${directory}/root`, `${directory}/exe`];
  for (const name of listOrNone(`${directory}/fd`)) links.push(`${directory}/fd/${name}`);
  for (const name of listOrNone(`${directory}/map_files`)) links.push(`${directory}/map_files/${name}`);
  return links.flatMap((link) => {
    try {
      return [readlinkSync(link)];
    } catch {
      return [];
    }
  });
}

function listOrNone(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
