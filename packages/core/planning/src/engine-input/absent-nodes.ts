import { isLimited, omittedFromRecords, unprobedOn } from '@holdfast/cluster-state';
import {
  type Configuration,
  type ConfigurationFacts,
  fencesOnFailure,
  type HoldReason,
  operationsThatFence,
  ownershipSubject,
} from '@holdfast/model';
import type { ClusterViewOptions, ViewedState } from './cluster-view.ts';
import { blockedByFormerNames } from './former-names.ts';
import type { NodeRestriction } from './node-restrictions.ts';

/** Returns what may not start because of an absent node, apart from the instances that the node owns. */
export function absenceHolds(configuration: Configuration, sources: ClusterViewOptions): NodeRestriction[] {
  const { state, facts, fencing } = sources;
  const renamed = [...blockedByFormerNames(state, facts, ['left', 'lost'])];
  const lost = [...state.members.values()].filter(({ status, witness }) => status === 'lost' && !witness);
  const limited = (names: readonly string[]) =>
    names.filter((each) => isLimited(state, facts, each) && !facts.prefersAvailability(each));
  return [
    ...renamed.flatMap(([resource, { node }]) => holds(node, 'former-name', [resource])),
    ...lost.flatMap(({ name }) => holds(name, 'unprobed', unprobedOn(state, facts, name))),
    ...lost.flatMap(({ name }) => {
      if (!fencing) return [];
      // Rule 26: a cluster filesystem cannot be mounted anywhere until the locks of the lost node are released.
      const locked = state.dlm.lockspacesOf(name).length > 0 ? [...state.ownershipRecords.heldAt(name)] : [];
      return [
        ...holds(name, 'unrecorded', limited(omittedFromRecords(state, facts, name))),
        ...holds(name, 'locks', locked),
        ...holds(name, 'on-fail-fence', fencedAfterFailure(configuration, facts)),
      ];
    }),
  ];
}

function holds(node: string, reason: HoldReason, ownershipNames: readonly string[]): NodeRestriction[] {
  return ownershipNames.map(ownershipSubject).map(({ resource, promotedRole }) => ({
    node,
    kind: 'hold',
    resource,
    reason,
    ...(promotedRole && { role: 'Promoted' }),
  }));
}

/** Returns the resources with `on-fail=fence`. A monitor that finds one stopped releases it, yet demands the fencing. */
function fencedAfterFailure({ operationDefaults }: Configuration, facts: ConfigurationFacts): string[] {
  const { context } = facts.resolved;
  const isDefault = fencesOnFailure(operationDefaults, context);
  return [...facts.primitives].flatMap(([id, { primitive }]) => {
    const fences = isDefault || operationsThatFence(primitive, context).some(({ name }) => name !== 'stop');
    return fences && primitive.class !== 'stonith' ? id : [];
  });
}

/**
 * Returns the instances that absent nodes keep from starting elsewhere: the exclusive ones on `lost` nodes that are not
 * fenced yet, or all that nodes have `left` running in maintenance.
 */
export function heldBy(
  state: Pick<ViewedState, 'ownershipRecords' | 'members'>,
  facts: ConfigurationFacts,
  absence: 'lost' | 'left',
): Set<string> {
  const held = new Set<string>();
  for (const { name, status } of state.members.values()) {
    for (const instance of status === absence ? state.ownershipRecords.heldAt(name) : []) {
      if (absence === 'lost' && (!facts.isExclusive(instance) || facts.prefersAvailability(instance)))
        continue;
      held.add(instance);
      // The status reports on a clone as a whole.
      held.add(ownershipSubject(instance).resource);
    }
  }
  return held;
}
