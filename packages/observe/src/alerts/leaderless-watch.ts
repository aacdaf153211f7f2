import type { Cluster } from '@holdfast/pacemaker-tools';
import type { NodeReport, TypedEvent } from '@holdfast/protocol';
import { type AlertFacts, nodeAlert } from './alert-event.ts';

/** An election is over sooner, and so is a leader's restart. */
const PATIENCE_MS = 10_000;

/**
 * Members that come and go are told by the leader. Where a majority is gone there is none, and then people need to know
 * most of all: after a while the first of those that still hear each other tells who is missing, and later who is back.
 */
export class LeaderlessWatch {
  readonly #seen: Cluster;
  readonly #tell: (facts: AlertFacts) => void;
  readonly #patienceMs: number;
  /** Members that were told as missing, by name with the life they had. */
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

  /** Members that are back. One with a new life was told by the leader that let it in. */
  #tellBack(nodes: readonly NodeReport[]): void {
    for (const { name, state, incarnation } of nodes)
      if (state === 'online' && this.#missing.get(name) === incarnation)
        this.#tell(nodeAlert(name, 'member', Date.now()));
    this.#missing.clear();
  }
}
