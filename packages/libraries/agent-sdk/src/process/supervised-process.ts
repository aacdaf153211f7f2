import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync, statSync, unlinkSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname } from 'node:path';
import { replaceFileSync } from '@holdfast/store/files';
import { unlessAbsent } from '../absence.ts';
import { currentAction } from '../current-action.ts';
import { AgentError } from '../exit-code.ts';
import { asIdentity } from './identity.ts';
import { findByEnvironment, findProcess, type HostProcess, listProcesses } from './list-processes.ts';
import { retrySpawn } from './retry-spawn.ts';

/** Program to run in the background. */
export interface BackgroundCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** File to which stdout and stderr are appended. */
  readonly logFile: string;
  readonly uid?: number;
  readonly gid?: number;
  /** Supplementary groups of the process. @default `gid` alone */
  readonly groups?: readonly number[];
}

type Recorded = Pick<HostProcess, 'pid' | 'startedAt'>;

/** The unit of a start time in /proc. */
const TICK_MS = 10;
/** Allows for the coarse clocks of files and processes. */
const CLOCK_MARGIN_MS = 100;
const MARK = 'HOLDFAST_PID_FILE';
const POLL_MS = 20;
const KILL_WAIT_MS = 5000;
/** How long a start waits for processes or memory to become available, unless its operation times out first. */
const SHORTAGE_WAIT_MS = 60_000;

/**
 * A program that runs in its own session and outlives the agent. It is tracked in two ways. A pid file includes the
 * start time, to detect pid reuse. A marker environment variable finds the program if the pid file is lost, and finds
 * children in other process groups.
 */
export class SupervisedProcess {
  readonly #pidFile: string;

  constructor(options: { pidFile: string }) {
    this.#pidFile = options.pidFile;
  }

  /** Returns the main process, if it is alive. @throws AgentError if that is unknown */
  find(): HostProcess | undefined {
    const recorded = this.#recorded();
    if (recorded !== undefined) {
      const found = findProcess(recorded.pid);
      return found?.startedAt === recorded.startedAt ? found : undefined;
    }
    // The agent may have been killed before writing the pid file, so take the marked group leader as the main process.
    const leader = this.#markedLeader();
    if (leader !== undefined) this.#record(leader);
    return leader;
  }

  /** Starts the program, which must not be running. Does not wait until it is ready. @throws AgentError */
  async start(command: BackgroundCommand): Promise<void> {
    mkdirSync(dirname(this.#pidFile), { recursive: true });
    mkdirSync(dirname(command.logFile), { recursive: true });
    const child = await retrySpawn(SHORTAGE_WAIT_MS, () => this.#spawn(command)).catch((error: Error) => {
      throw new AgentError(`cannot run ${command.command}: ${error.message}`);
    });
    child.unref();
    const started = findProcess(child.pid!);
    if (started !== undefined) this.#record(started);
  }

  async #spawn(command: BackgroundCommand): Promise<ChildProcess> {
    const { cwd } = command;
    const { command: file, args, ...ids } = asIdentity(command.command, command.args, command);
    const log = openSync(command.logFile, 'a', 0o640);
    try {
      const logOffset = fstatSync(log).size;
      const action = currentAction.getStore();
      action?.trace?.(`run in the background: ${[file, ...args].join(' ')}`);
      const child = spawn(file, args, {
        detached: true,
        stdio: ['ignore', log, log],
        env: { ...command.env, [MARK]: this.#pidFile },
        ...(cwd === undefined ? {} : { cwd }),
        ...ids,
      });
      await once(child, 'spawn');
      action?.started.set(this.#pidFile, { logFile: command.logFile, logOffset });
      return child;
    } finally {
      closeSync(log);
    }
  }

  /** Returns the pids of the program's leftover processes. Useful once the main process has exited. */
  strays(): number[] {
    return this.#members();
  }

  /**
   * Stops the program and all its descendants. If they have to be killed after the grace period, a stop action reports
   * that as its exit reason. @throws AgentError if a process survives SIGKILL
   */
  async stop(options: { signal?: NodeJS.Signals; graceMs: number }): Promise<void> {
    const endMs = performance.now() + options.graceMs;
    const recorded = this.#recorded();
    let living = this.#members(recorded);
    signalAll(living, options.signal ?? 'SIGTERM');
    // The search reads every process of the host, so it is repeated only when those that it has found are gone.
    while (living.length > 0 && performance.now() < endMs) {
      await pause();
      if (!living.some((pid) => findProcess(pid))) living = this.#members(recorded);
    }
    if (living.length > 0) living = this.#members(recorded);
    if (living[0] !== undefined && options.signal !== 'SIGKILL') noteKill(living[0], options.graceMs);
    const killEndMs = performance.now() + KILL_WAIT_MS;
    for (; living.length > 0; living = this.#members(recorded)) {
      if (performance.now() > killEndMs) throw new AgentError(`process ${living[0]} survived SIGKILL`);
      signalAll(living, 'SIGKILL');
      await pause();
    }
    try {
      unlinkSync(this.#pidFile);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // A file that remains on a read-only disk names a process that no longer exists.
      if (code !== 'ENOENT' && code !== 'EROFS') throw error;
    }
  }

  /** Returns the pids of the main process, its session, its descendants and all marked processes. */
  #members(recorded = this.#recorded()): number[] {
    const members = new Set(findByEnvironment(MARK, this.#pidFile));
    if (recorded === undefined && members.size === 0) return [];
    const all = listProcesses();
    const holder = recorded && findProcess(recorded.pid);
    if (holder !== undefined && holder.startedAt === recorded?.startedAt) members.add(holder.pid);
    // The kernel never reuses a live session's id, so the recorded session is ours unless another process has its pid.
    const ours = holder === undefined || members.has(holder.pid);
    for (const each of all) if (ours && each.sessionId === recorded?.pid) members.add(each.pid);
    for (let before = -1; before !== members.size;) {
      before = members.size;
      for (const each of all) if (members.has(each.parentPid)) members.add(each.pid);
    }
    members.delete(process.pid);
    return [...members];
  }

  #markedLeader(): HostProcess | undefined {
    const marked = new Set(findByEnvironment(MARK, this.#pidFile));
    marked.delete(process.pid);
    if (marked.size === 0) return undefined;
    return listProcesses().find((each) => marked.has(each.pid) && each.pid === each.groupId);
  }

  /** Returns the recorded process. If the pid file gives no answer, only a marked process does. */
  #recorded(): Recorded | undefined {
    try {
      return unlessAbsent(() => readPidFile(this.#pidFile));
    } catch (error) {
      const leader = this.#markedLeader();
      if (leader === undefined) throw error;
      return leader;
    }
  }

  #record(found: HostProcess): void {
    const temporary = `${this.#pidFile}.${process.pid}`;
    // The process does not survive a power failure, so its pid file need not.
    replaceFileSync(this.#pidFile, `${found.pid}\n${found.startedAt}\n`, { temporary, flush: 'none' });
  }
}

/** Parses a pid file. A truncated or overwritten one counts as lost. @throws Error if its process may be alive */
function readPidFile(path: string): Recorded | undefined {
  const [, digits = '0', startedAt] = /^(\d+)\n(?:(.+)\n)?/.exec(readFileSync(path, 'utf8')) ?? [];
  const pid = Number(digits);
  if (pid <= 1) return undefined;
  if (startedAt !== undefined) return isOfThisBoot(startedAt) ? { pid, startedAt } : undefined;
  const found = findProcess(pid);
  if (found === undefined) return undefined;
  // A process that is younger than the file has reused the pid.
  const startedAtMs = Date.now() - uptime() * 1000 + Number.parseInt(found.startedAt, 10) * TICK_MS;
  if (startedAtMs > statSync(path).mtimeMs + CLOCK_MARGIN_MS) return undefined;
  throw new AgentError(
    `${path} names the running process ${pid}, but was truncated or written by another program`,
  );
}

function noteKill(pid: number, graceMs: number): void {
  const action = currentAction.getStore();
  // Without a grace period, the kill was intended.
  if (!action || graceMs === 0) return;
  action.kill = `process ${pid} was killed, because it had not exited after ${(graceMs / 1000).toFixed(1)} s`;
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_MS));
}

/** Checks that a start time is from this boot. Pids and session ids of earlier boots may have been reused. */
function isOfThisBoot(startedAt: string): boolean {
  const bootOf = (text: string | undefined) => /^\d+ (\S+)$/.exec(text ?? '')?.[1];
  const recorded = bootOf(startedAt);
  return recorded === undefined || recorded === bootOf(findProcess(process.pid)?.startedAt);
}

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already exited.
    }
  }
}
