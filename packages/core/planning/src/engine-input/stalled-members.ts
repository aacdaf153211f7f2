import {
  isDiskStalled,
  linkStalledSinceMs,
  type ReadOnlyNode,
  stalledAtMs,
  unwrittenSinceMs,
} from '@holdfast/cluster-state';
import {
  bundleOfPart,
  type ClusterInformation,
  type Constraint,
  ownershipSubject,
  type Primitive,
  primitivesOf,
} from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import { ban } from './with-constraints.ts';

/**
 * Tracks the nodes whose disks or links have stalled. Such a node cannot record a new grant or report a result, so it
 * would fail every start or promotion except of what it already owns. The policy engine must place those elsewhere.
 */
export class StalledMembers {
  readonly #context: ReadOnlyNode;
  #names: readonly string[] = [];
  #dueMs = NEVER;

  constructor(context: ReadOnlyNode) {
    this.#context = context;
  }

  /** Returns true if the set of nodes has changed. */
  update(): boolean {
    const context = this.#context;
    const names: string[] = [];
    this.#dueMs = NEVER;
    for (const { name, status, witness } of context.replica.state.members.values()) {
      if (status !== 'admitted' || witness) continue;
      if (isDiskStalled(context, name) || linkStalledSinceMs(context, name) !== undefined) names.push(name);
      else this.#dueMs = Math.min(this.#dueMs, stalledAtMs(context, unwrittenSinceMs(context, name)));
    }
    // No event announces that a node has caught up.
    if (names.length > 0) this.#dueMs = Math.min(this.#dueMs, context.nowMs + context.timing.detectionMs);
    const hasChanged = names.join() !== this.#names.join();
    this.#names = names;
    return hasChanged;
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  /** Returns the constraints that close those nodes to whatever they do not own. */
  bans(input: ClusterInformation): Constraint[] {
    return this.#names.flatMap((node) => this.#bansFrom(input, node));
  }

  #bansFrom({ configuration }: ClusterInformation, node: string): Constraint[] {
    const { state, facts } = this.#context.replica;
    const held = [...state.ownershipRecords.heldAt(node)].map(ownershipSubject);
    const idsOf = (subjects: typeof held) =>
      new Set(subjects.flatMap(({ resource }) => [resource, bundleOfPart(resource)]));
    const [owned, promoted] = [idsOf(held), idsOf(held.filter(({ promotedRole }) => promotedRole))];
    // The ban of a disabled resource would still drive away the resources with which it is colocated.
    const needsGrant = ({ id, class: standard }: Primitive) =>
      standard !== 'stonith' && facts.resolved.meta(id).get('target-role')?.toLowerCase() !== 'stopped';
    return configuration.resources.flatMap((top): Constraint[] => {
      const primitives = primitivesOf(top);
      const ids = [top.id, ...primitives.map(({ id }) => id)];
      const banned = ban(`holdfast-${node}-cannot-write-${top.id}`, top.id, node);
      if (!ids.some((each) => owned.has(each)))
        return top.kind === 'bundle' || primitives.some(needsGrant) ? [banned] : [];
      const isPromotable = ids.some((each) => facts.promotedRole(each) !== undefined);
      return isPromotable && !ids.some((each) => promoted.has(each)) ? [{ ...banned, role: 'Promoted' }] : [];
    });
  }
}
