import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { type DevNode, listMarkedProcesses, signalProcess } from '@holdfast/admin';

/** Interval between checks for whether a powered-off node has been powered on again. */
const POWER_POLL_MS = 500;

export interface DevSupervisorOptions {
  readonly members: readonly DevNode[];
  /** Returns the command that starts a node's daemon in the foreground. */
  readonly launch: (member: DevNode) => { readonly command: string; readonly args: readonly string[] };
  /** How long a node stays down after it was killed or fenced. @default 8000, which outlasts the tolerance */
  readonly restartDelayMs?: number | undefined;
  readonly onExit?: (member: DevNode, exit: { code: number | null; signal: string | null }) => void;
  readonly onStart?: (member: DevNode, pid: number) => void;
}

/**
 * Simulates the power supply and boot of each node: starts the daemons and restarts those that are killed. A daemon
 * that exits with code 0 has left the cluster and stays down.
 */
export class DevSupervisor {
  readonly #options: DevSupervisorOptions;
  readonly #running = new Map<string, ChildProcess>();
  readonly #timers = new Map<string, NodeJS.Timeout>();
  #stopping = false;

  constructor(options: DevSupervisorOptions) {
    this.#options = options;
  }

  startAll(): void {
    for (const member of this.#options.members) this.start(member);
  }

  start(member: DevNode): void {
    clearTimeout(this.#timers.get(member.name));
    this.#timers.delete(member.name);
    if (this.#running.has(member.name) || this.#stopping) return;
    const { command, args } = this.#options.launch(member);
    const output = openSync(`${member.logFile}.out`, 'a');
    const child = spawn(command, args, {
      stdio: ['ignore', output, output],
      // A separate session keeps Ctrl-C from reaching the daemons, so that they can be stopped gracefully.
      detached: true,
      env: { ...process.env, HOLDFAST_DEV_NODE: member.marker },
    });
    closeSync(output);
    this.#running.set(member.name, child);
    if (child.pid !== undefined) this.#options.onStart?.(member, child.pid);
    child.once('error', () => this.#onExit(member, { code: 127, signal: null }));
    child.once('exit', (code, signal) => this.#onExit(member, { code, signal }));
  }

  /** Returns the PID of a node's daemon, or undefined if it is not running. */
  pidOf(name: string): number | undefined {
    return this.#running.get(name)?.pid;
  }

  /** Disables restarts, so that a daemon that exits stays down. */
  stopRestarting(): void {
    this.#stopping = true;
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  /** Waits for all daemons to exit on their own. Returns false on timeout. */
  async waitForAllExited(timeoutMs: number): Promise<boolean> {
    const exits = [...this.#running.values()].map(
      (child) => new Promise<void>((resolve) => child.once('exit', () => resolve())),
    );
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<boolean>((resolve) => {
      timer = setTimeout(() => resolve(false), timeoutMs);
    });
    const inTime = await Promise.race([Promise.all(exits).then(() => true), late]);
    clearTimeout(timer);
    return inTime;
  }

  /** Sends SIGTERM to the daemons, waits, and then kills any remaining daemons and their descendants. */
  async stopAll(timeoutMs: number): Promise<void> {
    this.stopRestarting();
    for (const child of this.#running.values()) {
      child.kill('SIGCONT');
      child.kill('SIGTERM');
    }
    await this.waitForAllExited(timeoutMs);
    killNodes(this.#options.members);
    for (const child of this.#running.values()) child.unref();
  }

  #onExit(member: DevNode, exit: { code: number | null; signal: string | null }): void {
    if (!this.#running.delete(member.name)) return;
    this.#options.onExit?.(member, exit);
    if (this.#stopping || exit.code === 0) return;
    this.#startIn(member, this.#options.restartDelayMs ?? 8000);
  }

  #startIn(member: DevNode, delayMs: number): void {
    const timer = setTimeout(() => {
      if (isSwitchedOff(member)) this.#startIn(member, POWER_POLL_MS);
      else this.start(member);
    }, delayMs);
    this.#timers.set(member.name, timer);
  }
}

/** Returns true if a node was powered off rather than reset. It then stays down until it is powered on. */
function isSwitchedOff(member: DevNode): boolean {
  try {
    return readFileSync(member.powerFile, 'utf8').trim() === 'off';
  } catch {
    return false;
  }
}

/** Number of consecutive empty scans required. One scan can miss a process that starts during it. */
const EMPTY_SCANS = 2;
/** A process that survives SIGKILL for this long is considered unkillable. Milliseconds. */
const KILL_MS = 5000;

/**
 * Kills every process that carries one of the nodes' markers, including the daemons. Repeats the scan to catch newly
 * started children, which nothing would clean up later.
 */
export function killNodes(members: readonly DevNode[]): void {
  const markers = members.map((member) => member.marker);
  const untilMs = performance.now() + KILL_MS;
  for (let empty = 0; empty < EMPTY_SCANS && performance.now() < untilMs;) {
    const living = listMarkedProcesses(markers).filter(({ pid }) => pid !== process.pid);
    for (const { pid } of living) signalProcess(pid, 'SIGKILL');
    empty = living.length === 0 ? empty + 1 : 0;
  }
}
