import type { Cluster } from '@holdfast/pacemaker-tools';
import type { NodeReport, TypedEvent } from '@holdfast/protocol';
import { type AlertFacts, nodeAlert } from './alert-event.ts';

/** Delay before the check for missing nodes. Longer than an election or a restart of the leader. */
const PATIENCE_MS = 10_000;

/**
 * Raises node alerts while the cluster has no leader. The leader normally raises them, but without quorum there is
 * none, which is when operators need them most. After a delay, the reachable node with the lowest name reports the
 * missing nodes, and later their return.
 */
export class LeaderlessWatch {
  readonly #seen: Cluster;
  readonly #tell: (facts: AlertFacts) => void;
  readonly #patienceMs: number;
  /** The nodes reported as lost, with the incarnation that each had. */
  readonly #missing = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: {
    readonly seen: Cluster;
    readonly tell: (facts: AlertFacts) => void;
    /** @default 10,000 */
    readonly patienceMs?: number;
  }) {
    this.#seen = options.seen;
    this.#tell = options.tell;
    this.#patienceMs = options.patienceMs ?? PATIENCE_MS;
  }

  take(event: TypedEvent): void {
    if (event.event !== 'leader-changed') return;
    clearTimeout(this.#timer);
    if (event.fields.leader !== null && this.#missing.size === 0) return;
    this.#timer = setTimeout(() => void this.#look(), this.#patienceMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  async #look(): Promise<void> {
    const answer = await this.#seen.request({ kind: 'status' });
    if (!answer.ok) return;
    const { leader, nodes } = answer.value as { leader: string | null; nodes: readonly NodeReport[] };
    if (leader === null) this.#tellMissing(nodes);
    else this.#tellBack(nodes);
  }

  #tellMissing(nodes: readonly NodeReport[]): void {
    const present = nodes.filter(({ state }) => state === 'online' || state === 'pending');
    const [first] = present.map(({ name }) => name).sort();
    if (first !== this.#seen.self) return;
    for (const { name, state, incarnation } of nodes) {
      if (state !== 'unknown' || this.#missing.has(name)) continue;
      this.#missing.set(name, incarnation);
      this.#tell(nodeAlert(name, 'lost', Date.now()));
    }
  }

  /** Reports the nodes that are back. The leader has already reported those with a new incarnation. */
  #tellBack(nodes: readonly NodeReport[]): void {
    for (const { name, state, incarnation } of nodes)
      if (state === 'online' && this.#missing.get(name) === incarnation)
        this.#tell(nodeAlert(name, 'member', Date.now()));
    this.#missing.clear();
  }
}
