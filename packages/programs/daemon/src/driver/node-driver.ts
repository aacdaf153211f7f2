import type { ClusterInformation } from '@holdfast/model';
import type {
  ClusterNode,
  CommittedChange,
  NodeInput,
  NodeOutput,
  PeerFinding,
  PeerWatch,
  WitnessRequest,
  WitnessResponse,
} from '@holdfast/node';
import {
  type AgentRunner,
  assert,
  type FenceRunner,
  type Logger,
  type Store,
  type StoredState,
  type TransportPeer,
  type Watchdog,
} from '@holdfast/ports';
import {
  type ApiRequest,
  type ApiResponse,
  type Envelope,
  livenessPartsOf,
  type StatusReport,
} from '@holdfast/protocol';
import type { DaemonClock } from './monotonic-clock.ts';

/** The part of the node core that the driver uses. */
export type DrivenCore = Pick<ClusterNode, 'step' | 'nextDeadlineMs'>;

import { PersistQueue } from './persist-queue.ts';

/** Event loop work or timer lateness above this threshold is logged. */
const SLOW_LOOP_MS = 20;
/** Time budget for inputs per turn of the event loop. The rest wait, so that socket I/O can run. */
const TURN_BUDGET_MS = 10;
const MAX_TURN_BUDGET_MS = 200;
/**
 * While more inputs than this wait, heartbeats and the like do not count against the budget. A node that is short of
 * CPU time would otherwise read more in each turn than it handles. Other messages may carry a client's work (rule 25).
 */
const MAX_BACKLOG = 16;
/** The longest delay that Node's timers support; longer ones fire at once. A later deadline needs several timers. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** Minimum interval between slowness warnings, so that an overloaded host does not also fill its disk. */
const SLOW_LOG_INTERVAL_MS = 5_000;
/** Maximum number of requests waiting for a response from the node core. */
export const PENDING_REQUEST_LIMIT = 256;

/** The inputs and outputs that may change the status. Plain heartbeats do not. */
const AFFECTS_STATUS: ReadonlySet<string> = new Set([
  'start',
  'agentResult',
  'fenceResult',
  'computed',
  'forecastComputed',
  'status',
  'persist',
  'runAgent',
  'runFence',
  'peers',
  'log',
]);

/**
 * Inputs that are batched until the end of the event loop turn, so that their effects are written and sent together.
 * Under load this saves most socket and disk writes; when idle it costs a few microseconds.
 */
const BATCHED: ReadonlySet<string> = new Set(['message', 'request', 'persisted']);

/** The outputs that the node core can do without, with the parts that carry them out. */
const SIDE_OUTPUTS: ReadonlyMap<NodeOutput['kind'], string> = new Map([
  ['gossip', 'gossip'],
  ['status', 'gossip'],
  ['log', 'the log'],
  ['configured', 'the history'],
  ['keepInput', 'the history'],
  ['computeForecast', 'the forecast'],
  ['prepare', 'the preparation of failovers'],
]);

/** The I/O adapters that the driver uses. Sending must not block. */
export interface DriverPorts {
  readonly store: Store;
  readonly agents: AgentRunner;
  readonly fences: FenceRunner;
  readonly watchdog: Watchdog;
  /** The object store for witness objects. Its requests never reject. */
  readonly objects: { ask(question: WitnessRequest): Promise<WitnessResponse> };
  /** Probes the host of the other of two voters. Never rejects. */
  readonly probe: { watch(watch: PeerWatch | null): void; probe(): Promise<PeerFinding> };
  readonly policy: {
    compute(token: number, input: ClusterInformation): void;
    prepare(input: ClusterInformation): void;
    computeForecast(token: number, input: ClusterInformation, lost: string | null): void;
    keep(token: number, transition: string): void;
  };
  readonly peers: {
    send(to: string, message: unknown, link?: number): void;
    publish(topic: string, payload: unknown): void;
    setPeers(peers: readonly TransportPeer[]): void;
  };
  readonly logger: Logger;
  readonly clock: DaemonClock;
}

/** The node core's report that its incarnation has finished. */
export type NodeExit = Omit<Extract<NodeOutput, { kind: 'exit' }>, 'kind'>;

export interface NodeDriverOptions {
  readonly core: DrivenCore;
  readonly ports: DriverPorts;
  /** Called when the node core requests an exit. */
  readonly onExit: (exit: NodeExit) => void;
  /** Called when the node core, the store or the watchdog has thrown. The process must exit. */
  readonly onFatal: (error: unknown) => void;
  /** Runs work on which no decision of the node depends. An exception in it must not reach the caller. */
  readonly guard: (part: string, work: () => void) => void;
  /** Called after processing anything that may have changed the status. */
  readonly onActivity: () => void;
  /** Called with each status report that this node publishes or receives. */
  readonly onStatus: (report: StatusReport) => void;
  /** Called when a configuration change has been applied. */
  readonly onConfigured: (change: CommittedChange) => void;
}

/**
 * Feeds inputs to the node core's `step()` one at a time and in order, and executes its outputs through the adapters.
 * Inputs that arrive during a step are queued, and messages and requests are batched. A due tick always precedes other
 * inputs, so that a paused node notices the pause before it executes queued commands (rule 7).
 */
export class NodeDriver {
  readonly #core: DrivenCore;
  readonly #ports: DriverPorts;
  readonly #options: NodeDriverOptions;
  readonly #persist: PersistQueue;
  readonly #resolvers = new Map<number, (response: ApiResponse) => void>();
  readonly #queue: NodeInput[] = [];
  #scheduledDrain: NodeJS.Immediate | undefined;
  readonly #slow = {
    'main-loop-busy': { count: 0, longestMs: 0, nextLogMs: 0 },
    'tick-late': { count: 0, longestMs: 0, nextLogMs: 0 },
  };
  #draining = false;
  #stopped = false;
  #statusMayHaveChanged = false;
  #nextRequestId = 1;
  #lastStepMs = Number.NEGATIVE_INFINITY;
  /** When the last turn ended, if it left inputs waiting. */
  #yieldedMs: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #timerDueMs = Number.POSITIVE_INFINITY;

  constructor(options: NodeDriverOptions) {
    this.#core = options.core;
    this.#ports = options.ports;
    this.#options = options;
    this.#persist = new PersistQueue({
      store: options.ports.store,
      onPersisted: (token) => this.feed({ kind: 'persisted', nowMs: this.#now(), token }),
      onFailure: (error) => this.#fatal(error),
    });
  }

  start(stored: StoredState): void {
    this.feed({ kind: 'start', nowMs: this.#now(), wallMs: this.#ports.clock.wallMs(), stored });
  }

  feed(input: NodeInput): void {
    if (this.#stopped) return;
    this.#queue.push(input);
    if (this.#draining) return;
    if (!BATCHED.has(input.kind)) this.#drain();
    else this.#scheduledDrain ??= setImmediate(() => this.#drain());
  }

  /** Sends an API request to the node core, which responds to every request in bounded time. */
  request(request: ApiRequest): Promise<ApiResponse> {
    assert(this.#resolvers.size < PENDING_REQUEST_LIMIT, 'too many pending requests');
    const requestId = this.#nextRequestId++;
    return new Promise((resolve) => {
      this.#resolvers.set(requestId, resolve);
      const wallMs = this.#ports.clock.wallMs();
      this.feed({ kind: 'request', nowMs: this.#now(), wallMs, requestId, request });
    });
  }

  get pendingRequests(): number {
    return this.#resolvers.size;
  }

  shutdown(timeoutMs: number): void {
    this.feed({ kind: 'shutdown', nowMs: this.#now(), timeoutMs });
  }

  /** Stops accepting inputs and ticks, and waits for pending writes to reach the disk. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#ports.probe.watch(null);
    clearTimeout(this.#timer);
    clearImmediate(this.#scheduledDrain);
    await this.#persist.idle();
  }

  #now(): number {
    return this.#ports.clock.nowMs();
  }

  #drain(): void {
    clearImmediate(this.#scheduledDrain);
    this.#scheduledDrain = undefined;
    this.#draining = true;
    const startMs = this.#now();
    let endMs = startMs + turnBudgetMs(startMs - (this.#yieldedMs ?? startMs));
    this.#yieldedMs = undefined;
    try {
      for (let input = this.#queue.shift(); input && !this.#stopped; input = this.#queue.shift()) {
        const stepMs = this.#now();
        if (input.kind !== 'tick' && input.kind !== 'start') this.#tickIfDue();
        this.#lastStepMs = stepMs;
        this.#step(input);
        if (this.#queue.length > MAX_BACKLOG && isLivenessMessage(input)) endMs += this.#now() - stepMs;
        if (this.#queue.length > 0 && this.#now() > endMs) {
          this.#yieldedMs = this.#now();
          this.#scheduledDrain = setImmediate(() => this.#drain());
          break;
        }
      }
      this.#schedule();
    } catch (error) {
      this.#fatal(error);
    } finally {
      this.#draining = false;
    }
    const tookMs = this.#now() - startMs;
    if (tookMs > SLOW_LOOP_MS) this.#logSlow('main-loop-busy', 'the main loop was busy', tookMs);
    if (this.#statusMayHaveChanged) this.#options.guard('the status stream', this.#options.onActivity);
    this.#statusMayHaveChanged = false;
  }

  #step(input: NodeInput): void {
    if (AFFECTS_STATUS.has(input.kind)) this.#statusMayHaveChanged = true;
    for (const output of this.#core.step(input)) {
      if (AFFECTS_STATUS.has(output.kind)) this.#statusMayHaveChanged = true;
      const part = SIDE_OUTPUTS.get(output.kind);
      if (part === undefined) this.#execute(output);
      else this.#options.guard(part, () => this.#execute(output));
    }
  }

  #tickIfDue(): void {
    const deadlineMs = this.#core.nextDeadlineMs();
    const nowMs = this.#now();
    if (nowMs >= deadlineMs) this.#step(this.#tick(nowMs, deadlineMs));
  }

  /** Returns a tick with the current time rather than the deadline, so that the node core detects lateness. */
  #tick(nowMs: number, deadlineMs: number): NodeInput {
    // The core asks for an immediate tick with a deadline that may be long past.
    const lateMs = nowMs - Math.max(deadlineMs, this.#lastStepMs);
    if (lateMs > SLOW_LOOP_MS) this.#logSlow('tick-late', 'a timer fired late', lateMs);
    return { kind: 'tick', nowMs, wallMs: this.#ports.clock.wallMs() };
  }

  #schedule(): void {
    if (this.#stopped) return;
    const deadlineMs = this.#core.nextDeadlineMs();
    if (deadlineMs === this.#timerDueMs && this.#timer) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#timerDueMs = deadlineMs;
    if (deadlineMs === Number.POSITIVE_INFINITY) return;
    const waitMs = Math.min(MAX_TIMER_MS, Math.max(0, deadlineMs - this.#now()));
    this.#timer = setTimeout(() => this.#onTimer(deadlineMs), waitMs);
  }

  #onTimer(deadlineMs: number): void {
    this.#timer = undefined;
    this.#timerDueMs = Number.POSITIVE_INFINITY;
    if (this.#stopped) return;
    const nowMs = this.#now();
    if (nowMs < deadlineMs) {
      this.#schedule();
      return;
    }
    this.feed(this.#tick(nowMs, deadlineMs));
  }

  #execute(output: NodeOutput): void {
    const { ports } = this.#options;
    switch (output.kind) {
      case 'send':
        ports.peers.send(output.to, output.message, output.link);
        break;
      case 'gossip':
        ports.peers.publish(output.topic, output.payload);
        break;
      case 'status':
        this.#options.onStatus(output.report);
        break;
      case 'persist':
        this.#persist.add(output.token, output.batch);
        break;
      case 'runAgent':
        ports.agents.run(output.run);
        break;
      case 'cancelAgent':
        ports.agents.cancel(output.runId);
        break;
      case 'runFence':
        ports.fences.run(output.run);
        break;
      case 'cancelFence':
        ports.fences.cancel(output.runId);
        break;
      case 'compute':
        ports.policy.compute(output.token, output.input);
        break;
      case 'prepare':
        ports.policy.prepare(output.input);
        break;
      case 'computeForecast':
        ports.policy.computeForecast(output.token, output.input, output.lost);
        break;
      case 'keepInput':
        ports.policy.keep(output.token, output.transition);
        break;
      case 'configured':
        this.#options.onConfigured(output.change);
        break;
      case 'watchdog':
        this.#useWatchdog(output);
        break;
      case 'witnessObject':
        void this.#queryObjectStore(output.question);
        break;
      case 'watchPeer':
        ports.probe.watch(output.watch);
        break;
      case 'probePeer':
        void this.#probePeer(output.token);
        break;
      case 'answer':
        this.#respond(output.requestId, output.response);
        break;
      case 'peers':
        ports.peers.setPeers(output.peers);
        break;
      case 'log':
        ports.logger.log(output.record);
        break;
      case 'exit':
        this.#stopped = true;
        this.#options.onExit(output);
        break;
    }
  }

  #useWatchdog({ action, timeoutMs = 0, weakest }: Extract<NodeOutput, { kind: 'watchdog' }>): void {
    const { watchdog } = this.#ports;
    if (action === 'pet') {
      watchdog.pet();
      return;
    }
    const done =
      action === 'disarm' ? watchdog.disarm().then(() => undefined) : watchdog.arm(timeoutMs, weakest);
    done.then(
      (armed) => {
        this.feed({ kind: 'watchdog', nowMs: this.#now(), armedTimeoutMs: armed ?? null });
      },
      (error) => this.#fatal(error),
    );
  }

  async #queryObjectStore(question: WitnessRequest): Promise<void> {
    const answer = await this.#ports.objects.ask(question);
    const { action, object } = question;
    const wallMs = this.#ports.clock.wallMs();
    this.feed({ kind: 'witnessObject', nowMs: this.#now(), wallMs, action, object, answer });
  }

  async #probePeer(token: number): Promise<void> {
    const finding = await this.#ports.probe.probe();
    this.feed({ kind: 'peerProbed', nowMs: this.#now(), token, finding });
  }

  #respond(requestId: number, response: ApiResponse): void {
    const resolve = this.#resolvers.get(requestId);
    assert(resolve, 'received a response to an unknown request', { requestId });
    this.#resolvers.delete(requestId);
    resolve(response);
  }

  #fatal(error: unknown): void {
    if (this.#stopped) return;
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#options.onFatal(error);
  }

  /** Logs slowness at most once per kind and interval, with the count and maximum since the last record. */
  #logSlow(event: 'main-loop-busy' | 'tick-late', message: string, durationMs: number): void {
    const slow = this.#slow[event];
    slow.count += 1;
    slow.longestMs = Math.max(slow.longestMs, durationMs);
    const nowMs = this.#now();
    if (nowMs < slow.nextLogMs) return;
    const fields = { durationMs: slow.longestMs, times: slow.count };
    this.#slow[event] = { count: 0, longestMs: 0, nextLogMs: nowMs + SLOW_LOG_INTERVAL_MS };
    this.#options.guard('the log', () => this.#ports.logger.log({ level: 'warn', event, message, fields }));
  }
}

/**
 * Gives waiting inputs as much time as the rest of the event loop has just taken. With a fixed budget, a leader that is
 * short of CPU time would handle the responses to its appends seconds late, and step down.
 */
function turnBudgetMs(waitedMs: number): number {
  return Math.min(Math.max(TURN_BUDGET_MS, waitedMs), MAX_TURN_BUDGET_MS);
}

function isLivenessMessage(input: NodeInput): boolean {
  if (input.kind !== 'message') return false;
  const envelope = input.message as Envelope;
  return livenessPartsOf(envelope)?.parts.length === envelope.parts.length;
}
