import { HoldfastError } from '@holdfast/model';
import { ClusterNode, type NodeInput, type NodeOptions, type NodeOutput } from '@holdfast/node';
import type { StoreOperation } from '@holdfast/ports';
import { REQUEST_HANDLERS } from '@holdfast/requests';
import { SimulatedDisk } from './disk.ts';
import type { EventQueue } from './event-queue.ts';
import type { SeededRandom } from './random.ts';
import type { HostServices } from './services.ts';
import { WriteQueue } from './write-queue.ts';

/** The simulation services and callbacks that a host uses. */
export interface HostEnvironment {
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  /** Whether disk writes are round-tripped through JSON. */
  readonly codec: boolean;
  /** Whether pending writes reach the disk before a clean exit. */
  readonly flushesOnCleanExit: boolean;
  readonly services: HostServices;
  /** Executes every node output except timers, persistence and agent runs. */
  carryOut(host: SimulatedHost, output: NodeOutput): void;
  beforeDaemonExit(host: SimulatedHost): void;
  /** Called after the daemon has exited, failed an assertion or been killed. */
  daemonEnded(host: SimulatedHost, reason: string, clean: boolean): void;
  /** Called when the node core throws, which is always a finding. */
  coreFailed(host: SimulatedHost, error: unknown): void;
  /** Called for each store operation when it is queued for the disk, for the checkers. */
  persisted(host: SimulatedHost, operation: StoreOperation): void;
  synced(host: SimulatedHost, batch: readonly StoreOperation[]): void;
  /** Called for every node input except messages, for the digest of the run. */
  inputReceived(kind: NodeInput['kind'], nowMs: number): void;
  /** Called for every message that reaches a node, for the digest and the checkers. */
  messageReceived(host: SimulatedHost, message: Extract<NodeInput, { kind: 'message' }>): void;
  /** Called after every step, for the checkers. */
  stepped(host: SimulatedHost): void;
}

const FIRST_MS = 1000;
const WRITE_RETRY_MS = 1000;

/** A simulated machine with power, a disk, services, its own clock and, while it is up, a daemon. */
export class SimulatedHost {
  readonly name: string;
  readonly disk: SimulatedDisk;
  /** The host's identity, which changes when the disk is replaced. */
  peerId: string;
  /** Peer ids that the daemon accepts and connects to. */
  admitted: ReadonlySet<string> = new Set();
  /** The number of frames that this host's daemons have sent. */
  sentFrames = 0;
  /** The admitted peers that this host does not dial. It is replaced together with `admitted`. */
  passive: ReadonlySet<string> = new Set();
  /** Highest feature level that the host's software supports; undefined for the current release. */
  featureLevel: number | undefined;
  /** Whether the disk refuses writes: it is read-only, or full with the store's reserve used up. */
  diskRefuses = false;
  /** Time until which all disk writes block. */
  diskHungUntilMs = 0;
  node: ClusterNode | null = null;
  powered = true;
  /** Number of times the machine has been powered on. */
  boots = 1;
  paused = false;
  /** Whether the host is CPU-starved: it is paused repeatedly but briefly, and still processes its inputs. */
  starved = false;
  /** Mean time of one synced write, milliseconds. */
  diskDelayMs = 1;
  wallOffsetMs = 0;
  /** Incremented at each daemon start and exit, so that events for an earlier daemon can be discarded. */
  generation = 0;
  /** Whether this daemon has been told to shut down. */
  isShuttingDown = false;
  /** Incremented whenever the daemon starts, exits, is paused or resumes. */
  version = 0;
  /** The state that the checkers last saw in this incarnation, so that they process only changes. */
  seen = nothingSeen();
  /** Rate of the local monotonic clock relative to virtual time; 1 means no drift. */
  #clockRate = 1;
  /** Reference point of the local clock: a virtual time and the local time at that instant. */
  #clockSet = { atMs: 0, localMs: FIRST_MS };
  #pausedAtMs = 0;
  #lastPause = { endMs: Number.NEGATIVE_INFINITY, lengthMs: 0 };
  readonly #environment: HostEnvironment;
  readonly #makeOptions: (host: SimulatedHost) => NodeOptions;
  #waiting: ((nowMs: number) => NodeInput)[] = [];
  #writes: WriteQueue;
  #writing = false;
  #timerAtMs = Number.POSITIVE_INFINITY;

  constructor(name: string, environment: HostEnvironment, makeOptions: (host: SimulatedHost) => NodeOptions) {
    this.name = name;
    this.peerId = `peer-${name}-1`;
    this.#environment = environment;
    this.disk = new SimulatedDisk({ codec: environment.codec });
    this.#writes = new WriteQueue(this.disk, environment.random);
    this.#makeOptions = makeOptions;
  }

  /** Returns the local monotonic time, which restarts with each daemon. */
  localNowMs(): number {
    const { atMs, localMs } = this.#clockSet;
    return localMs + (this.#environment.queue.nowMs - atMs) * this.#clockRate;
  }

  /** The daemon's uptime by the local clock. */
  get daemonAgeMs(): number {
    return this.localNowMs() - FIRST_MS;
  }

  /** Changes the rate of the local clock without making it jump. */
  setClockRate(rate: number): void {
    this.#clockSet = { atMs: this.#environment.queue.nowMs, localMs: this.localNowMs() };
    this.#clockRate = rate;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    this.#armTimer();
  }

  wallMs(): number {
    return 1_900_000_000_000 + this.#environment.queue.nowMs + this.wallOffsetMs;
  }

  startDaemon(): void {
    if (this.node || !this.powered) return;
    this.generation++;
    this.version++;
    this.seen = nothingSeen();
    this.#clockSet = { atMs: this.#environment.queue.nowMs, localMs: FIRST_MS };
    this.paused = false;
    this.isShuttingDown = false;
    this.#waiting = [];
    this.#writes = new WriteQueue(this.disk, this.#environment.random);
    this.#writing = false;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    this.node = new ClusterNode(this.#makeOptions(this), REQUEST_HANDLERS);
    const stored = this.disk.load();
    this.input((nowMs) => ({ kind: 'start', nowMs, wallMs: this.wallMs(), stored }));
  }

  /** Terminates the daemon, whether it was killed or exits by itself. Services keep running. */
  terminateDaemon(reason: string, clean: boolean): void {
    if (!this.node) return;
    this.#environment.beforeDaemonExit(this);
    if (clean && this.#environment.flushesOnCleanExit && !this.diskRefuses) this.#writes.sync();
    else this.#writes.crash();
    this.node = null;
    this.generation++;
    this.version++;
    this.#environment.services.daemonDied();
    this.#environment.daemonEnded(this, reason, clean);
  }

  switchOn(): void {
    if (this.powered) return;
    this.powered = true;
    this.boots++;
  }

  powerOff(reason: string): void {
    if (!this.powered) return;
    this.terminateDaemon(reason, false);
    this.#environment.services.powerLost();
    this.powered = false;
  }

  /** Kills the daemon and gives the host an empty disk and a new identity. */
  replaceDisk(): void {
    this.terminateDaemon('killed', false);
    this.disk.wipe();
    this.#environment.services.dynamicResources.storeLost();
    this.peerId = `peer-${this.name}-${Number(this.peerId.split('-').at(-1)) + 1}`;
  }

  /** Returns the length of a recent pause, during which queued inputs aged without the daemon noticing. */
  heldMs(): number {
    const { endMs, lengthMs } = this.#lastPause;
    return this.#environment.queue.nowMs - endMs < 60_000 ? lengthMs : 0;
  }

  pause(): void {
    if (!this.paused) this.#pausedAtMs = this.#environment.queue.nowMs;
    this.paused = true;
    this.version++;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.version++;
    const { nowMs } = this.#environment.queue;
    const before = this.heldMs();
    this.#lastPause = { endMs: nowMs, lengthMs: Math.max(before, nowMs - this.#pausedAtMs) };
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const make of waiting) this.input(make);
    this.#armTimer();
  }

  /** Delivers an input to the daemon. While it is paused, inputs are queued as in a socket buffer. */
  input(make: (nowMs: number) => NodeInput): void {
    if (!this.node) return;
    if (this.paused) {
      this.#waiting.push(make);
      return;
    }
    this.#step(make(this.localNowMs()));
  }

  /** Delivers a peer message. A fast path of `input`, since messages are by far the most frequent input. */
  message(from: string, link: number, message: unknown): void {
    if (this.paused) {
      this.input((nowMs) => ({ kind: 'message', nowMs, from, link, message }));
      return;
    }
    const input = { kind: 'message', nowMs: this.localNowMs(), from, link, message } as const;
    this.#environment.messageReceived(this, input);
    this.#run(input);
  }

  #step(input: NodeInput): void {
    if (!this.node) return;
    this.isShuttingDown ||= input.kind === 'shutdown';
    if (input.kind === 'message') this.#environment.messageReceived(this, input);
    else this.#environment.inputReceived(input.kind, input.nowMs);
    this.#run(input);
  }

  #run(input: NodeInput): void {
    const node = this.node;
    if (!node) return;
    let outputs: readonly NodeOutput[];
    try {
      outputs = node.step(input);
    } catch (error) {
      this.#failed(error);
      return;
    }
    const generation = this.generation;
    for (const output of outputs) {
      if (this.generation !== generation) return;
      this.#perform(output);
    }
    if (this.generation !== generation) return;
    this.#environment.stepped(this);
    this.#armTimer();
  }

  /** Terminates the daemon after an exception, which is a finding unless its software is too old (S14). */
  #failed(error: unknown): void {
    if (error instanceof HoldfastError && error.code === 'MEMBER_TOO_OLD') {
      this.terminateDaemon(error.message, false);
      return;
    }
    this.#environment.coreFailed(this, error);
    this.terminateDaemon('assertion', false);
  }

  #perform(output: NodeOutput): void {
    switch (output.kind) {
      case 'persist':
        this.#persist(output.token, output.batch);
        return;
      case 'runAgent': {
        const generation = this.generation;
        this.#environment.services.run(output.run, (result) => {
          if (generation !== this.generation) return;
          this.input((nowMs) => ({ kind: 'agentResult', nowMs, wallMs: this.wallMs(), result }));
        });
        return;
      }
      case 'cancelAgent':
        this.#environment.services.cancel(output.runId);
        return;
      case 'exit':
        this.terminateDaemon(output.reason, output.clean);
        return;
      default:
        this.#environment.carryOut(this, output);
    }
  }

  #persist(token: number, batch: readonly StoreOperation[]): void {
    for (const operation of batch) this.#environment.persisted(this, operation);
    this.#writes.add(batch, () => {
      this.#environment.synced(this, batch);
      this.input((nowMs) => ({ kind: 'persisted', nowMs, token }));
    });
    if (!this.#writing) this.#scheduleWrite();
  }

  #scheduleWrite(): void {
    this.#writing = true;
    const generation = this.generation;
    const { queue, random } = this.#environment;
    const hungMs = Math.max(0, this.diskHungUntilMs - queue.nowMs);
    queue.after(hungMs + 0.05 + random.exponential(this.diskDelayMs), () => {
      if (generation !== this.generation) return;
      if (queue.nowMs < this.diskHungUntilMs) {
        this.#scheduleWrite();
        return;
      }
      if (this.diskRefuses) {
        queue.after(WRITE_RETRY_MS, () => generation === this.generation && this.#scheduleWrite());
        return;
      }
      let done: readonly (() => void)[];
      try {
        done = this.#writes.sync();
      } catch (error) {
        this.#environment.coreFailed(this, error);
        return;
      }
      for (const callback of done) {
        if (generation !== this.generation) return;
        callback();
      }
      if (generation !== this.generation) return;
      this.#writing = false;
      if (!this.#writes.isEmpty) this.#scheduleWrite();
    });
  }

  #armTimer(): void {
    const node = this.node;
    if (!node || this.paused) return;
    const localMs = node.nextDeadlineMs();
    if (!Number.isFinite(localMs)) return;
    const atMs = this.#clockSet.atMs + (localMs - this.#clockSet.localMs) / this.#clockRate + 0.01;
    const { queue } = this.#environment;
    // Keep the existing timer if it fires early enough.
    if (this.#timerAtMs > queue.nowMs && this.#timerAtMs <= atMs) return;
    const generation = this.generation;
    this.#timerAtMs = Math.max(atMs, queue.nowMs);
    const firesAtMs = this.#timerAtMs;
    queue.at(firesAtMs, () => {
      if (generation !== this.generation || this.#timerAtMs !== firesAtMs) return;
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      if (this.paused) return;
      const nowMs = this.localNowMs();
      // The deadline may have moved since the timer was set, so check it again, as the daemon's driver does.
      if (nowMs < node.nextDeadlineMs()) {
        this.#armTimer();
        return;
      }
      this.#step({ kind: 'tick', nowMs: this.localNowMs(), wallMs: this.wallMs() });
    });
  }
}

function nothingSeen(): { commitIndex: number; appliedIndex: number; leaderTerm: number } {
  return { commitIndex: -1, appliedIndex: -1, leaderTerm: -1 };
}
