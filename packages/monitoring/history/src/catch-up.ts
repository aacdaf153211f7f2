import { setImmediate } from 'node:timers/promises';
import { type Journal, type JournalLine, readLinesInChunks } from '@holdfast/store';
import type { EventSource } from './event-source.ts';
import { type HistoryPeers, requestHistory } from './history-peers.ts';
import { MAX_CHARS, readEvents } from './read-events.ts';

/** Delay between finding a leader and catching up, because the node has more urgent work at that moment. */
const PAUSE_MS = 10_000;
/** Overlap with the local history, to allow for clock skew and for the last events having been lost. */
const MARGIN_MS = 60_000;
/** Maximum number of responses fetched in one catch-up. */
const MAX_RESPONSES = 50;
/** Lines stored per turn of the event loop, which takes a few milliseconds. */
const BATCH_SIZE = 500;
/** After this many failures, wait for the next leader change. History queries still merge all nodes' events. */
const MAX_FAILURES = 5;

export interface CatchUpOptions {
  readonly self: string;
  readonly source: EventSource;
  readonly journals: readonly Journal[];
  readonly peers: HistoryPeers;
  readonly store: (lines: readonly JournalLine[]) => void;
  /** @default 10,000 */
  readonly pauseMs?: number;
}

/** Fetches the events that this node missed, so that the history outlives the nodes that recorded it. */
export class CatchUp {
  readonly #options: CatchUpOptions;
  /** Time of the newest local event when the daemon started. Undefined after the first catch-up. */
  #newestMs: Promise<number> | undefined;
  /** Time from which this node may have missed events. */
  #awaySinceMs: number | undefined;
  #leader: string | null = null;
  #timer: NodeJS.Timeout | undefined;
  #failures = 0;

  constructor(options: CatchUpOptions) {
    this.#options = options;
    // Read this before the Raft log is replayed, because replayed events would make a gap in the history look filled.
    this.#newestMs = newestIn(options.journals);
    options.source.subscribe((event) => {
      if (event.event !== 'leader-changed') return;
      this.#leader = event.fields.leader;
      this.#awaySinceMs ??= event.atMs;
      this.#failures = 0;
      if (this.#leader !== null) this.#scheduleFetch();
    });
  }

  stop(): void {
    clearTimeout(this.#timer);
    // This prevents a retry when the request in flight fails.
    this.#failures = MAX_FAILURES;
  }

  #scheduleFetch(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#fetch().then(
        () => {
          this.#newestMs = undefined;
          this.#awaySinceMs = undefined;
        },
        () => {
          this.#failures++;
          if (this.#failures < MAX_FAILURES) this.#scheduleFetch();
        },
      );
    }, this.#options.pauseMs ?? PAUSE_MS);
  }

  /** Fetches the missing events from the leader or another voter. Rejects if that node does not respond. */
  async #fetch(): Promise<void> {
    const { self, journals, peers, store } = this.#options;
    const others = peers.voters().filter((name) => name !== self);
    const member = others.find((name) => name === this.#leader) ?? others[0];
    if (member === undefined) return;
    const knownMs = (await this.#newestMs) ?? this.#awaySinceMs ?? Date.now();
    const sinceMs = Math.max(0, knownMs - MARGIN_MS);
    let untilMs = Date.now();
    const own = await readEvents(journals, { sinceMs, untilMs });
    const known = new Set(own.lines.map(({ id }) => id));
    for (let responses = 0; responses < MAX_RESPONSES; responses++) {
      const text = await requestHistory(peers, member, { kind: 'events', sinceMs, untilMs });
      const lines = await readLinesInChunks(text);
      const missed = lines.filter(({ id }) => !known.has(id));
      for (let from = 0; from < missed.length; from += BATCH_SIZE) {
        store(missed.slice(from, from + BATCH_SIZE));
        await setImmediate();
      }
      if (text.length < MAX_CHARS / 2 || lines[0] === undefined) return;
      untilMs = lines[0].atMs - 1;
    }
  }
}

/** Returns the time of the newest line, or 0 if the journals are empty. */
async function newestIn(journals: readonly Journal[]): Promise<number> {
  let newestMs = 0;
  for (const journal of journals)
    for await (const lines of journal.read()) {
      for (const { atMs } of lines) newestMs = Math.max(newestMs, atMs);
      if (lines.length > 0) break;
    }
  return newestMs;
}
