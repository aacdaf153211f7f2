import { execFile } from 'node:child_process';
import { readdir, readFile, readlink, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { WATCHDOG_PROBLEMS } from '@holdfast/protocol';
import { type WatchdogDirectories, watchdogDriver } from '../watchdog/watchdog-driver.ts';

/** The directories that describe this host's processes and watchdogs. */
export interface SbdDirectories extends WatchdogDirectories {
  /** @default /proc */
  readonly procDirectory?: string;
}

export interface SbdCheckOptions extends SbdDirectories {
  /** How many of the disks sbd must read. @default all */
  readonly needs?: 'all' | 'half';
  /** The name to which the cluster addresses this host's pills. @default any slot counts */
  readonly slotName?: string | undefined;
}

/** A process of sbd: its directory in /proc, and the title with which it has replaced its command line. */
interface SbdProcess {
  readonly directory: string;
  readonly title: string;
}

/** The title of the main process, which feeds the watchdog. */
const INQUISITOR = 'sbd: inquisitor';
/** The title of a process that reads this host's slot on one disk. */
const WATCHER = /^sbd: watcher: (\S+) - slot: (\d+)/;
const LIST_TIMEOUT_MS = 4000;

/** The name in each watcher's slot. It does not change while the process lives, so a disk is read only once. */
const slotNames = new Map<string, Promise<string | undefined>>();

/**
 * Returns why this host might not be reset by a poison pill, or undefined if it would be. `fence_sbd` checks only the
 * disks, and reports success even if no sbd reads them. Never rejects.
 * @param devices the `devices` parameter of `fence_sbd`: paths separated by commas
 */
export async function localSbdProblem(
  devices: string,
  { needs = 'all', slotName, ...directories }: SbdCheckOptions = {},
): Promise<string | undefined> {
  const processes = await sbdProcesses(directories.procDirectory ?? '/proc');
  const main = processes.filter(({ title }) => title.startsWith(INQUISITOR));
  if (main.length === 0) return 'sbd is not running on this node, so a poison pill would not reset it';
  const files = await Promise.all(main.map(({ directory }) => openFiles(directory)));
  const watchdog = files.flat().find((path) => path.startsWith('/dev/watchdog'));
  if (watchdog === undefined) return 'sbd has no watchdog on this node';
  const { name, problem } = watchdogDriver(watchdog, directories);
  if (problem !== undefined) return `sbd cannot rely on ${watchdog}: ${name} ${WATCHDOG_PROBLEMS[problem]}`;
  const wanted = devices.split(/[\s,]+/).filter((each) => each !== '');
  const found = await Promise.all(wanted.map((disk) => diskProblem(disk, processes, slotName)));
  const problems = found.filter((each) => each !== undefined);
  // A pill is written to a majority of the disks, so any half of them has it.
  const tolerated = needs === 'half' ? wanted.length / 2 : 0;
  return problems.length > tolerated ? problems[0] : undefined;
}

async function diskProblem(
  disk: string,
  processes: readonly SbdProcess[],
  slotName: string | undefined,
): Promise<string | undefined> {
  const path = await resolvePath(disk);
  for (const watcher of processes) {
    const [, watched, slot = ''] = WATCHER.exec(watcher.title) ?? [];
    if (watched === undefined || (await resolvePath(watched)) !== path) continue;
    if (slotName === undefined) return undefined;
    const name = await nameInSlot(watcher, watched, slot);
    if (name === undefined) return `the slots of ${disk} cannot be read on this node`;
    // A renamed host leaves its old slot behind, in which a pill is delivered and never read.
    if (name.toLowerCase() === slotName.toLowerCase()) return undefined;
    return `sbd reads the slot ${name} on this node, but its poison pill goes to ${slotName}`;
  }
  return `sbd does not watch ${disk} on this node`;
}

/** Returns undefined if the disk does not answer. No further reader is started while one hangs on it. */
function nameInSlot({ directory }: SbdProcess, disk: string, slot: string): Promise<string | undefined> {
  const key = `${directory} ${disk} ${slot}`;
  const reading = slotNames.getOrInsertComputed(key, async () => {
    const { stdout } = await promisify(execFile)('sbd', ['-d', disk, 'list']).catch(() => ({ stdout: '' }));
    const name = new RegExp(`^${slot}\\t([^\\t]+)`, 'm').exec(stdout)?.[1];
    if (name === undefined) slotNames.delete(key);
    return name;
  });
  return Promise.race([reading, sleep(LIST_TIMEOUT_MS, undefined, { ref: false })]);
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
