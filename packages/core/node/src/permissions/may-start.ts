import {
  blocksUnprobed,
  instanceLimit,
  isAbsent,
  mayBeRenamedTo,
  type NodeRecord,
  type ReplicatedState,
  serviceKeys,
} from '@holdfast/cluster-state';
import {
  type ConfigurationFacts,
  type GraphAction,
  ownershipSubject,
  promotedOwnership,
  STARTING,
} from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { OwnershipRecord } from '@holdfast/protocol/log';

/** One incarnation of a node. */
interface Self {
  readonly name: string;
  readonly incarnation: number;
}

/** What an incarnation knows of one of its instances. */
interface KeptInstance {
  readonly id: string;
  /** Whether no record of this incarnation has shown the instance as stopped since it was started or found. */
  readonly isKept: boolean;
  /** Set if a live migration has been ordered since. */
  readonly migration: string | undefined;
}

/** Returns whether a leader has admitted this very incarnation (rule 6). */
export function isAdmitted(record: NodeRecord | undefined, incarnation: number): boolean {
  return record?.status === 'admitted' && record.incarnation === incarnation;
}

/** Returns why an incarnation may start nothing, or null (rules 5 and 6). */
export function whyNoAuthority(
  record: NodeRecord | undefined,
  incarnation: number,
  hasLease: boolean,
): string | null {
  if (!isAdmitted(record, incarnation)) return 'the leader has not admitted this incarnation of the node';
  if (!record?.probed) return 'the probes of this incarnation are not recorded yet';
  return hasLease ? null : 'the lease of this node has expired';
}

/** Returns why a node's own log does not let it start, promote or migrate an instance, or null (S2). */
export function whyNotGranted(
  state: Pick<ReplicatedState, 'owners'>,
  self: Self,
  action: GraphAction,
): string | null {
  const { operation, attributes } = action;
  assert(STARTING.has(operation), 'only an operation that starts needs a grant', { operation });
  const instance = requiredOwnership(action);
  if (instance === undefined) return null;
  const owner = operation === 'migrate_to' ? (attributes.CRM_meta_migrate_target ?? self.name) : self.name;
  const granted = (state.owners.get(instance) ?? []).some(
    ({ node, incarnation }) => node === owner && (owner !== self.name || incarnation === self.incarnation),
  );
  return granted ? null : `the replicated log does not assign the resource to ${owner}`;
}

/**
 * Returns why a node may not restart an instance in place, or null (rule 15). The others can be given the instance only
 * after a report of this node has released it, or after this node has been fenced.
 */
export function whyNoRestart(
  state: Pick<ReplicatedState, 'owners' | 'members'>,
  facts: ConfigurationFacts,
  self: Self,
  { id, isKept, migration }: KeptInstance,
): string | null {
  if (!isAdmitted(state.members.get(self.name), self.incarnation)) return 'this incarnation is not admitted';
  if (facts.promotedRole(id) !== undefined) return 'only a leader decides on the roles of its instances';
  if (facts.prefersAvailability(id)) return 'it has a recovery of its own (rule 30)';
  const owners = state.owners.get(id) ?? [];
  const isGranted = owners.some(
    ({ node, incarnation }) => node === self.name && incarnation === self.incarnation,
  );
  if (!isGranted) return 'the replicated log does not assign it to this incarnation';
  // This log had the target's record before the migration began. Its release shows that the target has no instance.
  if (migration !== undefined && owners.length > 1)
    return 'a live migration may have left it on another node';
  return isKept ? null : 'it may have been released';
}

/** Returns the name of the ownership record that a start, promotion or migration step needs, if it needs one. */
export function requiredOwnership({ operation, resource }: GraphAction): string | undefined {
  // A fence device has no process.
  if (resource === undefined || resource.class === 'stonith') return undefined;
  return operation === 'promote' ? promotedOwnership(ownershipSubject(resource.id).resource) : resource.id;
}

/**
 * The start gate (S2): returns the ownership records that forbid a start or promotion, because other incarnations may
 * already run the service as often as it is allowed to run. It reads only the replicated state, and is independent of
 * the policy engine's decisions.
 *
 * @param source the source node of a live migration, which co-owns the instance with the target
 */
export function rivalsOf(
  state: Pick<ReplicatedState, 'ownershipRecords' | 'members' | 'retired' | 'configuration' | 'unprobed'>,
  facts: ConfigurationFacts,
  wanted: OwnershipRecord,
  source?: string,
): OwnershipRecord[] {
  const { ownershipRecords, members, retired } = state;
  const { resource, promotedRole } = ownershipSubject(wanted.instance);
  const limit = instanceLimit(state, facts, wanted.instance);
  if (!Number.isFinite(limit)) return [];
  const rivals: OwnershipRecord[] = [];
  for (const instance of [...ownershipRecords.instancesOf(resource)].sort()) {
    // `db` and `db:0` are the same service before and after a change of `globally-unique`, or of being cloned.
    const isOtherForm =
      !promotedRole &&
      !ownershipSubject(instance).promotedRole &&
      (instance === resource) !== (wanted.instance === resource);
    for (const owner of ownershipRecords.owners.get(instance) ?? []) {
      const { node, incarnation } = owner;
      const isOther = node !== source && (node !== wanted.node || incarnation !== wanted.incarnation);
      if (instance === wanted.instance ? isOther : isOtherForm && isAbsent(members, owner))
        rivals.push({ instance, ...owner });
    }
  }
  const id = facts.definitionOf(resource)?.id ?? resource;
  // A lost node that has not looked may run any number of instances.
  const unknown = [...members.values()].filter(
    (each) => blocksUnprobed(each, facts) && state.unprobed.isUnprobedBy(each, id),
  );
  if (unknown.length > 0 && !facts.prefersAvailability(resource))
    return unknown.map(({ name: node, incarnation }) => ({ instance: wanted.instance, node, incarnation }));
  for (const [former, held] of retired.held(ownershipRecords)) {
    if (!mayBeRenamedTo(former, id, serviceKeys(state.configuration.configuration, id))) continue;
    // Unpromoted instances under the old name do not block a promotion under the new name.
    const counts = ({ instance }: OwnershipRecord) =>
      !promotedRole || ownershipSubject(instance).promotedRole;
    rivals.push(...(former.top.kind === 'clone' ? held.filter(counts) : held));
  }
  if (new Set(rivals.map(({ node }) => node)).size >= limit) return rivals;
  // The record of a role does not say how many instances of a unique clone an absent node has promoted.
  return facts.primitives.get(resource)?.unique ? rivals.filter((each) => isAbsent(members, each)) : [];
}
