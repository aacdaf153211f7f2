import { readdir, readFile, readlink, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { WATCHDOG_PROBLEMS } from '@holdfast/protocol';
import { type WatchdogDirectories, watchdogDriver } from '../watchdog/watchdog-driver.ts';

/** The directories that describe this host's processes and watchdogs. */
export interface SbdDirectories extends WatchdogDirectories {
  /** @default /proc */
  readonly procDirectory?: string;
}

/** A process of sbd: its directory in /proc, and the title with which it has replaced its command line. */
interface SbdProcess {
  readonly directory: string;
  readonly title: string;
}

/** The title of the main process, which feeds the watchdog. */
const INQUISITOR = 'sbd: inquisitor';
/** The title of a process that reads this host's slot on one disk. */
const WATCHER = /^sbd: watcher: (\S+) - slot/;

/**
 * Returns why this host might not be reset by a poison pill, or undefined if it would be. `fence_sbd` checks only the
 * disks, and reports success even if no sbd reads them. Never rejects.
 * @param devices the `devices` parameter of `fence_sbd`: paths separated by commas
 * @param needs how many of them sbd must read
 */
export async function localSbdProblem(
  devices: string,
  directories: SbdDirectories = {},
  needs: 'all' | 'half' = 'all',
): Promise<string | undefined> {
  const processes = await sbdProcesses(directories.procDirectory ?? '/proc');
  const main = processes.filter(({ title }) => title.startsWith(INQUISITOR));
  if (main.length === 0) return 'sbd is not running on this node, so a poison pill would not reset it';
  const files = await Promise.all(main.map(({ directory }) => openFiles(directory)));
  const watchdog = files.flat().find((path) => path.startsWith('/dev/watchdog'));
  if (watchdog === undefined) return 'sbd has no watchdog on this node';
  const { name, problem } = watchdogDriver(watchdog, directories);
  if (problem !== undefined) return `sbd cannot rely on ${watchdog}: ${name} ${WATCHDOG_PROBLEMS[problem]}`;
  const disks = processes.flatMap(({ title }) => WATCHER.exec(title)?.[1] ?? []);
  const watched = await Promise.all(disks.map(resolvePath));
  const wanted = devices.split(/[\s,]+/).filter((each) => each !== '');
  const paths = await Promise.all(wanted.map(resolvePath));
  const unwatched = wanted.filter((_, at) => !watched.includes(paths[at] ?? ''));
  // A pill is written to a majority of the disks, so any half of them has it.
  const tolerated = needs === 'half' ? wanted.length / 2 : 0;
  return unwatched.length > tolerated ? `sbd does not watch ${unwatched[0]} on this node` : undefined;
}

async function sbdProcesses(procDirectory: string): Promise<SbdProcess[]> {
  const found: SbdProcess[] = [];
  for (const name of await list(procDirectory)) {
    const directory = join(procDirectory, name);
    // Read the name first, because reading the command line of an unrelated process blocks if that process hangs.
    if (!/^\d+$/.test(name) || !(await read(join(directory, 'comm'))).startsWith('sbd')) continue;
    found.push({ directory, title: await read(join(directory, 'cmdline')) });
  }
  return found;
}

async function openFiles(processDirectory: string): Promise<string[]> {
  const directory = join(processDirectory, 'fd');
  const descriptors = await list(directory);
  return Promise.all(descriptors.map((name) => readlink(join(directory, name)).catch(() => '')));
}

function resolvePath(path: string): Promise<string> {
  return realpath(path).catch(() => path);
}

function list(directory: string): Promise<string[]> {
  return readdir(directory).catch(() => []);
}

function read(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}
