import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { OCF } from '@holdfast/model';
import { assert, type Logger } from '@holdfast/ports';
import { isShortage } from '@holdfast/protocol';
import { LineSplitter } from './line-splitter.ts';
import {
  type FromSpawner,
  marksOf,
  type ProcessExit,
  type SpawnReport,
  type SpawnRequest,
  type ToSpawner,
  type WatchTarget,
} from './spawn-protocol.ts';
import { isAsleep } from './startup-watch.ts';

/** A program to run. `SpawnerClient` assigns the id and the mark. */
export type ProgramRun = Omit<SpawnRequest, 'type' | 'id' | 'mark'>;

export interface SpawnerClientOptions {
  /** Environment of every program, to which each run adds its own variables. */
  readonly baseEnvironment: Readonly<Record<string, string>>;
  readonly logger: Logger;
  /** Path of the spawner script, set by a bundled daemon. @default the one next to this module */
  readonly spawnerPath?: string;
  /** Directory in which the spawner records in-flight operations for its successor. @default none */
  readonly journalDirectory?: string;
  /** Extra time, beyond a run's own time limits, before the spawner is considered hung. @default 10000 */
  readonly overdueMarginMs?: number;
  /** Node flags of the spawner. @default a heap of at most 32 MiB */
  readonly nodeFlags?: readonly string[];
}

interface InFlight {
  readonly request: SpawnRequest;
  readonly onDone: (report: SpawnReport) => void;
  /** The end of the run's timeout, which includes the time spent waiting for a shortage to pass. */
  readonly deadlineMs: number;
  /** Deadline for the spawner's report. If it passes, the spawner is considered hung. */
  readonly overdueAtMs: number;
  line: string;
  isCancelled?: true;
  /** Set if the run has to wait for a shortage to pass. It is the result if the timeout ends first. */
  setback?: SpawnReport;
}

const DEFAULT_FLAGS = [
  '--max-old-space-size=32',
  '--max-semi-space-size=1',
  '--v8-pool-size=0',
  '--no-warnings',
];
/** `--jitless` saves a fifth of the memory at no cost in speed, but Node's type stripping needs the JIT. */
const BUILT_FLAGS = [...DEFAULT_FLAGS, '--jitless'];
/** Maximum request size, well below the spawner's limit. No kernel accepts an environment this large. */
const MAX_REQUEST_LENGTH = 2 * 1024 * 1024;
const MAX_FRAME_LENGTH = 64 * 1024 * 1024;
const GUARD_INTERVAL_MS = 1000;
const OVERDUE_MARGIN_MS = 10_000;
const RESTART_DELAY_MS = 500;
const STOP_WAIT_MS = 4000;
/** Delay before a program that could not be started is tried again. */
const RETRY_MS = 250;
/** Time for the first spawner to become ready. Node.js hangs at startup if it gets only some of its threads. */
const READY_WAIT_MS = 4000;
const OCF_TIMEOUT = 'OCF_RESKEY_CRM_meta_timeout';
/** The messages of dash, bash and BusyBox when they cannot fork. */
const FORK_FAILED =
  /: (Cannot fork|(can't )?v?fork: (Resource temporarily unavailable|Cannot allocate memory))$/m;

/**
 * The daemon's client of the spawner process. Starts the spawner, restarts it if it dies or hangs, and gives every run
 * exactly one report. Runs in flight when the spawner dies are killed by their mark and reported as `cutShort`.
 * A program that cannot be started because the host is short of processes, memory or descriptors is tried again until
 * its timeout.
 */
export class SpawnerClient {
  readonly #options: SpawnerClientOptions;
  readonly #inFlight = new Map<number, InFlight>();
  readonly #markPrefix = randomBytes(6).toString('hex');
  #nextId = 1;
  #child: ChildProcess | undefined;
  #outgoing = '';
  #users = 0;
  #stopping = false;
  #overdueTimer: NodeJS.Timeout | undefined;
  #restartTimer: NodeJS.Timeout | undefined;
  #startedAtMs = 0;
  /** Whether the spawner has reported that it accepts runs. */
  #ready = false;
  /** Whether the latest attempt to start a spawner has failed. */
  #isFailing = false;
  /** Doubles whenever it is exceeded, so that a spawner on a very slow host starts in the end. */
  #readyWaitMs = READY_WAIT_MS;
  #retryTimer: NodeJS.Timeout | undefined;
  /** Runs queued until the spawner is ready, or until their next attempt. */
  readonly #waiting = new Map<number, InFlight>();
  /** Watched pid files and addresses, by resource. */
  readonly #watched = new Map<string, WatchTarget>();
  onProcessEnded: ((ended: ProcessExit) => void) | undefined;
  /** Runs of a dead spawner, kept until the new spawner has killed their processes. */
  #orphans: InFlight[] = [];

  constructor(options: SpawnerClientOptions) {
    this.#options = options;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get baseEnvironment(): Readonly<Record<string, string>> {
    return this.#options.baseEnvironment;
  }

  /**
   * Adds a user of the spawner. The process starts with the first run, so a node that never runs an agent has none.
   * It starts at once if an earlier spawner has created the journal, and may have left operations to kill.
   */
  start(): void {
    assert(!this.#stopping, 'a stopped spawner cannot be restarted');
    this.#users += 1;
    const { journalDirectory: journal } = this.#options;
    if (this.#waiting.size > 0 || (journal !== undefined && existsSync(journal))) this.#launchOnce();
  }

  #launchOnce(): void {
    if (this.#overdueTimer || this.#users === 0 || this.#stopping) return;
    this.#launch();
    this.#overdueTimer = setInterval(() => this.#checkOverdue(), GUARD_INTERVAL_MS);
    this.#overdueTimer.unref();
  }

  /** Runs a program; `onDone` is called once. Returns the id for cancel(). */
  run(run: ProgramRun, onDone: (report: SpawnReport) => void): number {
    const id = this.#nextId;
    this.#nextId += 1;
    const request: SpawnRequest = { type: 'run', id, mark: `${this.#markPrefix}-${id}`, ...run };
    const margin = this.#options.overdueMarginMs ?? OVERDUE_MARGIN_MS;
    const deadlineMs = performance.now() + run.timeoutMs;
    const overdueAtMs = deadlineMs + run.graceMs + run.killWaitMs + margin;
    const line = JSON.stringify(request);
    const entry = { request, line, onDone, deadlineMs, overdueAtMs };
    if (line.length > MAX_REQUEST_LENGTH || this.#stopping) {
      setImmediate(() => onDone({ ...ending(id), error: this.#stopping ? 'SPAWNER_LOST' : 'E2BIG' }));
    } else if (this.#ready) this.#sendRun(entry);
    else this.#waiting.set(id, entry);
    this.#launchOnce();
    return id;
  }

  /** Starts the resident process of an agent. A spawner that is restarted forgets this until the agent's next run. */
  keepResident(file: string): void {
    if (this.#ready) this.#send({ type: 'keepResident', file, mark: `${this.#markPrefix}-0` });
  }

  /** Cancels a run, which still gets its report. Unknown ids are ignored. */
  cancel(id: number): void {
    const running = this.#inFlight.get(id);
    if (running !== undefined) {
      running.isCancelled = true;
      this.#send({ type: 'cancel', id });
    }
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    this.#waiting.delete(id);
    setImmediate(() => waiting.onDone({ ...ending(id), cancelled: true }));
  }

  /**
   * Watches a process or an address and reports its end once to `onProcessEnded`. Call it periodically, since a service
   * may replace its process. An undefined target removes the watch.
   */
  watch(resource: string, target: WatchTarget | undefined): void {
    if (target !== undefined) {
      this.#watched.set(resource, target);
      this.#launchOnce();
      if (this.#ready) this.#send({ type: 'watch', resource, ...target });
    } else if (this.#watched.delete(resource) && this.#ready) this.#send({ type: 'unwatch', resource });
  }

  /** Removes a user. The last one stops the spawner, and runs in flight are reported as unknown. */
  async stop(): Promise<void> {
    this.#users -= 1;
    if (this.#users > 0) return;
    this.#stopping = true;
    clearInterval(this.#overdueTimer);
    clearTimeout(this.#restartTimer);
    clearTimeout(this.#retryTimer);
    const child = this.#child;
    if (child?.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
      this.#flush();
      child.stdin!.end();
      const timer = setTimeout(() => child.kill('SIGKILL'), STOP_WAIT_MS);
      await ended;
      clearTimeout(timer);
    }
    this.#child = undefined;
    this.#reportLost([...this.#orphans, ...this.#inFlight.values()], 'interrupted by daemon shutdown', true);
    this.#reportLost([...this.#waiting.values()], 'interrupted by daemon shutdown', false);
    this.#orphans = [];
    this.#inFlight.clear();
    this.#waiting.clear();
  }

  #launch(): void {
    this.#startedAtMs = performance.now();
    try {
      this.#child = this.#spawn();
    } catch (error) {
      this.#onSpawnerLost(undefined, (error as Error).message);
      return;
    }
    this.#outgoing = '';
    const { baseEnvironment: env, journalDirectory } = this.#options;
    this.#send({ type: 'base', env, ...(journalDirectory === undefined ? {} : { journalDirectory }) });
    if (this.#orphans.length > 0) {
      const marks = [...new Set(this.#orphans.flatMap(({ request }) => marksOf(request)))];
      this.#send({ type: 'reap', marks });
    }
  }

  /** @throws Error for some causes, such as ENOMEM; Node.js reports the others as an event */
  #spawn(): ChildProcess {
    const script = this.#options.spawnerPath ?? defaultSpawnerPath();
    const flags = this.#options.nodeFlags ?? (script.endsWith('.ts') ? DEFAULT_FLAGS : BUILT_FLAGS);
    const { NODE_OPTIONS: _dropped, ...environment } = process.env;
    // Use a separate session so that terminal signals sent to the daemon do not reach the spawner.
    const child = spawn(process.execPath, [...flags, script], {
      stdio: ['pipe', 'pipe', 'inherit'],
      detached: true,
      env: environment,
    });
    const splitter = new LineSplitter({
      maxLineLength: MAX_FRAME_LENGTH,
      onLine: (line) => this.#receive(JSON.parse(line) as FromSpawner),
    });
    // The streams are missing if there were no descriptors for them.
    child.stdout?.setEncoding('utf8').on('data', (text: string) => splitter.push(text));
    child.stdin?.on('error', () => {});
    child.on('error', (error) => {
      if (child.pid === undefined) this.#onSpawnerLost(child, error.message);
    });
    child.on('close', (code, signal) => this.#onSpawnerLost(child, `exit code ${code}, signal ${signal}`));
    return child;
  }

  #onSpawnerLost(child: ChildProcess | undefined, how: string): void {
    if (this.#stopping || this.#child !== child) return;
    this.#child = undefined;
    this.#isFailing = !this.#ready;
    this.#ready = false;
    this.#orphans.push(...this.#inFlight.values());
    this.#inFlight.clear();
    this.#log('error', `exited (${how}) with ${this.#orphans.length} operations in progress`);
    if (performance.now() - this.#startedAtMs > RESTART_DELAY_MS) this.#launch();
    else this.#restartTimer = setTimeout(() => this.#launch(), RESTART_DELAY_MS);
  }

  #receive(frame: FromSpawner): void {
    if (frame.type === 'ready') {
      this.#ready = true;
      this.#isFailing = false;
      this.#readyWaitMs = READY_WAIT_MS;
      this.#sendWaiting();
      for (const [resource, target] of this.#watched) this.#send({ type: 'watch', resource, ...target });
    } else if (frame.type === 'processEnded') {
      if (this.#watched.has(frame.resource)) this.onProcessEnded?.(frame);
    } else if (frame.type === 'done') {
      const entry = this.#inFlight.get(frame.id);
      this.#inFlight.delete(frame.id);
      if (entry !== undefined) this.#onReport(entry, frame);
    } else {
      const orphans = this.#orphans;
      this.#orphans = [];
      const allKilled = frame.survivors === 0;
      for (const { request, onDone } of orphans) {
        const report = lostReport(
          request.id,
          'the agent spawner process died during the operation',
          !allKilled,
        );
        onDone(allKilled ? { ...report, cutShort: true } : report);
      }
    }
  }

  #onReport(entry: InFlight, report: SpawnReport): void {
    const { request, onDone } = entry;
    const isHealthy = report.code === OCF.ok || report.code === OCF.promoted;
    const couldNotFork =
      request.isRepeatable && !isHealthy && !report.unknown && FORK_FAILED.test(report.stderr);
    if (!isShortage(report.error) && !couldNotFork) onDone(report);
    else if (entry.isCancelled) onDone({ ...ending(request.id), cancelled: true });
    else {
      entry.setback = report;
      this.#waiting.set(request.id, entry);
      this.#retryTimer ??= setTimeout(() => {
        this.#retryTimer = undefined;
        if (this.#ready) this.#sendWaiting();
      }, RETRY_MS);
    }
  }

  #sendWaiting(): void {
    for (const [id, entry] of [...this.#waiting]) {
      // The callback of an earlier run may have cancelled this one.
      if (!this.#waiting.delete(id)) continue;
      const timeoutMs = Math.round(entry.deadlineMs - performance.now());
      if (entry.setback === undefined) this.#sendRun(entry);
      else if (timeoutMs < RETRY_MS) entry.onDone(entry.setback);
      else {
        entry.line = JSON.stringify(withTimeout(entry.request, timeoutMs));
        this.#sendRun(entry);
      }
    }
  }

  #reportLost(entries: readonly InFlight[], reason: string, unknown: boolean): void {
    for (const entry of entries) entry.onDone(lostReport(entry.request.id, reason, unknown));
  }

  #sendRun(entry: InFlight): void {
    this.#inFlight.set(entry.request.id, entry);
    this.#sendLine(entry.line);
  }

  #send(frame: ToSpawner): void {
    this.#sendLine(JSON.stringify(frame));
  }

  #sendLine(line: string): void {
    if (this.#outgoing === '') setImmediate(() => this.#flush());
    this.#outgoing += `${line}\n`;
  }

  #flush(): void {
    const text = this.#outgoing;
    this.#outgoing = '';
    if (text !== '') this.#child?.stdin?.write(text);
  }

  #checkOverdue(): void {
    const now = performance.now();
    const isLate = !this.#ready && now > this.#startedAtMs + this.#readyWaitMs;
    if (isLate && this.#child?.pid !== undefined && isAsleep(this.#child.pid)) {
      this.#readyWaitMs *= 2;
      this.#child.kill('SIGKILL');
    }
    for (const [id, entry] of this.#waiting) {
      // The ordinary startup of the spawner does not count against a run's timeout.
      if (this.#isFailing || isLate)
        entry.setback ??= lostReport(id, 'cannot start the agent spawner process', false);
      if (entry.setback === undefined || now < entry.deadlineMs) continue;
      this.#waiting.delete(id);
      entry.onDone(entry.setback);
    }
    // No spawner has killed the operations of its predecessor in time, so they may still be running.
    const reapMs = this.#isFailing ? 0 : OVERDUE_MARGIN_MS;
    const unreaped = this.#orphans.filter(({ overdueAtMs }) => now >= overdueAtMs + reapMs);
    this.#orphans = this.#orphans.filter((entry) => !unreaped.includes(entry));
    this.#reportLost(unreaped, 'the agent spawner process keeps crashing', true);
    for (const entry of this.#inFlight.values()) {
      if (now < entry.overdueAtMs) continue;
      this.#log('error', `timed out reporting the result of ${entry.request.file}; restarting the spawner`);
      this.#child?.kill('SIGKILL');
      return;
    }
  }

  #log(level: 'error', message: string): void {
    this.#options.logger.log({
      level,
      event: 'spawner-lost',
      message: `the agent spawner process ${message}`,
      fields: { pid: this.#child?.pid },
    });
  }
}

function defaultSpawnerPath(): string {
  // The spawner script has the same extension as this module: `.ts` in the sources, `.js` in a build.
  const ending = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  return fileURLToPath(new URL(`./spawner-main.${ending}`, import.meta.url));
}

/** Also tells an OCF agent, which may plan its stop so that it ends just in time. */
function withTimeout(request: SpawnRequest, timeoutMs: number): SpawnRequest {
  const told = OCF_TIMEOUT in request.env ? { [OCF_TIMEOUT]: String(timeoutMs) } : {};
  return { ...request, timeoutMs, env: { ...request.env, ...told } };
}

function lostReport(id: number, reason: string, unknown: boolean): SpawnReport {
  return { ...ending(id), error: 'SPAWNER_LOST', exitReason: reason, ...(unknown ? { unknown: true } : {}) };
}

function ending(id: number): SpawnReport {
  return { type: 'done', id, execTimeMs: 0, stdout: '', stderr: '' };
}
