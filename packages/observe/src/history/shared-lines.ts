import { askForHistory, type HistoryPeers, KeepsNoHistory } from './history-peers.ts';

/** As many others keep what only one member can tell. */
const KEEPERS = 3;
/** Lines that come together are sent together. Milliseconds. */
const GATHER_MS = 500;
/** Kept for one that does not answer; what was said first is left out. */
const MAX_WAITING_CHARS = 512 * 1024;

interface Backlog {
  lines: string[];
  chars: number;
  isSending: boolean;
}

/** Gives what only this member can tell to some others, so that it is known when this one is gone. */
export class SharedLines {
  readonly #self: string;
  readonly #peers: HistoryPeers;
  readonly #backlogs = new Map<string, Backlog>();
  #timer: NodeJS.Timeout | undefined;

  constructor(self: string, peers: HistoryPeers) {
    this.#self = self;
    this.#peers = peers;
  }

  add(line: string): void {
    for (const keeper of keepersOf(this.#self, this.#peers.voters())) {
      const backlog = this.#backlogs.get(keeper) ?? { lines: [], chars: 0, isSending: false };
      this.#backlogs.set(keeper, backlog);
      backlog.lines.push(line);
      backlog.chars += line.length;
      while (backlog.chars > MAX_WAITING_CHARS) backlog.chars -= backlog.lines.shift()?.length ?? 0;
    }
    this.#timer ??= setTimeout(() => this.#send(), GATHER_MS);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#backlogs.clear();
  }

  #send(): void {
    this.#timer = undefined;
    for (const [keeper, backlog] of this.#backlogs)
      if (!backlog.isSending) void this.#sendTo(keeper, backlog);
  }

  /** Lines that a member does not take wait for the next event: no timer asks one that is gone. */
  async #sendTo(keeper: string, backlog: Backlog): Promise<void> {
    const { lines, chars } = backlog;
    if (lines.length === 0) return;
    backlog.lines = [];
    backlog.chars = 0;
    backlog.isSending = true;
    try {
      await askForHistory(this.#peers, keeper, { kind: 'keep', lines: lines.join('') });
    } catch (error) {
      // An older member takes nothing: kept for it, all of this would be sent again with each event.
      if (!(error instanceof KeepsNoHistory)) {
        backlog.lines.unshift(...lines);
        backlog.chars += chars;
      }
    }
    backlog.isSending = false;
  }
}

/** The voters that follow in the order of names: each member has others, so that nobody keeps all. */
export function keepersOf(self: string, voters: readonly string[]): readonly string[] {
  const others = voters.filter((name) => name !== self).sort();
  const next = others.findIndex((name) => name > self);
  const from = next < 0 ? 0 : next;
  return [...others.slice(from), ...others.slice(0, from)].slice(0, KEEPERS);
}
