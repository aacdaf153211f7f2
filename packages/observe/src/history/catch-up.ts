import { setImmediate } from 'node:timers/promises';
import { type Journal, type JournalLine, readLongText } from '@holdfast/store';
import type { EventSource } from '../event-source.ts';
import { MAX_CHARS, readEvents } from './event-reading.ts';
import { askForHistory, type HistoryPeers } from './history-peers.ts';

/** After this member has found its leader there is more important work. Milliseconds. */
const PAUSE_MS = 10_000;
/** Clocks of members differ, and what was told last may have been lost on the way. Milliseconds. */
const MARGIN_MS = 60_000;
/** Answers that are taken of one member. */
const MOST_ANSWERS = 50;
/** Lines that are written down in one go: some milliseconds of work. */
const AT_ONCE = 500;
/** Then the next change of the leader is waited for; until then readers ask all members. */
const MOST_FAILURES = 5;

export interface CatchUpOptions {
  readonly self: string;
  readonly source: EventSource;
  readonly journals: readonly Journal[];
  readonly peers: HistoryPeers;
  /** Takes lines that this member has missed. */
  readonly take: (lines: readonly JournalLine[]) => void;
  /** @default 10,000 */
  readonly pauseMs?: number;
}

/**
 * Has this member learn what was told while it was away, so that the history outlives those who were there: a machine
 * that takes the place of another one begins with nothing.
 */
export class CatchUp {
  readonly #options: CatchUpOptions;
  /** The newest event that was here when this daemon began; undefined once it has learnt what came after. */
  #newestMs: Promise<number> | undefined;
  /** Since then it may not have heard everything. */
  #awaySinceMs: number | undefined;
  #leader: string | null = null;
  #timer: NodeJS.Timeout | undefined;
  #failures = 0;

  constructor(options: CatchUpOptions) {
    this.#options = options;
    // Before anything is written down: what the log tells of old days is no sign that the rest of them is known.
    this.#newestMs = newestIn(options.journals);
    options.source.subscribe((event) => {
      if (event.event !== 'leader-changed') return;
      this.#leader = event.fields.leader;
      this.#awaySinceMs ??= event.atMs;
      this.#failures = 0;
      if (this.#leader !== null) this.#askLater();
    });
  }

  stop(): void {
    clearTimeout(this.#timer);
    // A question that is under way will fail, and is not asked again.
    this.#failures = MOST_FAILURES;
  }

  #askLater(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#ask().then(
        () => {
          this.#newestMs = undefined;
          this.#awaySinceMs = undefined;
        },
        () => {
          this.#failures++;
          if (this.#failures < MOST_FAILURES) this.#askLater();
        },
      );
    }, this.#options.pauseMs ?? PAUSE_MS);
  }

  /** Rejects when nobody answers. */
  async #ask(): Promise<void> {
    const { self, journals, peers, take } = this.#options;
    const others = peers.voters().filter((name) => name !== self);
    const member = others.find((name) => name === this.#leader) ?? others[0];
    if (member === undefined) return;
    const knownMs = (await this.#newestMs) ?? this.#awaySinceMs ?? Date.now();
    const sinceMs = Math.max(0, knownMs - MARGIN_MS);
    let untilMs = Date.now();
    const own = await readEvents(journals, { sinceMs, untilMs });
    const known = new Set(own.lines.map(({ id }) => id));
    for (let answers = 0; answers < MOST_ANSWERS; answers++) {
      const text = await askForHistory(peers, member, { kind: 'events', sinceMs, untilMs });
      const lines = await readLongText(text);
      const missed = lines.filter(({ id }) => !known.has(id));
      for (let from = 0; from < missed.length; from += AT_ONCE) {
        take(missed.slice(from, from + AT_ONCE));
        await setImmediate();
      }
      if (text.length < MAX_CHARS / 2 || lines[0] === undefined) return;
      untilMs = lines[0].atMs - 1;
    }
  }
}

/** Time of the newest line; 0: there is none. */
async function newestIn(journals: readonly Journal[]): Promise<number> {
  let newestMs = 0;
  for (const journal of journals)
    for await (const lines of journal.read()) {
      for (const { atMs } of lines) newestMs = Math.max(newestMs, atMs);
      if (lines.length > 0) break;
    }
  return newestMs;
}
