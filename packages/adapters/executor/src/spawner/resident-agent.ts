import type { RunningOperation } from './operation-process.ts';
import type { Child } from './posix-spawn.ts';
import { ResidentProcess } from './resident-process.ts';
import { OPERATION_MARK, type SpawnReport, type SpawnRequest } from './spawn-protocol.ts';

/** How long an action waits for a busy process before another is started. Recurring monitors come in bursts. */
const PATIENCE_MS = { urgent: 40, recurring: 250 } as const;
/** After this wait, an action runs as an ordinary process. */
const MAX_WAIT_MS = 3000;
/** The delay before a process that has ended is replaced, so that its startup does not compete with a failover. */
const REFILL_MS = 700;
/** The idle time after which all processes but one end. */
const SPARE_MS = 30_000;
/** How long actions run as ordinary processes after a resident one has failed to start. */
const BACK_OFF_MS = 30_000;

export interface ResidentAgentOptions {
  readonly file: string;
  /** The environment with which the processes start. */
  readonly environment: Readonly<Record<string, string>>;
  /** Supervises a request, in a new process unless one is given. */
  readonly supervise: (request: SpawnRequest, onDone: OnDone, child?: Child) => RunningOperation;
}

type OnDone = (report: SpawnReport) => void;

interface Job {
  readonly request: SpawnRequest;
  readonly onDone: OnDone;
  readonly sinceMs: number;
  readonly patienceMs: number;
  running?: RunningOperation;
}

/**
 * Runs the actions of one agent in its resident process. That process has one action at a time, so a timeout or a crash
 * ends nothing else. While actions are slow or hang, further processes of the same kind take the others.
 */
export class ResidentAgent {
  readonly #options: ResidentAgentOptions;
  #processes: ResidentProcess[] = [];
  #waiting: Job[] = [];
  #pausedUntilMs = 0;
  #lateTimer: NodeJS.Timeout | undefined;
  #isDispatching = false;
  readonly #refill = setTimeout(() => this.#processes.length === 0 && this.#start(), REFILL_MS);

  constructor(options: ResidentAgentOptions) {
    this.#options = options;
    setInterval(() => this.#tidy(), SPARE_MS);
  }

  run(request: SpawnRequest, onDone: OnDone): RunningOperation {
    const isRecurring = Number(request.env.OCF_RESKEY_CRM_meta_interval) > 0;
    const patienceMs = isRecurring ? PATIENCE_MS.recurring : PATIENCE_MS.urgent;
    const job: Job = { request, onDone, sinceMs: performance.now(), patienceMs };
    this.#waiting = [...this.#waiting, job].sort((one, other) => dueOf(one) - dueOf(other));
    this.#dispatch();
    const withdraw = () => {
      this.#waiting = this.#waiting.filter((each) => each !== job);
      onDone({ type: 'done', id: request.id, cancelled: true, execTimeMs: 0, stdout: '', stderr: '' });
    };
    return {
      cancel: () => (job.running ? job.running.cancel() : withdraw()),
      abandon: (signal) => {
        if (job.running) job.running.abandon(signal);
        else if (this.#waiting.includes(job)) withdraw();
      },
    };
  }

  #dispatch(): void {
    // Ending a process calls this again.
    if (this.#isDispatching) return;
    this.#isDispatching = true;
    if (this.#waiting.length > 0) for (const each of this.#processes) if (each.isOutdated) each.end();
    this.#forgetEnded();
    this.#waiting = this.#waiting.filter((job) => !this.#tryToBegin(job));
    this.#grow();
    this.#isDispatching = false;
  }

  #forgetEnded(): void {
    const ended = this.#processes.filter(({ isRetired }) => isRetired);
    if (ended.length === 0) return;
    this.#processes = this.#processes.filter(({ isRetired }) => !isRetired);
    if (ended.some((each) => !each.hasBeenReady && !each.isOutdated)) this.#backOff();
    else this.#refill.refresh();
  }

  #tryToBegin(job: Job): boolean {
    const now = performance.now();
    const resident = this.#processes.find((each) => each.accepts(job.request.args[0] ?? ''));
    if (resident !== undefined) this.#begin(job, resident);
    else if (now < this.#pausedUntilMs || now >= job.sinceMs + MAX_WAIT_MS) this.#runAlone(job);
    return job.running !== undefined;
  }

  #begin(job: Job, resident: ResidentProcess): void {
    const { id, args, env, mark } = job.request;
    const action = resident.take({
      id,
      action: args[0] ?? '',
      environment: { ...env, [OPERATION_MARK]: mark },
    });
    // A timer can expire before the answer is read.
    const killIfSilent = () => setImmediate(() => action.hasBegun || action.kill('SIGKILL'));
    const silence = setTimeout(killIfSilent, Math.min(MAX_WAIT_MS, job.request.timeoutMs / 2));
    const onDone: OnDone = (report) => {
      clearTimeout(silence);
      const isEnded = report.timedOut || report.cancelled;
      if (isEnded) resident.end();
      // A process that died or hung while it was idle shows nothing about the action.
      if (!isEnded && !action.hasBegun) this.#runAlone(job);
      else job.onDone(report);
      resident.release(action);
    };
    job.running = this.#options.supervise(job.request, onDone, action);
    // Only now does the journal name the process, for a spawner that succeeds this one.
    resident.begin(action);
  }

  #runAlone(job: Job): void {
    job.running = this.#options.supervise(job.request, job.onDone);
  }

  /** At most doubles the processes at a time, because on a busy host every action is late. */
  #grow(): void {
    clearTimeout(this.#lateTimer);
    if (this.#waiting.length === 0) return;
    const now = performance.now();
    const late =
      this.#processes.length === 0 ? this.#waiting : this.#waiting.filter((job) => dueOf(job) <= now);
    if (this.#processes.every(({ hasBeenReady }) => hasBeenReady))
      for (let left = Math.min(late.length, Math.max(1, this.#processes.length)); left > 0; left--)
        this.#start();
    this.#lateTimer = setTimeout(() => this.#dispatch(), PATIENCE_MS.urgent);
  }

  #start(): void {
    const { file, environment } = this.#options;
    try {
      this.#processes.push(new ResidentProcess(file, environment, () => this.#dispatch()));
    } catch {
      this.#backOff();
    }
  }

  #backOff(): void {
    this.#pausedUntilMs = performance.now() + BACK_OFF_MS;
  }

  /** The first process is preferred, so the others stay idle once the demand has passed. */
  #tidy(): void {
    const isSpare = (each: ResidentProcess, at: number) =>
      at > 0 && performance.now() - each.idleSinceMs > SPARE_MS;
    const surplus = this.#processes.filter(
      (each, at) => each.isIdle && (isSpare(each, at) || each.isAged || each.isOutdated),
    );
    for (const each of surplus) each.end();
  }
}

function dueOf({ sinceMs, patienceMs }: Job): number {
  return sinceMs + patienceMs;
}
