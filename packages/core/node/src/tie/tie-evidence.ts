import type { TieProblem } from '@holdfast/cluster-state';
import {
  type AgentRun,
  type AgentRuns,
  type DeviceLevel,
  deviceOn,
  type FenceDevice,
  powerQueryCommand,
  type RunResult,
} from '@holdfast/fencing';
import type { Runner } from '@holdfast/operations';
import { NEVER } from '@holdfast/ports';
import type { PeerFinding } from '../io.ts';
import type { Uses } from '../node-context.ts';

type Context = Uses<
  'options' | 'timing' | 'timers' | 'outbox' | 'membership' | 'dirtyFlags' | 'nowMs' | 'wallMs'
>;

/** Exit codes of a fence agent's `status` action. */
const STATUS = { on: 0, off: 2 };
/** A query that takes longer may have outlasted an interruption of the network. Milliseconds. */
const SLOW_QUERY_MS = 3000;
/** Two queries that differ by at most this fraction show the speed of the device, not an interruption. */
const SAME_SPEED = 0.25;
/** The pause between two rounds doubles, because a shared device may allow only one session. Milliseconds. */
const PAUSE_MS = { first: 1000, longest: 10_000 };

/** The first response in a round of queries. */
interface DeviceResponse {
  readonly atMs: number;
  readonly tookMs: number;
  /** When the peer's port has returned at the latest, if the network was interrupted before this response. */
  readonly settledMs: number;
}

/** The last response about each peer. A tie continues from what the queries during the tolerance have found. */
export type DeviceResponses = Map<string, DeviceResponse>;

/** One query of every power fence device, followed by one probe of the peer's host. */
interface Round {
  readonly peer: string;
  readonly startedMs: number;
  readonly levels: readonly DeviceLevel[];
  readonly queries: Map<FenceDevice, AgentRun>;
  readonly off: Set<FenceDevice>;
  /** When to probe; undefined until a device has responded. */
  probeAtMs?: number;
  /** The token of the probe in flight. */
  probe?: number | undefined;
}

/**
 * Looks for evidence that the other of two voters cannot be fencing this node, so that this node need not wait for its
 * turn (rule 14). Either the peer's power is off, or a device responds while the peer is silent on that device's
 * network. Evidence decides only when to fence; it confirms nothing.
 *
 * An order cannot be recalled, so a first probe precedes everything else. A peer that has responded may already have
 * sent one, and its later silence does not count. If it does not respond, this node may be the silent one.
 */
export class TieEvidence {
  /** The last error of a query, while no device responds. */
  problem: TieProblem | undefined;
  readonly #context: Context;
  readonly #runner: Runner;
  readonly #runs: AgentRuns;
  readonly #responses: DeviceResponses;
  #round: Round | undefined;
  #nextRoundMs = 0;
  #pauseMs = PAUSE_MS.first;
  #downUntilMs = Number.NEGATIVE_INFINITY;
  /** The start of the last round, if no device responded to it. */
  #unansweredMs: number | undefined;
  #hasDeviceReturned = false;
  /** The token of the first probe while it is in flight, and then its finding. */
  #first: number | PeerFinding | undefined;
  #wasPresent = false;

  constructor(context: Context, runner: Runner, runs: AgentRuns, responses: DeviceResponses) {
    this.#responses = responses;
    this.#runs = runs;
    this.#context = context;
    this.#runner = runner;
  }

  get isPeerDown(): boolean {
    return this.#context.nowMs < this.#downUntilMs;
  }

  /** Whether the first probe is in flight, on which this node's turn depends. */
  get isProbing(): boolean {
    return typeof this.#first === 'number';
  }

  /** Whether the peer may have found this node silent, and may have ordered its fencing without waiting. */
  get mayHaveBeenSilent(): boolean {
    return this.#first === 'silent' || this.#first === 'cutOff';
  }

  /** Returns true if the devices were out of reach, and have not been queried again since the given time. */
  isUnknownSince(sinceMs: number): boolean {
    return this.#unansweredMs !== undefined && this.#unansweredMs < sinceMs;
  }

  /** Returns true once after a device has come back into reach. The peer may have regained its own at that moment. */
  takeReturn(): boolean {
    const hasReturned = this.#hasDeviceReturned;
    this.#hasDeviceReturned = false;
    return hasReturned;
  }

  /**
   * @param levelsOf returns the fencing levels of the peer, reduced to their power fence devices
   * @param untilMs a query that would end later is not sent, because it could only occupy the device
   */
  advance(peer: string, levelsOf: () => readonly DeviceLevel[], canProbe: boolean, untilMs = NEVER): void {
    const { timers, nowMs } = this.#context;
    const isInTime = nowMs + (this.#lastResponse(peer)?.tookMs ?? 0) < untilMs;
    if (!this.#round && isInTime && timers.hasPassed('power query', this.#nextRoundMs))
      this.#startRound(peer, levelsOf());
    const round = this.#round;
    if (!round) return;
    this.#wasPresent ||= !canProbe;
    this.#first ??= canProbe ? this.#probe() : 'present';
    if (!timers.hasPassed('power query', round.probeAtMs ?? NEVER)) return;
    round.probeAtMs = NEVER;
    if (!this.#wasPresent) round.probe = this.#probe();
    this.#finishIfDone(round);
  }

  #probe(): number {
    const token = this.#runner.next();
    this.#context.outbox.emit({ kind: 'probePeer', token });
    return token;
  }

  #responded(round: Round, device: FenceDevice, { rcCode, problem: reason }: RunResult): void {
    const { nowMs, wallMs, dirtyFlags } = this.#context;
    dirtyFlags.dirty = true;
    round.queries.delete(device);
    if (rcCode === STATUS.off) round.off.add(device);
    if (round.levels.some((level) => level.every((each) => round.off.has(each)))) this.#foundDown();
    if ((rcCode === STATUS.on || rcCode === STATUS.off) && round.probeAtMs === undefined) {
      const tookMs = nowMs - round.startedMs;
      round.probeAtMs = this.#settledMs(round.peer, tookMs);
      this.#responses.set(round.peer, { atMs: nowMs, tookMs, settledMs: round.probeAtMs });
      this.#hasDeviceReturned ||= this.#unansweredMs !== undefined;
      this.#unansweredMs = undefined;
      this.problem = undefined;
    } else if (round.probeAtMs === undefined) {
      this.problem = { reason, atMs: wallMs, failures: (this.problem?.failures ?? 0) + 1, isQuery: true };
    }
    this.#finishIfDone(round);
  }

  /**
   * Returns when to probe after a response, which shows that this node is connected. After an outage of the network,
   * the peer's port may be the last to come back.
   */
  #settledMs(peer: string, tookMs: number): number {
    const { nowMs, timing } = this.#context;
    const afterOutageMs = nowMs + timing.linksReturnMs;
    if (this.#unansweredMs !== undefined) return afterOutageMs;
    if (tookMs <= SLOW_QUERY_MS) return nowMs;
    const last = this.#lastResponse(peer);
    const isAsSlow = last !== undefined && Math.abs(tookMs - last.tookMs) <= SAME_SPEED * last.tookMs;
    return isAsSlow ? Math.max(nowMs, last.settledMs) : afterOutageMs;
  }

  /** Returns the last response since the peer fell silent. */
  #lastResponse(peer: string): DeviceResponse | undefined {
    const response = this.#responses.get(peer);
    const heardMs = this.#context.membership.peer(peer)?.lastHeardMs ?? NEVER;
    return response && response.atMs > heardMs ? response : undefined;
  }

  probed(token: number, finding: PeerFinding): void {
    const round = this.#round;
    if (token !== this.#first && token !== round?.probe) return;
    this.#wasPresent ||= finding === 'present';
    if (token === this.#first) this.#first = finding;
    if (round?.probe !== token) return;
    round.probe = undefined;
    if (finding === 'silent' && !this.#wasPresent) this.#foundDown();
    this.#finishIfDone(round);
  }

  /** Forgets everything and cancels the queries, because the peer is back or the devices are needed for fencing. */
  reset(): void {
    for (const query of this.#round?.queries.values() ?? []) query.cancel();
    this.#round = undefined;
    this.#nextRoundMs = 0;
    this.#pauseMs = PAUSE_MS.first;
    this.#downUntilMs = Number.NEGATIVE_INFINITY;
    this.#unansweredMs = undefined;
    this.#hasDeviceReturned = false;
    this.#first = undefined;
    this.#wasPresent = false;
    this.problem = undefined;
  }

  #startRound(peer: string, all: readonly DeviceLevel[]): void {
    const { nowMs, options } = this.#context;
    const levels = all.filter((level) => level.length > 0);
    const devices = [...new Set(levels.flat())].filter(({ traits }) => traits.reportsStatus !== false);
    this.#nextRoundMs = NEVER;
    if (devices.length === 0) return;
    const round: Round = { peer, startedMs: nowMs, levels, queries: new Map(), off: new Set() };
    this.#round = round;
    for (const device of devices) {
      const command = powerQueryCommand(deviceOn(device, options.name) ?? device, peer);
      round.queries.set(
        device,
        this.#runs.runHere(command, (result) => this.#responded(round, device, result)),
      );
    }
  }

  /** The first round begins when the peer is only suspected, so its finding must last until the peer is lost. */
  #foundDown(): void {
    const { nowMs, timing } = this.#context;
    this.#downUntilMs = nowMs + 2 * timing.detectionMs;
  }

  #finishIfDone(round: Round): void {
    const isProbing = round.probe !== undefined || (round.probeAtMs ?? NEVER) < NEVER;
    if (round.queries.size > 0 || isProbing) return;
    if (round.probeAtMs === undefined) this.#unansweredMs = round.startedMs;
    this.#round = undefined;
    this.#nextRoundMs = this.#context.timers.after('power query', this.#pauseMs);
    this.#pauseMs = Math.min(PAUSE_MS.longest, 2 * this.#pauseMs);
  }
}
