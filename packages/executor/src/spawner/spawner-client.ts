import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { assert, type Logger } from '@holdfast/ports';
import { LineSplitter } from './line-splitter.ts';
import {
  type FromSpawner,
  marksOf,
  type ProcessExit,
  type SpawnReport,
  type SpawnRequest,
  type ToSpawner,
} from './spawn-protocol.ts';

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
  readonly line: string;
  readonly onDone: (report: SpawnReport) => void;
  /** Deadline for the spawner's report. If it passes, the spawner is considered hung. */
  readonly overdueAtMs: number;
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

/**
 * The daemon's client of the spawner process. Starts the spawner, restarts it if it dies or hangs, and gives every run
 * exactly one report. Runs in flight when the spawner dies are killed by their mark and reported as `cutShort`.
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
  /** Runs queued until the spawner is ready. */
  readonly #waiting = new Map<number, InFlight>();
  /** Watched pid files, by resource. */
  readonly #watched = new Map<string, string>();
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
    const overdueAtMs = performance.now() + run.timeoutMs + run.graceMs + run.killWaitMs + margin;
    const line = JSON.stringify(request);
    const entry = { request, line, onDone, overdueAtMs };
    if (line.length > MAX_REQUEST_LENGTH || this.#stopping) {
      setImmediate(() => onDone({ ...ending(id), error: this.#stopping ? 'SPAWNER_LOST' : 'E2BIG' }));
    } else if (this.#ready) this.#sendRun(entry);
    else this.#waiting.set(id, entry);
    this.#launchOnce();
    return id;
  }

  /** Keeps processes of an agent started. A spawner that is restarted forgets this until the agent's next run. */
  prestart(file: string, count: number): void {
    if (this.#ready) this.#send({ type: 'prestart', file, count, mark: `${this.#markPrefix}-0` });
  }

  /** Cancels a run, which still gets its report. Unknown ids are ignored. */
  cancel(id: number): void {
    if (this.#inFlight.has(id)) this.#send({ type: 'cancel', id });
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    this.#waiting.delete(id);
    setImmediate(() => waiting.onDone({ ...ending(id), cancelled: true }));
  }

  /**
   * Watches the process named in a pid file and reports its exit once to `onProcessEnded`. Call it periodically, since
   * a service may replace its process. An undefined file removes the watch.
   */
  watch(resource: string, pidFile: string | undefined): void {
    if (pidFile !== undefined) {
      this.#watched.set(resource, pidFile);
      this.#launchOnce();
      if (this.#ready) this.#send({ type: 'watch', resource, pidFile });
    } else if (this.#watched.delete(resource) && this.#ready) this.#send({ type: 'unwatch', resource });
  }

  /** Removes a user. The last one stops the spawner, and runs in flight are reported as unknown. */
  async stop(): Promise<void> {
    this.#users -= 1;
    if (this.#users > 0) return;
    this.#stopping = true;
    clearInterval(this.#overdueTimer);
    clearTimeout(this.#restartTimer);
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
    const script = this.#options.spawnerPath ?? defaultSpawnerPath();
    const flags = this.#options.nodeFlags ?? (script.endsWith('.ts') ? DEFAULT_FLAGS : BUILT_FLAGS);
    const { NODE_OPTIONS: _dropped, ...environment } = process.env;
    // Use a separate session so that terminal signals sent to the daemon do not reach the spawner.
    const child = spawn(process.execPath, [...flags, script], {
      stdio: ['pipe', 'pipe', 'inherit'],
      detached: true,
      env: environment,
    });
    this.#child = child;
    this.#startedAtMs = performance.now();
    const splitter = new LineSplitter({
      maxLineLength: MAX_FRAME_LENGTH,
      onLine: (line) => this.#receive(JSON.parse(line) as FromSpawner),
    });
    child.stdout!.setEncoding('utf8').on('data', (text: string) => splitter.push(text));
    child.stdin!.on('error', () => {});
    child.on('error', (error) => {
      if (child.pid === undefined) this.#onSpawnerLost(child, error.message);
    });
    child.on('close', (code, signal) => this.#onSpawnerLost(child, `exit code ${code}, signal ${signal}`));
    this.#outgoing = '';
    const { baseEnvironment: env, journalDirectory } = this.#options;
    this.#send({ type: 'base', env, ...(journalDirectory === undefined ? {} : { journalDirectory }) });
    if (this.#orphans.length > 0) {
      const marks = [...new Set(this.#orphans.flatMap(({ request }) => marksOf(request)))];
      this.#send({ type: 'reap', marks });
    }
  }

  #onSpawnerLost(child: ChildProcess, how: string): void {
    if (this.#stopping || this.#child !== child) return;
    this.#child = undefined;
    this.#ready = false;
    this.#orphans.push(...this.#inFlight.values());
    this.#inFlight.clear();
    this.#log('error', `exited (${how}) with ${this.#orphans.length} operations in progress`);
    if (performance.now() - this.#startedAtMs > RESTART_DELAY_MS) {
      this.#launch();
      return;
    }
    // The spawner is crash-looping and may never kill its predecessor's operations, so report them as unknown.
    this.#reportLost(this.#orphans, 'the agent spawner process keeps crashing', true);
    this.#orphans = [];
    this.#restartTimer = setTimeout(() => this.#launch(), RESTART_DELAY_MS);
  }

  #receive(frame: FromSpawner): void {
    if (frame.type === 'ready') {
      this.#ready = true;
      for (const entry of this.#waiting.values()) this.#sendRun(entry);
      this.#waiting.clear();
      for (const [resource, pidFile] of this.#watched) this.#send({ type: 'watch', resource, pidFile });
    } else if (frame.type === 'processEnded') {
      if (this.#watched.has(frame.resource)) this.onProcessEnded?.(frame);
    } else if (frame.type === 'done') {
      const entry = this.#inFlight.get(frame.id);
      this.#inFlight.delete(frame.id);
      entry?.onDone(frame);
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
    for (const [id, entry] of this.#waiting) {
      if (now < entry.overdueAtMs) continue;
      this.#waiting.delete(id);
      this.#reportLost([entry], 'cannot start the agent spawner process', false);
    }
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

function lostReport(id: number, reason: string, unknown: boolean): SpawnReport {
  return { ...ending(id), error: 'SPAWNER_LOST', exitReason: reason, ...(unknown ? { unknown: true } : {}) };
}

function ending(id: number): SpawnReport {
  return { type: 'done', id, execTimeMs: 0, stdout: '', stderr: '' };
}
