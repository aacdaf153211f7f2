import { type HistoryPeers, requestHistory } from './history-peers.ts';

/** Number of other nodes to which each local event is replicated. */
const REPLICA_COUNT = 3;
const BATCH_DELAY_MS = 500;
/** Maximum backlog for an unreachable node. The oldest lines are dropped first. */
const MAX_WAITING_CHARS = 512 * 1024;

interface Backlog {
  lines: string[];
  chars: number;
  isSending: boolean;
}

/** Replicates the events known only to this node to a few voters, so that they survive its loss. */
export class HistoryReplicator {
  readonly #self: string;
  readonly #peers: HistoryPeers;
  readonly #backlogs = new Map<string, Backlog>();
  #timer: NodeJS.Timeout | undefined;

  constructor(self: string, peers: HistoryPeers) {
    this.#self = self;
    this.#peers = peers;
  }

  add(line: string): void {
    for (const peer of replicaNodesOf(this.#self, this.#peers.voters())) {
      const backlog = this.#backlogs.get(peer) ?? { lines: [], chars: 0, isSending: false };
      this.#backlogs.set(peer, backlog);
      backlog.lines.push(line);
      backlog.chars += line.length;
      while (backlog.chars > MAX_WAITING_CHARS) backlog.chars -= backlog.lines.shift()?.length ?? 0;
    }
    this.#timer ??= setTimeout(() => this.#send(), BATCH_DELAY_MS);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#backlogs.clear();
  }

  #send(): void {
    this.#timer = undefined;
    for (const [peer, backlog] of this.#backlogs) if (!backlog.isSending) void this.#sendTo(peer, backlog);
  }

  /** Sends a node its backlog. A failed send is retried with the next event, so a dead node is not polled. */
  async #sendTo(peer: string, backlog: Backlog): Promise<void> {
    const { lines, chars } = backlog;
    if (lines.length === 0) return;
    backlog.lines = [];
    backlog.chars = 0;
    backlog.isSending = true;
    try {
      await requestHistory(this.#peers, peer, { kind: 'keep', lines: lines.join('') });
    } catch {
      backlog.lines.unshift(...lines);
      backlog.chars += chars;
    }
    backlog.isSending = false;
  }
}

/** Returns the voters that follow this node in name order, which spreads the replicas evenly. */
export function replicaNodesOf(self: string, voters: readonly string[]): readonly string[] {
  const others = voters.filter((name) => name !== self).sort();
  const next = others.findIndex((name) => name > self);
  const from = next < 0 ? 0 : next;
  return [...others.slice(from), ...others.slice(0, from)].slice(0, REPLICA_COUNT);
}
