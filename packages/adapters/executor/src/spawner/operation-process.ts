import { spawn } from 'node:child_process';
import { STARTUP_SIGNS } from '@holdfast/protocol';
import { BoundedOutput } from './bounded-output.ts';
import { type Child, posixSpawn } from './posix-spawn.ts';
import type { OperationScope, ProcessControl } from './process-control.ts';
import { OPERATION_MARK, type SpawnReport, type SpawnRequest } from './spawn-protocol.ts';
import { StartupWatch } from './startup-watch.ts';

/** Maximum `setTimeout` delay, about 24 days. A longer one fires immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Child processes may still write after the program exits. They are waited for until this much silence. */
const DRAIN_MS = 20;
/** Maximum time to wait for the output of child processes after the program exits. */
const DRAIN_LIMIT_MS = 200;
/** Limits reading from a child process that never stops writing. One poll reads up to 2 MiB, ten times a pipe's size. */
const MAX_FINAL_POLLS = 8;
/** Interval between checks for processes that survived a signal. */
const SURVIVOR_POLL_MS = 50;

/** An operation in flight. */
export type RunningOperation = Pick<OperationProcess, 'cancel' | 'abandon'>;

type Phase = 'running' | 'terminating' | 'killing' | 'done';

/**
 * Supervises one program from spawn to result. If it exits by itself, processes that it left running are not touched,
 * because services are started that way. On timeout or cancellation, it and all its descendants get SIGTERM, then
 * SIGKILL. The result is reported once they are all gone, or as unknown if any survives SIGKILL.
 */
export class OperationProcess {
  readonly #request: SpawnRequest;
  readonly #control: ProcessControl;
  readonly #onDone: (report: SpawnReport) => void;
  readonly #startedAt = performance.now();
  readonly #stdout: BoundedOutput;
  readonly #stderr: BoundedOutput;
  #child: Child | undefined;
  #scope: OperationScope | undefined;
  #startup: StartupWatch | undefined;
  #phase: Phase = 'running';
  #timer: NodeJS.Timeout | undefined;
  #exit: { code: number | null; signal: string | null; atMs: number } | undefined;
  #openStreams = 2;
  #chunks = 0;
  #timedOut = false;
  #cancelled = false;
  #killed = false;
  #deadlineMs = 0;

  constructor(options: {
    request: SpawnRequest;
    baseEnvironment: Readonly<Record<string, string>>;
    control: ProcessControl;
    /** The process that runs the request. @default a new process */
    child?: Child | undefined;
    /** Called synchronously with the pid of the process. */
    onStarted?: (pid: number) => void;
    onDone: (report: SpawnReport) => void;
  }) {
    const limitBytes = options.request.maxOutputBytes;
    this.#request = options.request;
    this.#control = options.control;
    this.#onDone = options.onDone;
    this.#stdout = new BoundedOutput({ limitBytes, scanReasons: false });
    this.#stderr = new BoundedOutput({ limitBytes, scanReasons: true });
    const { input, mark } = options.request;
    this.#child = options.child ?? this.#spawn(options.baseEnvironment);
    if (this.#child?.pid === undefined) return;
    this.#scope = { groupId: this.#child.pid, mark, known: new Map() };
    options.onStarted?.(this.#child.pid);
    this.#supervise(this.#child, input);
  }

  cancel(): void {
    // Without a scope the spawn has failed, and its report is on the way.
    if (this.#phase !== 'running' || this.#exit !== undefined || this.#scope === undefined) return;
    this.#cancelled = true;
    this.#terminate();
  }

  /** Signals only the process group, as other processes may be services. Used when the daemon is gone. */
  abandon(signal: NodeJS.Signals): void {
    if (this.#scope !== undefined) this.#control.signalGroup(this.#scope.groupId, signal);
  }

  #spawn(baseEnvironment: Readonly<Record<string, string>>): Child | undefined {
    const { file, args, env, mark, input, cwd = '/', isRepeatable } = this.#request;
    const options = {
      env: { ...baseEnvironment, ...env, [OPERATION_MARK]: mark, [STARTUP_SIGNS.variable]: file },
      cwd,
    };
    try {
      const monitor = isRepeatable && input === undefined && posixSpawn(file, args, options);
      if (monitor) return monitor;
      const child = spawn(file, args, {
        detached: true,
        stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
        ...options,
      });
      child.on('error', (error: NodeJS.ErrnoException) => {
        if (child.pid === undefined) this.#fail(error);
      });
      return child;
    } catch (error) {
      setImmediate(() => this.#fail(error as NodeJS.ErrnoException));
      return undefined;
    }
  }

  #supervise(child: Child, input: string | undefined): void {
    this.#listen(child);
    if (input !== undefined) {
      // An agent need not read its input, so a broken pipe is not an error.
      child.stdin!.on('error', () => {});
      child.stdin!.end(input);
    }
    this.#timer = setTimeout(() => this.#timeOut(), Math.min(this.#request.timeoutMs, MAX_TIMER_MS));
  }

  #listen(child: Child): void {
    const startup = new StartupWatch(child.pid!, () => child.kill('SIGKILL'));
    this.#startup = startup;
    child.stdout!.on('data', (chunk: Buffer) => this.#collect(this.#stdout, chunk));
    child.stderr!.on('data', (chunk: Buffer) => this.#collect(this.#stderr, startup.read(chunk)));
    child.stdout!.on('close', () => this.#streamClosed());
    child.stderr!.on('close', () => this.#streamClosed());
    child.on('exit', (code, signal) => {
      this.#exit = { code, signal, atMs: performance.now() };
      if (this.#phase === 'running') this.#drain();
      else this.#checkSurvivors();
    });
  }

  #collect(output: BoundedOutput, chunk: Buffer): void {
    output.push(chunk);
    this.#chunks += 1;
    if (this.#exit !== undefined && performance.now() < this.#exit.atMs + DRAIN_LIMIT_MS)
      this.#timer?.refresh();
  }

  #streamClosed(): void {
    this.#openStreams -= 1;
    if (this.#openStreams === 0 && this.#exit !== undefined && this.#phase === 'running') this.#finish();
  }

  #drain(): void {
    clearTimeout(this.#timer);
    if (this.#openStreams === 0) {
      this.#finish();
      return;
    }
    // A process that outlives the program may be holding the output open, so wait only briefly for more.
    this.#timer = setTimeout(() => this.#finishWhenRead(MAX_FINAL_POLLS), DRAIN_MS);
  }

  /**
   * Finishes once a poll of the event loop finds the pipes empty. They hold everything that the program wrote before it
   * exited, but on a busy host a timer can expire before they are polled. An immediate runs after the next poll.
   */
  #finishWhenRead(polls: number): void {
    const chunks = this.#chunks;
    setImmediate(() => {
      if (this.#chunks === chunks || polls === 1) this.#finish();
      else this.#finishWhenRead(polls - 1);
    });
  }

  #timeOut(): void {
    this.#timedOut = true;
    this.#terminate();
  }

  #terminate(): void {
    clearTimeout(this.#timer);
    this.#phase = 'terminating';
    this.#deadlineMs = performance.now() + this.#request.graceMs;
    this.#control.signal(this.#scope!, 'SIGTERM');
    // A stopped process would not handle SIGTERM until it is continued.
    this.#control.signal(this.#scope!, 'SIGCONT');
    this.#poll();
  }

  #poll(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#checkSurvivors(), SURVIVOR_POLL_MS);
  }

  #checkSurvivors(): void {
    if (this.#phase === 'done') return;
    const living = this.#control.members(this.#scope!);
    if (living.length === 0 && this.#exit !== undefined) {
      this.#finish();
      return;
    }
    const late = performance.now() >= this.#deadlineMs;
    if (this.#phase === 'killing') {
      if (late) {
        this.#finish();
        return;
      }
      // Repeat the signal to catch processes forked while the previous one was being sent.
      this.#control.signal(this.#scope!, 'SIGKILL');
    } else if (late) {
      this.#phase = 'killing';
      this.#killed = true;
      this.#deadlineMs = performance.now() + this.#request.killWaitMs;
      this.#control.signal(this.#scope!, 'SIGKILL');
    }
    this.#poll();
  }

  #fail(error: NodeJS.ErrnoException): void {
    this.#phase = 'done';
    this.#report({ error: error.code ?? error.message });
  }

  #finish(): void {
    if (this.#phase === 'done') return;
    const forced = this.#phase !== 'running';
    this.#phase = 'done';
    clearTimeout(this.#timer);
    this.#child!.stdout!.destroy();
    this.#child!.stderr!.destroy();
    const unknown = forced && (this.#exit === undefined || this.#control.members(this.#scope!).length > 0);
    const { code, signal } = this.#exit ?? { code: null, signal: null };
    if (this.#startup!.end(signal, this.#stderr.text()) && !forced) {
      this.#report({ error: 'EAGAIN' });
      return;
    }
    this.#report({
      ...(code === null ? {} : { code }),
      ...(signal === null ? {} : { signal }),
      ...(this.#timedOut ? { timedOut: true } : {}),
      ...(this.#cancelled ? { cancelled: true } : {}),
      ...(this.#killed ? { killed: true } : {}),
      ...(unknown ? { unknown: true } : {}),
    });
  }

  #report(outcome: Partial<SpawnReport>): void {
    const exitReason = this.#stderr.exitReason;
    this.#onDone({
      type: 'done',
      id: this.#request.id,
      ...outcome,
      execTimeMs: Math.round((this.#exit?.atMs ?? performance.now()) - this.#startedAt),
      stdout: this.#stdout.text(),
      stderr: this.#stderr.text(),
      ...(exitReason === undefined ? {} : { exitReason }),
    });
  }
}
