import { type ConfigurationFacts, ownershipSubject, promotedOwnership } from '@holdfast/model';
import type { MaintenanceScope } from './maintenance-scope.ts';
import type { NodeRecord } from './node-record.ts';
import type { StateFields } from './state-fields.ts';

/** The parts of the replicated state that show what a node may run. */
export type RecordedState = Pick<StateFields, 'members' | 'ownershipRecords' | 'recovery' | 'unprobed'>;

/** Returns on how many nodes an instance or promoted role may be active, or Infinity if on all of them. */
export function instanceLimit(
  { members }: Pick<StateFields, 'members'>,
  facts: ConfigurationFacts,
  ownershipName: string,
): number {
  const limit = facts.limitOf(ownershipName);
  if (limit === 1 || !Number.isFinite(limit)) return limit;
  // A node can have several promoted instances of a unique clone.
  if (facts.primitives.get(ownershipSubject(ownershipName).resource)?.unique) return limit;
  const hosts = [...members.values()].filter(({ witness }) => !witness);
  return limit < hosts.length ? limit : Number.POSITIVE_INFINITY;
}

/** Returns true if an instance or promoted role on one node can prevent one on another node. */
export function isLimited(
  state: Pick<StateFields, 'members'>,
  facts: ConfigurationFacts,
  ownershipName: string,
): boolean {
  return Number.isFinite(instanceLimit(state, facts, ownershipName));
}

/**
 * Returns every instance and promoted role that may be active on a node, whichever of its incarnations started it.
 * These are its ownership records. If the records of a lost node may be incomplete, it may run whatever they omit.
 */
export function possiblyActiveOn(state: RecordedState, facts: ConfigurationFacts, node: string): string[] {
  return [
    ...state.ownershipRecords.heldAt(node),
    ...omittedFromRecords(state, facts, node),
    ...unprobedOn(state, facts, node),
  ];
}

/** Returns the limited instances and roles that a lost node may run because it has not looked for them. */
export function unprobedOn(state: RecordedState, facts: ConfigurationFacts, node: string): string[] {
  const member = state.members.get(node);
  if (member === undefined || !blocksUnprobed(member, facts)) return [];
  return state.unprobed
    .of(member)
    .flatMap((id) => [id, facts.promotedRole(id) ?? []].flat())
    .filter((each) => isLimited(state, facts, each) && !facts.prefersAvailability(each));
}

/** Returns whether what a node has not probed must not start elsewhere. */
export function blocksUnprobed({ status, witness }: NodeRecord, facts: ConfigurationFacts): boolean {
  return status === 'lost' && !witness && !facts.value('unsafe-recovery');
}

/** Returns what a node may run without an ownership record, because it was started in a way that leaves none. */
export function omittedFromRecords(
  { members, recovery }: RecordedState,
  facts: ConfigurationFacts,
  node: string,
): string[] {
  const found: string[] = [];
  const member = members.get(node);
  if (member?.status !== 'lost' || member.witness) return found;
  // A lost node may have taken these over without any record (rule 30).
  for (const [id, { prefersAvailability }] of facts.primitives) if (prefersAvailability) found.push(id);
  // A forced recovery may have discarded grants (rule 10). A node that has joined since then is not affected.
  const isBarred = recovery?.barred.includes(node) === true && (member.sinceMs ?? 0) <= recovery.atMs;
  if (!isBarred) return found;
  for (const [id, { primitive, promotedMax }] of facts.primitives) {
    if (primitive.class === 'stonith') continue;
    found.push(id);
    if (promotedMax > 0) found.push(promotedOwnership(id));
  }
  return found;
}

/** Returns the nodes that may run resources, other than unmanaged ones that a node has left running. */
export function unconfirmedNodes(
  { state, facts }: { readonly state: StateFields; readonly facts: ConfigurationFacts },
  maintenance: MaintenanceScope,
): NodeRecord[] {
  return [...state.members.values()].filter(({ name, status }) =>
    possiblyActiveOn(state, facts, name).some(
      (instance) => status !== 'left' || !maintenance.coversInstance(instance, name),
    ),
  );
}
