import { backlogOf, type ReadOnlyNode, stalledAtMs, stallOf } from '@holdfast/cluster-state';
import {
  bundleOfPart,
  type Configuration,
  ownershipSubject,
  type Primitive,
  primitivesOf,
} from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { NodeRestriction } from './node-restrictions.ts';

/**
 * Tracks the nodes whose disks or links have stalled. A node with a stalled disk cannot record a grant, so the policy
 * engine must place elsewhere whatever it does not own. A node with a stalled link cannot be commanded at all, so the
 * engine sees it as absent, with what it owns still running.
 */
export class StalledNodes {
  readonly #context: ReadOnlyNode;
  #names: readonly string[] = [];
  #cutOff: readonly string[] = [];
  #dueMs = NEVER;

  constructor(context: ReadOnlyNode) {
    this.#context = context;
  }

  /** The nodes that no transition waits for. */
  get cutOff(): readonly string[] {
    return this.#cutOff;
  }

  /** Returns true if the sets of nodes have changed. */
  update(): boolean {
    const context = this.#context;
    const names: string[] = [];
    const cutOff: string[] = [];
    this.#dueMs = NEVER;
    for (const { name, status, witness, leaving } of context.replica.state.members.values()) {
      if (status !== 'admitted' || witness) continue;
      const stall = stallOf(context, name);
      // A node that leaves would take resources that are shown as unmanaged for those in maintenance.
      if (stall) (stall.cause === 'disk' || leaving ? names : cutOff).push(name);
      else this.#dueMs = Math.min(this.#dueMs, stalledAtMs(context, backlogOf(context, name)?.sinceMs));
    }
    // No event announces that a node has caught up.
    if (names.length + cutOff.length > 0)
      this.#dueMs = Math.min(this.#dueMs, context.nowMs + context.timing.detectionMs);
    const hasChanged = names.join() !== this.#names.join() || cutOff.join() !== this.#cutOff.join();
    this.#names = names;
    this.#cutOff = cutOff;
    return hasChanged;
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  /** Returns the bans that close those nodes to whatever they do not own. */
  bans(configuration: Configuration): NodeRestriction[] {
    return this.#names.flatMap((node) => this.#bansFrom(configuration, node));
  }

  #bansFrom(configuration: Configuration, node: string): NodeRestriction[] {
    const { state, facts } = this.#context.replica;
    const held = [...state.ownershipRecords.heldAt(node)].map(ownershipSubject);
    const idsOf = (subjects: typeof held) =>
      new Set(subjects.flatMap(({ resource }) => [resource, bundleOfPart(resource)]));
    const [owned, promoted] = [idsOf(held), idsOf(held.filter(({ promotedRole }) => promotedRole))];
    // The ban of a disabled resource would still drive away the resources with which it is colocated.
    const needsGrant = ({ id, class: standard }: Primitive) =>
      standard !== 'stonith' && facts.resolved.meta(id).get('target-role')?.toLowerCase() !== 'stopped';
    return configuration.resources.flatMap((top): NodeRestriction[] => {
      const primitives = primitivesOf(top);
      const ids = [top.id, ...primitives.map(({ id }) => id)];
      const banned = { node, kind: 'ban', resource: top.id, reason: 'stalled' } as const;
      if (!ids.some((each) => owned.has(each)))
        return top.kind === 'bundle' || primitives.some(needsGrant) ? [banned] : [];
      const isPromotable = ids.some((each) => facts.promotedRole(each) !== undefined);
      return isPromotable && !ids.some((each) => promoted.has(each)) ? [{ ...banned, role: 'Promoted' }] : [];
    });
  }
}
