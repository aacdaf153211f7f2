import type { LinkState } from '@holdfast/ports';
import type { Envelope, LinkQuality } from '@holdfast/protocol';
import { type Heartbeat, LinkMeter, SLOT_MS } from './link-meter.ts';
import type { Finding } from './measurements.ts';
import { StallDetector } from './stall-detector.ts';
import { median } from './trend.ts';
import { MAX_LISTED_PEERS } from './warning-messages.ts';

export interface LinkMonitorOptions {
  /** Returns this node's links to the peers with which it exchanges heartbeats. */
  readonly links: () => readonly LinkState[];
  /** Reads the monotonic clock that also times the arrival of messages. */
  readonly nowMs: () => number;
}

/** The share of late heartbeats that counts as the limit of a link in a `Finding`. */
const LATE_SHARE_LIMIT = 0.5;

/** Measures this node's links. It is the source of their figures in the status, the metrics and the warnings. */
export class LinkMonitor {
  readonly #options: LinkMonitorOptions;
  readonly #stalls: StallDetector;
  #meters = new Map<string, LinkMeter>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: LinkMonitorOptions) {
    this.#options = options;
    this.#stalls = new StallDetector(options.nowMs);
  }

  /** @param onChange called when a link has become lossy, or is no longer */
  start(onChange: () => void): void {
    this.#stalls.start();
    this.#timer = setInterval(() => {
      const before = this.#lossyKeys();
      this.#advance();
      if (this.#lossyKeys() !== before) onChange();
    }, SLOT_MS);
  }

  stop(): void {
    this.#stalls.stop();
    clearInterval(this.#timer);
  }

  /** Records the heartbeats in a validated message from a peer's stream. */
  onMessage(from: string, link: number, message: unknown, nowMs: number): void {
    for (const part of (message as Partial<Envelope>).parts ?? []) {
      if (part.kind !== 'membership') continue;
      const body = part.body as Heartbeat & { readonly type: string; readonly isReply?: true };
      // A reply follows this node's schedule, and its sequence number need not advance.
      if (body.type !== 'heartbeat' || body.isReply) continue;
      const key = keyOf({ peer: from, link });
      const meter = this.#meters.get(key) ?? new LinkMeter();
      this.#meters.set(key, meter);
      if (meter.record(body, nowMs, this.#stalls.stalls(nowMs))) this.#stalls.watchClosely(nowMs);
    }
  }

  quality(): LinkQuality[] {
    const nowMs = this.#options.nowMs();
    return this.#options.links().map((state) => {
      const { peer, link, connected, reconnections = 0 } = state;
      const meter = this.#meters.get(keyOf(state));
      const roundTripMs = connected ? (meter?.roundTripMs ?? state.roundTripMs) : undefined;
      const silenceMs = meter?.longestSilenceMs(nowMs);
      return {
        peer,
        link,
        state: connected ? (meter?.isLossy ? 'lossy' : 'up') : 'down',
        roundTripMs: roundTripMs === undefined ? null : Math.round(roundTripMs * 100) / 100,
        heartbeats: meter?.totals.heartbeats ?? 0,
        lateHeartbeats: meter?.totals.late ?? 0,
        longestSilenceMs: silenceMs === undefined ? null : Math.round(silenceMs),
        reconnections,
      };
    });
  }

  /** Returns the lossy links. If a link is lossy to many peers, they share one finding. */
  findings(): Finding[] {
    const lossy = this.#options.links().flatMap((state) => {
      const meter = this.#meters.get(keyOf(state));
      return meter?.isLossy ? [{ ...state, share: meter.lateShare }] : [];
    });
    return [...Map.groupBy(lossy, ({ link }) => link)].flatMap(([link, peers]) => {
      const all = { peer: 'many nodes', share: median(peers.map(({ share }) => share)) };
      return (peers.length > MAX_LISTED_PEERS ? [all] : peers).map(({ peer, share }) => ({
        kind: 'loss',
        subject: keyOf({ peer, link }),
        outlook: { ratio: share / LATE_SHARE_LIMIT },
      }));
    });
  }

  /** Returns the known round trips, by the subject of a finding. */
  roundTripsMs(): [string, number][] {
    return [...this.#meters].flatMap(([key, { roundTripMs }]) =>
      roundTripMs === undefined ? [] : [[key, roundTripMs]],
    );
  }

  /** Ends a slot on every link, and drops the meters of links that no longer exist. */
  #advance(): void {
    const nowMs = this.#options.nowMs();
    const kept = new Map<string, LinkMeter>();
    for (const state of this.#options.links()) {
      const meter = this.#meters.get(keyOf(state));
      meter?.advance(nowMs, state.connected ? state.roundTripMs : undefined);
      if (meter) kept.set(keyOf(state), meter);
    }
    this.#meters = kept;
  }

  #lossyKeys(): string {
    return [...this.#meters].flatMap(([key, { isLossy }]) => (isLossy ? key : [])).join();
  }
}

function keyOf({ peer, link }: Pick<LinkState, 'peer' | 'link'>): string {
  return `link ${link} to ${peer}`;
}
