import { tmpdir } from 'node:os';
import type { DaemonView } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { linkMetrics } from '../../metrics/src/link-metrics.ts';
import { EarlyWarningMonitor, WARNINGS_TOPIC } from '../src/early-warning-monitor.ts';
import { Measurements } from '../src/measurements.ts';
import { earlyWarning } from '../src/warning-messages.ts';

const MINUTE_MS = 60_000;
const WARNING = /^n1: \d+ % of the heartbeats on link 1 to n2 are late or lost\.$/;

beforeEach(() => {
  vi.useFakeTimers();
  // The check of each minute uses the real disk.
  vi.spyOn(Measurements.prototype, 'aggregate').mockReturnValue(new Promise(() => undefined));
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** A monitor on n1 that receives heartbeats over two ordered streams per peer. Faults apply to link 1. */
class Receiver {
  intervalMs = 200;
  loss = 0;
  /** The rate of the peers' clock. */
  clockRate = 1;
  readonly alerts: string[] = [];
  readonly published: unknown[] = [];
  readonly monitor: EarlyWarningMonitor;
  readonly #peers: readonly string[];
  #seed = 1;
  /** The time for which the receiver was paused, in which its timers did not advance. */
  #pausedMs = 0;
  #beat = { type: 'heartbeat', incarnation: 1, sequence: 0, sentAtMs: 7_000_000 };
  /** The heartbeats that wait for a retransmission. */
  #held: object[] = [];

  constructor(peers = ['n2']) {
    this.#peers = peers;
    const state = { connected: true, queuedBytes: 0, silentMs: 0, roundTripMs: 0.4, reconnections: 2 };
    const nodes = () => ['n1', ...peers].map((name) => ({ name }));
    this.monitor = new EarlyWarningMonitor({
      detectionTimeoutMs: () => 1000,
      stateDir: tmpdir(),
      links: () => peers.flatMap((peer) => [0, 1].map((link) => ({ ...state, peer, link }))),
      nowMs: () => this.#nowMs,
      seen: () => ({ self: 'n1', nodes, attributesOf: () => ({}) }) as unknown as DaemonView,
      publish: (_topic, payload) => this.published.push(payload),
      raise: ({ text }) => this.alerts.push(text),
    });
    this.monitor.start();
  }

  get warnings(): string[] {
    return this.monitor.warnings().map(({ text }) => text);
  }

  run(forMs: number): void {
    for (let elapsedMs = 0; elapsedMs < forMs; elapsedMs += this.intervalMs) {
      vi.advanceTimersByTime(this.intervalMs);
      const beat = this.#next(this.intervalMs);
      this.#deliver(0, [beat]);
      this.#held.push(beat);
      this.#seed = (this.#seed * 48_271) % 0x7fff_ffff;
      if (this.#seed / 0x7fff_ffff >= this.loss) this.#deliver(1, this.#held.splice(0));
    }
  }

  pauseReceiver(forMs: number): void {
    const beats = Array.from({ length: forMs / this.intervalMs }, () => this.#next(this.intervalMs));
    this.#pausedMs += forMs;
    for (const link of [0, 1]) this.#deliver(link, beats);
  }

  /** Pauses the peer after it has stamped a heartbeat, and before it has sent it. */
  pausePeer(forMs: number): void {
    const beats = [this.#next(this.intervalMs), this.#next(forMs)];
    vi.advanceTimersByTime(this.intervalMs + forMs);
    for (const link of [0, 1]) this.#deliver(link, beats);
  }

  restartPeer(afterMs: number): void {
    vi.advanceTimersByTime(afterMs);
    this.#beat = { ...this.#beat, incarnation: this.#beat.incarnation + 1, sequence: 0, sentAtMs: 0 };
  }

  get #nowMs(): number {
    return Date.now() + this.#pausedMs;
  }

  #next(afterMs: number): object {
    const { sequence, sentAtMs } = this.#beat;
    this.#beat = { ...this.#beat, sequence: sequence + 1, sentAtMs: sentAtMs + afterMs * this.clockRate };
    return this.#beat;
  }

  #deliver(link: number, beats: readonly object[]): void {
    const parts = beats.map((body) => ({ kind: 'membership', body }));
    for (const peer of this.#peers) this.monitor.onMessage(peer, link, { parts }, this.#nowMs);
  }
}

it.each([60, 200, 600])('5 % loss warns within two minutes and clears, at an interval of %i ms', (ms) => {
  const node = new Receiver();
  node.run(10 * MINUTE_MS);
  node.intervalMs = ms;
  node.run(MINUTE_MS);
  node.loss = 0.05;
  node.run(2 * MINUTE_MS);
  expect(node.warnings).toEqual([expect.stringMatching(WARNING)]);
  expect(node.published).toMatchObject([[{ key: 'loss link 1 to n2', text: node.warnings[0] }]]);
  expect(node.monitor.linkQuality().map(({ state }) => state)).toEqual(['up', 'lossy']);
  expect([...(node.monitor.families()[0]?.samples ?? [])]).toMatchObject([
    { labels: { kind: 'loss', subject: 'link 1 to n2' } },
  ]);
  node.loss = 0;
  node.run(2 * MINUTE_MS);
  expect(node.warnings).toEqual([]);
  expect(node.published.at(-1)).toEqual([]);
  expect(node.alerts).toHaveLength(1);
});

it.each<[string, (node: Receiver) => void]>([
  ['pauses of the receiver', (node) => node.pauseReceiver(400)],
  ['pauses of the peer', (node) => node.pausePeer(400)],
  ['restarts of the peer', (node) => node.restartPeer(1000)],
  ['changes of the interval', (node) => Object.assign(node, { intervalMs: 800 - node.intervalMs })],
  ['a slow clock', (node) => Object.assign(node, { clockRate: 0.995 })],
])('%s cause no warning', (_name, disturb) => {
  const node = new Receiver();
  for (let round = 0; round < 60; round++) {
    node.run(3000);
    disturb(node);
  }
  expect(node.alerts).toEqual([]);
  // The first short stall of the receiver can go unnoticed.
  expect(node.monitor.linkQuality()[1]?.lateHeartbeats).toBeLessThanOrEqual(1);
});

it('a single cut shows in the figures but causes no warning', () => {
  const node = new Receiver();
  node.run(10_200);
  node.loss = 1;
  node.run(4000);
  node.loss = 0;
  node.run(10_000);
  const samples = linkMetrics(node.monitor.linkQuality()).map(({ name, samples }) => [
    name,
    [...samples].map(({ value }) => value),
  ]);
  expect(Object.fromEntries(samples)).toEqual({
    holdfast_link_round_trip_seconds: [0.0004, 0.0004],
    holdfast_link_heartbeats_total: [120, 120],
    holdfast_link_late_heartbeats_total: [0, 20],
    holdfast_link_longest_silence_seconds: [0.2, 4.2],
    holdfast_link_reconnections_total: [2, 2],
  });
  node.intervalMs = 2000;
  node.run(61 * MINUTE_MS);
  expect(node.monitor.linkQuality()[1]?.longestSilenceMs).toBe(2000);
  expect(node.alerts).toEqual([]);
});

it('a brief stall of the receiver does not excuse a long cut', () => {
  const node = new Receiver();
  node.run(10_000);
  node.pauseReceiver(1200);
  node.run(10_000);
  node.loss = 1;
  node.run(2000);
  node.pauseReceiver(50);
  node.run(2000);
  node.loss = 0;
  node.run(2000);
  expect(node.monitor.linkQuality()[1]?.lateHeartbeats).toBeGreaterThanOrEqual(20);
});

it('a lossy link of a voter in a large cluster gives one warning for each direction', () => {
  const peers = Array.from({ length: 30 }, (_, at) => `p${at}`);
  const node = new Receiver(peers);
  node.loss = 0.1;
  node.run(MINUTE_MS);
  const finding = { kind: 'loss', subject: 'link 1 to n1', outlook: { ratio: 0.18 } } as const;
  for (const peer of peers) node.monitor.onGossip(peer, WARNINGS_TOPIC, [earlyWarning(peer, finding)]);
  expect(node.monitor.warnings()).toMatchObject([
    { code: 'EARLY_WARNING', nodes: ['n1'], text: expect.stringContaining('on link 1 to many nodes') },
    { nodes: peers, text: 'Many nodes: 9 % of the heartbeats on link 1 to n1 are late or lost.' },
  ]);
});
