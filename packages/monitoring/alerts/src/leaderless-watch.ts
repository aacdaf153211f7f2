import { reportsWithoutLeader } from '@holdfast/health';
import type { DaemonView, NodeReport, TypedEvent } from '@holdfast/protocol';
import { type AlertFacts, nodeAlert } from './alert-event.ts';

/** Delay before the check for missing nodes. Longer than an election or a restart of the leader. */
const DELAY_MS = 10_000;

/**
 * Raises node alerts while the cluster has no leader. The leader normally raises them, but without quorum there is
 * none, which is when operators need them most. After a delay, the reachable voter with the lowest name reports the
 * missing nodes, and later their return.
 */
export class LeaderlessWatch {
  readonly #cluster: DaemonView;
  readonly #raise: (facts: AlertFacts) => void;
  readonly #delayMs: number;
  /** The incarnation of each node that was reported as lost. */
  readonly #missing = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: {
    readonly seen: DaemonView;
    readonly raise: (facts: AlertFacts) => void;
    /** @default 10,000 */
    readonly delayMs?: number;
  }) {
    this.#cluster = options.seen;
    this.#raise = options.raise;
    this.#delayMs = options.delayMs ?? DELAY_MS;
  }

  onEvent(event: TypedEvent): void {
    if (event.event !== 'leader-changed') return;
    clearTimeout(this.#timer);
    if (event.fields.leader !== null && this.#missing.size === 0) return;
    this.#timer = setTimeout(() => void this.#check(), this.#delayMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  async #check(): Promise<void> {
    const response = await this.#cluster.request({ kind: 'status' });
    if (!response.ok) return;
    const { leader, nodes } = response.value as { leader: string | null; nodes: readonly NodeReport[] };
    if (leader === null) this.#reportMissing(nodes);
    else this.#reportReturned(nodes);
  }

  #reportMissing(nodes: readonly NodeReport[]): void {
    if (!reportsWithoutLeader(this.#cluster.self, nodes)) return;
    for (const { name, state, incarnation, voter, links } of nodes) {
      // A non-voter does not monitor the other non-voters, so it cannot tell whether they are lost.
      const isMonitored = voter || links.length > 0;
      if (state !== 'unknown' || !isMonitored || this.#missing.has(name)) continue;
      this.#missing.set(name, incarnation);
      this.#raise(nodeAlert(name, 'lost', Date.now()));
    }
  }

  /** Reports the nodes that are back. The leader has already reported those with a new incarnation. */
  #reportReturned(nodes: readonly NodeReport[]): void {
    for (const { name, state, incarnation } of nodes)
      if (state === 'online' && this.#missing.get(name) === incarnation)
        this.#raise(nodeAlert(name, 'member', Date.now()));
    this.#missing.clear();
  }
}
