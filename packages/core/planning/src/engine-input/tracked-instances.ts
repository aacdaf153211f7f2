import type { ReadOnlyNode } from '@holdfast/cluster-state';

/**
 * Tracks which exclusive instances had an owner while another node was already admitted. According to the log, that
 * other node does not run the instance. If a second one was started there outside the cluster, it was already running
 * alongside the managed one. Recovering the managed one before that node has reported its probes therefore makes
 * nothing worse.
 */
export class TrackedInstances {
  readonly #context: ReadOnlyNode;
  /** Per instance, the last scan in which an admitted node owned it. */
  readonly #lastSeen = new Map<string, number>();
  /** Per node incarnation, the first scan in which it was admitted. */
  readonly #firstSeen = new Map<string, number>();
  #scans = 0;

  /** Must be constructed before any node is declared lost, so that a node that died with the last leader counts. */
  constructor(context: ReadOnlyNode) {
    this.#context = context;
    this.scan();
  }

  /** Records the admitted nodes and owned instances that the log shows now. */
  scan(): void {
    const { members, owners } = this.#context.replica.state;
    const scan = ++this.#scans;
    const admitted = new Set<string>();
    for (const { name, status, incarnation } of members.values())
      if (status === 'admitted') admitted.add(incarnationKey(name, incarnation));
    for (const key of this.#firstSeen.keys()) if (!admitted.has(key)) this.#firstSeen.delete(key);
    for (const key of admitted) if (!this.#firstSeen.has(key)) this.#firstSeen.set(key, scan);
    for (const [instance, all] of owners)
      if (
        all.some(
          ({ node, incarnation, arriving }) => !arriving && admitted.has(incarnationKey(node, incarnation)),
        )
      )
        this.#lastSeen.set(instance, scan);
    const oldest = Math.min(...this.#firstSeen.values());
    for (const [instance, seen] of this.#lastSeen) if (seen < oldest) this.#lastSeen.delete(instance);
  }

  /** Returns true if the instance has an owner, or this leader has seen one. */
  wasOwned(instance: string): boolean {
    return this.#lastSeen.has(instance) || this.#context.replica.state.owners.has(instance);
  }

  /** Returns true if another node owned the instance during this node's incarnation, and this node does not. */
  wasOwnedElsewhere(member: string, instance: string): boolean {
    const { members, owners } = this.#context.replica.state;
    if (owners.get(instance)?.some(({ node }) => node === member)) return false;
    const since = this.#firstSeen.get(incarnationKey(member, members.get(member)?.incarnation ?? 0));
    const seen = this.#lastSeen.get(instance);
    return since !== undefined && seen !== undefined && seen >= since;
  }
}

function incarnationKey(name: string, incarnation: number): string {
  return `${name}#${incarnation}`;
}
