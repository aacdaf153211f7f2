import { median } from './trend.ts';

/** The fields of a heartbeat that are measured. `sentAtMs` is on the sender's clock. */
export interface Heartbeat {
  readonly incarnation: number;
  readonly sequence: number;
  readonly sentAtMs: number;
}

/** The times at which this process was not reading its sockets. */
export interface OwnStalls {
  readonly lastEndMs: number;
  readonly totalMs: number;
}

/** How often the owner of a meter calls `advance`. */
export const SLOT_MS = 5000;
const WINDOW_MS = 120_000;
const SILENCE_WINDOW_MS = 3_600_000;
/** The round trip is the shortest of this many slots, because a ping may have waited for a busy host. */
const ROUND_TRIP_SLOTS = 7;
/**
 * A heartbeat is late if it is delayed by half an interval, within these bounds. TCP repeats a lost packet when the
 * next one is acknowledged, or after 200 ms.
 */
export const LATE_MS = { min: 50, max: 100 } as const;
/** How fast the usual transit time may rise, so that it follows a drifting clock or a longer route. */
const MAX_DRIFT = 0.01;
/** A follower delays its heartbeat by up to an eighth of the interval. */
const MAX_GAP_INTERVALS = 1.125;
/** The interval is the median of this many gaps between the peer's send times. */
const GAP_SAMPLES = 15;
/** This many heartbeats before and after a stall of the peer are not held against the link. */
const STALL_MARGIN = 3;
/** A paused virtual machine also drops packets, so TCP's backoff can make a delay this much longer than the pause. */
const DELAY_PER_OWN_STALL = 8;
/**
 * A link is lossy from this many delays in the window, and this many per heartbeat. A cut is a single delay. The limit
 * is far below 5 %, because TCP repairs many losses within milliseconds, often most of those in one direction.
 */
const LOSSY = { minDelays: 4, delaysPerHeartbeat: 0.0065 } as const;
/** A peer that often stalls between heartbeats sometimes also stalls between stamping one and sending it. */
const DELAYS_PER_STALL = 0.25;

interface Counts {
  heartbeats: number;
  late: number;
  /** Runs of consecutive late heartbeats. */
  delays: number;
  peerStalls: number;
}

/**
 * Measures the heartbeats from one peer on one link. TCP turns loss into delay, so each heartbeat's transit time is
 * compared with the shortest recent one. The offset between the two clocks cancels out.
 */
export class LinkMeter {
  /** The heartbeats that the peer has sent, and those that the link has delayed or lost. */
  readonly totals = { heartbeats: 0, late: 0 };
  isLossy = false;
  #slot = noCounts();
  readonly #slots = [this.#slot];
  #last: (Heartbeat & { readonly receivedMs: number; readonly stalledMs: number }) | undefined;
  #usualTransitMs = 0;
  readonly #gapsMs: number[] = [];
  #intervalMs = 0;
  /** The cause of the current run of late heartbeats. */
  #delayedBy: 'link' | 'host' | undefined;
  /** Late heartbeats that count once the next ones have shown that the peer did not stall. */
  #unconfirmed: { readonly sequence: number; readonly late: number; readonly delays: number }[] = [];
  #stalledSequence = Number.NEGATIVE_INFINITY;
  /** The silences that no later one has exceeded, so the first is the longest. */
  #silences: { readonly endMs: number; readonly lengthMs: number }[] = [];
  readonly #roundTripsMs: number[] = [];

  /** Records a heartbeat, and returns whether it was late for any reason. */
  record({ incarnation, sequence, sentAtMs }: Heartbeat, nowMs: number, stalls: OwnStalls): boolean {
    const last = this.#last?.incarnation === incarnation ? this.#last : undefined;
    if (last && sequence <= last.sequence) return false;
    this.#last = { incarnation, sequence, sentAtMs, receivedMs: nowMs, stalledMs: stalls.totalMs };
    const transitMs = nowMs - sentAtMs;
    if (!last) {
      this.#usualTransitMs = transitMs;
      this.#unconfirmed = [];
      this.#stalledSequence = sequence;
      return false;
    }
    const [sent, gapMs] = [sequence - last.sequence, sentAtMs - last.sentAtMs];
    this.totals.heartbeats += sent;
    this.#slot.heartbeats += sent;
    this.#noteSilence(nowMs - last.receivedMs, nowMs);
    this.#noteGap(gapMs / sent, sequence);
    this.#usualTransitMs = Math.min(transitMs, this.#usualTransitMs + MAX_DRIFT * gapMs);
    const delayMs = transitMs - this.#usualTransitMs;
    const late = sent - 1 + Number(delayMs > this.#lateMs);
    const dueMs = sent > 1 ? last.receivedMs : nowMs - delayMs;
    const explainedMs =
      stalls.lastEndMs > dueMs ? DELAY_PER_OWN_STALL * (stalls.totalMs - last.stalledMs) : 0;
    const isHost = explainedMs > nowMs - dueMs || sequence - this.#stalledSequence <= STALL_MARGIN;
    const delays = Number(this.#delayedBy === undefined);
    this.#delayedBy = late === 0 ? undefined : (this.#delayedBy ?? (isHost ? 'host' : 'link'));
    if (this.#delayedBy === 'link') this.#unconfirmed.push({ sequence, late, delays });
    this.#confirm(sequence - STALL_MARGIN);
    return late > 0;
  }

  /** Ends a slot and decides whether the link is lossy. @param roundTripMs the transport's latest measurement */
  advance(nowMs: number, roundTripMs: number | undefined): void {
    if (roundTripMs === undefined) this.#roundTripsMs.length = 0;
    else append(this.#roundTripsMs, roundTripMs, ROUND_TRIP_SLOTS);
    this.#intervalMs = median(this.#gapsMs);
    this.#silences = this.#silences.filter(({ endMs }) => nowMs - endMs < SILENCE_WINDOW_MS);
    const expected = WINDOW_MS / Math.max(1, this.#intervalMs);
    const limit =
      Math.max(LOSSY.minDelays, LOSSY.delaysPerHeartbeat * expected) +
      DELAYS_PER_STALL * sum(this.#slots, 'peerStalls');
    this.isLossy = sum(this.#slots, 'delays') >= (this.isLossy ? limit / 2 : limit);
    this.#slot = noCounts();
    append(this.#slots, this.#slot, WINDOW_MS / SLOT_MS);
  }

  /** The share of late or lost heartbeats since the first of them in the window, from 0 to 1. */
  get lateShare(): number {
    const first = this.#slots.findIndex(({ late }) => late > 0);
    const slots = this.#slots.slice(first);
    return first < 0 ? 0 : Math.min(1, sum(slots, 'late') / sum(slots, 'heartbeats'));
  }

  get roundTripMs(): number | undefined {
    return this.#roundTripsMs.length === 0 ? undefined : Math.min(...this.#roundTripsMs);
  }

  /** Returns the longest wait for a heartbeat in the last hour, including the present one, but no past restart. */
  longestSilenceMs(nowMs: number): number | undefined {
    return this.#last && Math.max(this.#silences[0]?.lengthMs ?? 0, nowMs - this.#last.receivedMs);
  }

  get #lateMs(): number {
    return Math.min(Math.max(this.#intervalMs / 2, LATE_MS.min), LATE_MS.max);
  }

  #noteSilence(lengthMs: number, endMs: number): void {
    while ((this.#silences.at(-1)?.lengthMs ?? Number.POSITIVE_INFINITY) <= lengthMs) this.#silences.pop();
    this.#silences.push({ endMs, lengthMs });
  }

  /** Learns the peer's interval, which can change at any time, and notices when the peer sends behind schedule. */
  #noteGap(gapMs: number, sequence: number): void {
    append(this.#gapsMs, gapMs, GAP_SAMPLES);
    if (this.#gapsMs.length < GAP_SAMPLES) this.#intervalMs = median(this.#gapsMs);
    if (gapMs <= MAX_GAP_INTERVALS * this.#intervalMs + this.#lateMs / 2) return;
    this.#stalledSequence = sequence;
    this.#unconfirmed = [];
    this.#slot.peerStalls++;
  }

  #confirm(upToSequence: number): void {
    for (
      let next = this.#unconfirmed[0];
      next && next.sequence <= upToSequence;
      next = this.#unconfirmed[0]
    ) {
      this.#unconfirmed.shift();
      this.totals.late += next.late;
      this.#slot.late += next.late;
      this.#slot.delays += next.delays;
    }
  }
}

function noCounts(): Counts {
  return { heartbeats: 0, late: 0, delays: 0, peerStalls: 0 };
}

function sum(slots: readonly Counts[], field: keyof Counts): number {
  return slots.reduce((total, slot) => total + slot[field], 0);
}

function append<T>(list: T[], item: T, maxLength: number): void {
  if (list.push(item) > maxLength) list.shift();
}
