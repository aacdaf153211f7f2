import { type Holding } from '@holdfast/protocol/log';
import { instanceLimit, isAbsent, mayBeRenamedTo, type ReplicatedState, serviceKeys } from '@holdfast/cluster-state';
import { type ConfigurationFacts, type GraphAction, holdingSubject, promotedHolding } from '@holdfast/model';

/** Returns the name of the ownership record that a start, promotion or migration step needs, if it needs one. */
export function requiredHolding({ operation, resource }: GraphAction): string | undefined {
  // A fence device has no process.
  if (resource === undefined || resource.class === 'stonith') return undefined;
  return operation === 'promote' ? promotedHolding(holdingSubject(resource.id).resource) : resource.id;
}

/**
 * The start gate (S2): returns the ownership records that forbid a start or promotion, because other incarnations may
 * already run the service as often as it is allowed to run. It reads only the replicated state, and is independent of
 * the policy engine's decisions.
 *
 * @param source the source node of a live migration, which co-owns the instance with the target
 */
export function rivalsOf(
  state: Pick<ReplicatedState, 'holdings' | 'members' | 'retired' | 'configuration'>,
  facts: ConfigurationFacts,
  wanted: Holding,
  source?: string,
): Holding[] {
  const { holdings, members, retired } = state;
  const { resource, promotedRole } = holdingSubject(wanted.instance);
  const limit = instanceLimit(state, facts, wanted.instance);
  if (!Number.isFinite(limit)) return [];
  const rivals: Holding[] = [];
  for (const instance of [...holdings.instancesOf(resource)].sort()) {
    // `db` and `db:0` are the same service before and after a change of `globally-unique`, or of being cloned.
    const isOtherForm =
      !promotedRole &&
      !holdingSubject(instance).promotedRole &&
      (instance === resource) !== (wanted.instance === resource);
    for (const holder of holdings.holders.get(instance) ?? []) {
      const { node, incarnation } = holder;
      const isOther = node !== source && (node !== wanted.node || incarnation !== wanted.incarnation);
      if (instance === wanted.instance ? isOther : isOtherForm && isAbsent(members, holder))
        rivals.push({ instance, ...holder });
    }
  }
  const id = facts.definitionOf(resource)?.id ?? resource;
  for (const [former, held] of retired.held(holdings)) {
    if (!mayBeRenamedTo(former, id, serviceKeys(state.configuration.configuration, id))) continue;
    // Unpromoted instances under the old name do not block a promotion under the new name.
    const counts = ({ instance }: Holding) => !promotedRole || holdingSubject(instance).promotedRole;
    rivals.push(...(former.top.kind === 'clone' ? held.filter(counts) : held));
  }
  if (new Set(rivals.map(({ node }) => node)).size >= limit) return rivals;
  // The record of a role does not say how many instances of a unique clone an absent node has promoted.
  return facts.primitives.get(resource)?.unique ? rivals.filter((each) => isAbsent(members, each)) : [];
}
