import type { NodeContext } from '../../node-context.ts';

/**
 * Exclusive instances that were in care somewhere while another member was there already. By the log that member has no
 * copy. If somebody outside the cluster started one there, it ran beside the one in care: nothing new goes wrong when
 * that one is recovered before the member has told what it has.
 */
export class CopiesInCare {
  readonly #context: NodeContext;
  /** Instance -> the last look that found it with a member that was there. */
  readonly #lastSeen = new Map<string, number>();
  /** Life of a member -> the first look that found it there. */
  readonly #firstSeen = new Map<string, number>();
  #looks = 0;

  /** Made before anybody is judged lost: a member that ended together with the last leader still counts. */
  constructor(context: NodeContext) {
    this.#context = context;
    this.look();
  }

  /** Takes in what the log says now. */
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

  /** True if the instance was in care elsewhere during the present life of this member, which has none by the log. */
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
