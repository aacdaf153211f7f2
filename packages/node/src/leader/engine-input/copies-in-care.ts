import type { NodeContext } from '../../node-context.ts';

/**
 * Tracks which exclusive instances had an owner while another node was already admitted. According to the log, that
 * other node has no such instance. If one was started there outside the cluster, it was already running alongside the
 * managed one, so recovering the managed one before the node has reported its probes makes nothing worse.
 */
export class CopiesInCare {
  readonly #context: NodeContext;
  /** Per instance, the last scan in which an admitted node owned it. */
  readonly #lastSeen = new Map<string, number>();
  /** Per node incarnation, the first scan in which it was admitted. */
  readonly #firstSeen = new Map<string, number>();
  #looks = 0;

  /** Must be constructed before any node is declared lost, so that a node that died with the last leader counts. */
  constructor(context: NodeContext) {
    this.#context = context;
    this.look();
  }

  /** Records the admitted nodes and owned instances that the log shows now. */
  look(): void {
    const { members, holders } = this.#context.replica.state;
    const look = ++this.#looks;
    const lives = new Set<string>();
    for (const { name, status, incarnation } of members.values())
      if (status === 'admitted') lives.add(lifeOf(name, incarnation));
    for (const life of this.#firstSeen.keys()) if (!lives.has(life)) this.#firstSeen.delete(life);
    for (const life of lives) if (!this.#firstSeen.has(life)) this.#firstSeen.set(life, look);
    for (const [instance, all] of holders)
      if (all.some(({ node, incarnation, arriving }) => !arriving && lives.has(lifeOf(node, incarnation))))
        this.#lastSeen.set(instance, look);
    const oldest = Math.min(...this.#firstSeen.values());
    for (const [instance, seen] of this.#lastSeen) if (seen < oldest) this.#lastSeen.delete(instance);
  }

  /** Returns true if the node does not own the instance, but another did during this node's current incarnation. */
  wasBeside(member: string, instance: string): boolean {
    const { members, holders } = this.#context.replica.state;
    if (holders.get(instance)?.some(({ node }) => node === member)) return false;
    const since = this.#firstSeen.get(lifeOf(member, members.get(member)?.incarnation ?? 0));
    const seen = this.#lastSeen.get(instance);
    return since !== undefined && seen !== undefined && seen >= since;
  }
}

function lifeOf(name: string, incarnation: number): string {
  return `${name}#${incarnation}`;
}
