import { readFileSync, statSync } from 'node:fs';
import { readProcessStat } from '@holdfast/linux';
import { processEntry } from './marked-processes.ts';
import type { ProcessExit } from './spawn-protocol.ts';

/** Watches for the exit of processes that are not children of this one. */
export interface ExitWatcher {
  /** Calls back once when the process exits, or soon if it already has. Returns a function that cancels. */
  watch(pid: number, onExit: () => void): () => void;
  /** Calls back once, at the next change of a link or an address of this host. Returns false if it cannot. */
  onNextNetworkChange?(callback: () => void): boolean;
}

interface Watched {
  readonly pidFile?: string;
  /** Pid and mtime of the pid file. While they are unchanged, the exit is not reported again. */
  readonly version: string;
  isAlive: boolean;
  forget: () => void;
}

export interface PidFileWatcherOptions {
  readonly exitWatcher: () => ExitWatcher;
  readonly onExited: (ended: ProcessExit) => void;
  /** Returns true if reading the file cannot hang, because it is on a local file system. */
  readonly isLocalFile: (pidFile: string) => boolean;
}

/** Watches the main processes of resources through their pid files, or by their pids. */
export class PidFileWatcher {
  readonly #options: PidFileWatcherOptions;
  readonly #watched = new Map<string, Watched>();

  constructor(options: PidFileWatcherOptions) {
    this.#options = options;
  }

  /**
   * Watches the process named in a pid file, replacing the resource's previous watch. The file is not read while the
   * watched process is alive, because a hung disk would block the whole spawner.
   *
   * @param mayBeSupervised whether the agent may have started the process through another one, such as `mysqld_safe`.
   *   The exit is then reported only once that one has exited too. Until then it may be replacing the process, and a
   *   monitor or a stop would take the missing pid file for a stopped service.
   */
  watch(resource: string, pidFile: string, mayBeSupervised = false): void {
    const known = this.#watched.get(resource);
    if (known?.pidFile === pidFile && known.isAlive) return;
    const named = readPidFile(pidFile);
    if (named !== undefined && known?.version === named.version) return;
    this.forget(resource);
    if (named === undefined) return;
    const { exitWatcher, onExited, isLocalFile } = this.#options;
    const { pid, version } = named;
    const supervisor = mayBeSupervised ? supervisorOf(pid) : undefined;
    const report = () => {
      const isNamed = isLocalFile(pidFile) && readPidFile(pidFile)?.version === version;
      onExited({ type: 'processEnded', resource, ...(isNamed && hasExited(pid) ? { pid } : {}) });
    };
    const forget = exitWatcher().watch(pid, () => {
      watched.isAlive = false;
      if (supervisor === undefined) report();
      else watched.forget = exitWatcher().watch(supervisor, report);
    });
    const watched: Watched = { pidFile, version, isAlive: true, forget };
    this.#watched.set(resource, watched);
  }

  /** Watches a process whose pid is known, replacing the resource's previous watch. Its exit is reported once. */
  watchPid(resource: string, pid: number): void {
    const version = String(pid);
    if (this.#watched.get(resource)?.version === version) return;
    this.forget(resource);
    const { exitWatcher, onExited } = this.#options;
    const forget = exitWatcher().watch(pid, () => onExited({ type: 'processEnded', resource }));
    this.#watched.set(resource, { version, isAlive: true, forget });
  }

  forget(resource: string): void {
    this.#watched.get(resource)?.forget();
    this.#watched.delete(resource);
  }
}

/**
 * Returns the topmost ancestor of a process below the one that adopts orphans, which is an ancestor of this process
 * too.
 */
function supervisorOf(pid: number): number | undefined {
  const own = new Set(ancestorsOf(process.pid));
  return ancestorsOf(pid).findLast((each) => !own.has(each));
}

function ancestorsOf(pid: number): number[] {
  const parent = processEntry(pid)?.parentId ?? 0;
  return parent > 0 ? [parent, ...ancestorsOf(parent)] : [];
}

/** Verifies an exit, because a watcher also calls back if it cannot watch, for example for lack of descriptors. */
export function hasExited(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return readProcessStat(pid) === undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

/** Reads the pid, which is the first token of the file. */
function readPidFile(path: string): { readonly pid: number; readonly version: string } | undefined {
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return undefined;
    const pid = Number(/^\s*(\d+)\b/.exec(readFileSync(path, 'latin1'))?.[1]);
    return pid > 1 ? { pid, version: `${pid} ${stats.mtimeMs}` } : undefined;
  } catch {
    return undefined;
  }
}
