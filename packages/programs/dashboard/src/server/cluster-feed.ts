import { type ControlClient, type ErrorCode, HoldfastError, type StatusReport } from '@holdfast/client';
import type { HistoryView } from '../view/cluster-view.ts';
import type { FeedItem } from '../view/feed-item.ts';
import { viewCluster } from '../view/view-cluster.ts';
import { viewStories } from '../view/view-history.ts';
import { errorText } from './error-text.ts';
import { HistoryCache } from './history-cache.ts';
import { SeenOutages } from './seen-outages.ts';
import { isReadOnly } from './write-access.ts';

export type FeedListener = (item: FeedItem) => void;

export interface ClusterFeedOptions {
  /** Control sockets of the nodes, in order of preference. If one does not respond, the next is tried. */
  readonly sockets: readonly string[];
  readonly clientFor: (socketPath: string) => ControlClient;
}

const RETRY_MS = 500;
/** Polling interval for users who are not permitted to watch the event stream. */
const POLL_MS = 2_000;
/** The event stream is reopened after this time, so that revoked permissions take effect. */
const RENEW_MS = 60_000;
/** The timeline is recomputed from cached events at least this often, because it ends at the present. */
const TIMELINE_MS = 30_000;
/** The same while the timeline is zoomed to an outage, whose growth is then visible. */
const ZOOMED_TIMELINE_MS = 4_000;
/** Debounce delay before the history is read, because events come in bursts. */
const DEBOUNCE_MS = 1_500;
/** Minimum interval between history queries, each of which goes to every node. */
const MIN_HISTORY_INTERVAL_MS = 5_000;
const REFUSALS: ReadonlySet<ErrorCode> = new Set(['ACCESS_DENIED', 'SIGN_IN_REFUSED']);

/** A live view of the cluster, shared by all clients with the same permissions. Idle without subscribers. */
export class ClusterFeed {
  readonly #options: ClusterFeedOptions;
  readonly #listeners = new Set<FeedListener>();
  readonly #last = new Map<FeedItem['kind'], FeedItem>();
  #running: AbortController | undefined;
  #viewFingerprint = '';
  #storiesTimer: NodeJS.Timeout | undefined;
  #storiesAtMs = Number.NEGATIVE_INFINITY;
  #socketIndex = 0;
  /** It outlives the subscribers, so that a reload of the page loses no outage. */
  readonly #seen = new SeenOutages();
  #history = new HistoryCache(this.#seen);
  #status: StatusReport | undefined;
  #statusAtMs = 0;
  /** The last read of the history that succeeded. */
  #lastHistory: Required<HistoryView> | undefined;
  /** Whether the history must be read without waiting for an event, because a read has failed or events were missed. */
  #isHistoryDue = true;
  #timelineDueMs = 0;

  constructor(options: ClusterFeedOptions) {
    this.#options = options;
  }

  /** Replays the latest items to a listener and then sends it updates. Returns a function that unsubscribes. */
  subscribe(listener: FeedListener): () => void {
    this.#listeners.add(listener);
    const cachedForMs = performance.now() - this.#statusAtMs;
    for (const item of this.#last.values())
      listener(item.kind === 'view' ? { ...item, value: { ...item.value, cachedForMs } } : item);
    if (this.#running === undefined) {
      this.#running = new AbortController();
      void this.#run(this.#running.signal);
    }
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) this.#stop();
    };
  }

  get isWatched(): boolean {
    return this.#listeners.size > 0;
  }

  get socket(): string {
    return this.#options.sockets[this.#socketIndex % this.#options.sockets.length] ?? '';
  }

  #stop(): void {
    this.#running?.abort();
    this.#running = undefined;
    clearTimeout(this.#storiesTimer);
    this.#storiesTimer = undefined;
    this.#storiesAtMs = Number.NEGATIVE_INFINITY;
    this.#last.clear();
    this.#history = new HistoryCache(this.#seen);
    this.#status = undefined;
    this.#lastHistory = undefined;
    this.#isHistoryDue = true;
    this.#viewFingerprint = '';
  }

  async #run(stopped: AbortSignal): Promise<void> {
    for (let misses = 0; !stopped.aborted;) {
      const client = this.#options.clientFor(this.socket);
      try {
        await this.#follow(client, stopped);
        misses = 0;
      } catch (error) {
        if (stopped.aborted) return;
        if (error instanceof HoldfastError && REFUSALS.has(error.code)) {
          this.#send({ kind: 'refused', value: { message: errorText(error) } });
          this.#stop();
          return;
        }
        this.#socketIndex += 1;
        misses += 1;
        this.#isHistoryDue = true;
        if (misses >= this.#options.sockets.length) {
          this.#publish({ kind: 'silent', value: { problem: errorText(error) } });
          await pause(RETRY_MS, stopped);
        }
      }
    }
  }

  /** Follows one node until permissions are due to be rechecked. @throws any error from the node */
  async #follow(client: ControlClient, stopped: AbortSignal): Promise<void> {
    void this.#checkAccess(client);
    const renewed = AbortSignal.any([stopped, AbortSignal.timeout(RENEW_MS)]);
    try {
      for await (const item of client.watch({ signal: renewed })) {
        if (item.kind === 'event') this.#readStoriesSoon(client);
        else this.#publishStatus(item.status, client);
      }
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.code !== 'ACCESS_DENIED') throw error;
      while (!renewed.aborted) {
        // Without events, nothing tells when the history has grown.
        this.#isHistoryDue = true;
        this.#publishStatus(await client.status({ signal: stopped }), client);
        await pause(POLL_MS, stopped);
      }
    }
  }

  /** Without a verdict, the previous one stands. The daemon checks every action anyway. */
  async #checkAccess(client: ControlClient): Promise<void> {
    const verdict = await isReadOnly(client);
    if (verdict !== undefined) this.#publish({ kind: 'access', value: { isReadOnly: verdict } });
  }

  #publishStatus(status: StatusReport, client: ControlClient): void {
    const view = viewCluster(status);
    this.#status = status;
    this.#statusAtMs = performance.now();
    this.#seen.observe(status, Date.now());
    if (this.#isHistoryDue) this.#readStoriesSoon(client, 0);
    const fingerprint = JSON.stringify({ ...view, ageMs: null, links: null });
    const isSame = fingerprint === this.#viewFingerprint && !this.#last.has('silent');
    this.#viewFingerprint = fingerprint;
    this.#last.delete('silent');
    this.#last.set('view', { kind: 'view', value: view });
    this.#send(
      isSame
        ? { kind: 'age', value: { ageMs: view.ageMs, links: view.links } }
        : { kind: 'view', value: view },
    );
    if (this.#last.has('timeline') && (!isSame || performance.now() > this.#timelineDueMs))
      this.#publishTimeline();
  }

  #publishTimeline(): void {
    const value = this.#history.timeline(this.#status, Date.now());
    this.#timelineDueMs = performance.now() + (value.outage ? ZOOMED_TIMELINE_MS : TIMELINE_MS);
    this.#publish({ kind: 'timeline', value });
  }

  async #readHistory(client: ControlClient): Promise<void> {
    const history = this.#history;
    const asOfMs = Date.now();
    this.#isHistoryDue = false;
    const events = await history.readDay(client, asOfMs);
    if (history !== this.#history) return;
    const stories = events && viewStories(events);
    if (stories) this.#lastHistory = { stories, asOfMs };
    else this.#isHistoryDue = true;
    this.#publish({
      kind: 'stories',
      value: stories ? { stories } : (this.#lastHistory ?? { stories: null }),
    });
    await history.readWeek(client, Date.now());
    if (history === this.#history) this.#publishTimeline();
  }

  #readStoriesSoon(client: ControlClient, debounceMs = DEBOUNCE_MS): void {
    const waitMs = Math.max(debounceMs, this.#storiesAtMs + MIN_HISTORY_INTERVAL_MS - performance.now());
    this.#storiesTimer ??= setTimeout(() => {
      this.#storiesTimer = undefined;
      this.#storiesAtMs = performance.now();
      void this.#readHistory(client);
    }, waitMs);
  }

  #publish(item: FeedItem): void {
    if (this.#running === undefined) return;
    this.#last.set(item.kind, item);
    this.#send(item);
  }

  #send(item: FeedItem): void {
    for (const listener of this.#listeners) listener(item);
  }
}

function pause(ms: number, stopped: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(done, ms);
    stopped.addEventListener('abort', done, { once: true });
    function done(): void {
      clearTimeout(timer);
      stopped.removeEventListener('abort', done);
      resolve();
    }
  });
}
