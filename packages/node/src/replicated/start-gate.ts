import { type ConfigurationFacts, holdingSubject } from '@holdfast/model';
import type { Holding } from './command.ts';
import type { ReplicatedState } from './replicated-state.ts';
import { mayBeRenamedTo } from './retirement.ts';

/**
 * The start gate (S2): returns the ownership records that forbid a start or promotion, because another incarnation may
 * be running the same service. It reads only the replicated state, and is independent of the policy engine.
 *
 * @param source the source node of a live migration, which co-owns the instance with the target
 */
export function rivalsOf(
  state: Pick<ReplicatedState, 'holdings' | 'members' | 'retired'>,
  facts: ConfigurationFacts,
  wanted: Holding,
  source?: string,
): Holding[] {
  const { holdings, members, retired } = state;
  const { resource, promotedRole } = holdingSubject(wanted.instance);
  const rivals: Holding[] = [];
  for (const instance of [...holdings.instancesOf(resource)].sort()) {
    // `db` and `db:0` are the same service before and after a change of `globally-unique`, or of being cloned.
    const isOtherForm =
      !promotedRole &&
      !holdingSubject(instance).promotedRole &&
      (instance === resource) !== (wanted.instance === resource);
    for (const holder of holdings.holders.get(instance) ?? []) {
      const { node, incarnation } = holder;
      const member = members.get(node);
      const isOther = node !== source && (node !== wanted.node || incarnation !== wanted.incarnation);
      const isAbsent = member?.status !== 'admitted' || member.incarnation !== incarnation;
      if (instance === wanted.instance ? isOther : isOtherForm && isAbsent)
        rivals.push({ instance, ...holder });
    }
  }
  const definition = facts.definitionOf(resource);
  if (definition === undefined) return rivals;
  for (const [former, held] of retired.held(holdings)) {
    if (!mayBeRenamedTo(former, definition)) continue;
    // Unpromoted instances under the old name do not block a promotion under the new name.
    const counts = ({ instance }: Holding) => !promotedRole || holdingSubject(instance).promotedRole;
    rivals.push(...(former.top.kind === 'clone' ? held.filter(counts) : held));
  }
  return rivals;
}
