import { isLimited, omittedFromRecords, unprobedOn } from '@holdfast/cluster-state';
import {
  bundleOfPart,
  type Configuration,
  type ConfigurationFacts,
  fencesOnFailure,
  type HoldReason,
  type OwnedInstance,
  operationsThatFence,
  ownershipSubject,
} from '@holdfast/model';
import type { ClusterViewOptions, ViewedState } from './cluster-view.ts';
import { blockedByFormerNames } from './former-names.ts';
import type { NodeRestriction } from './node-restrictions.ts';

/** Returns the instances that the log assigns to a node. Every leader derives the same from its ownership records. */
export function ownedInstances(state: ViewedState, facts: ConfigurationFacts, node: string): OwnedInstance[] {
  const held = [...state.ownershipRecords.heldAt(node)].sort();
  const instances = held.filter((each) => !ownershipSubject(each).promotedRole);
  const promoted = new Set<string>();
  for (const { resource } of held.map(ownershipSubject).filter(({ promotedRole }) => promotedRole)) {
    // The log does not say which instance of a unique clone is promoted, so take any. Version 0.9.0 recorded only the
    // role.
    const instance = instances.find((each) => ownershipSubject(each).resource === resource);
    if (instance === undefined) instances.push(resource);
    promoted.add(instance ?? resource);
  }
  return instances.map((id) => ({
    id,
    ...agentOf(state, facts, id),
    ...(promoted.has(id) && { isPromoted: true }),
    ...(state.holders.get(id)?.some((each) => each.node === node && each.from) && { isArriving: true }),
  }));
}

function agentOf(
  state: ViewedState,
  facts: ConfigurationFacts,
  id: string,
): Pick<OwnedInstance, 'class' | 'provider' | 'type'> {
  const { resource } = ownershipSubject(id);
  const retired = state.retired.get(resource);
  const definition = facts.definitionOf(resource) ?? retired?.definition;
  if (definition?.kind === 'bundle') {
    const type = id.startsWith(`${bundleOfPart(id)}-ip-`) ? 'IPaddr2' : definition.container.runtime;
    return { class: 'ocf', provider: 'heartbeat', type };
  }
  const agent = retired?.retirement.templates.find((each) => each.id === definition?.template) ?? definition;
  const provider = agent?.provider === undefined ? {} : { provider: agent.provider };
  return { class: agent?.class ?? 'ocf', ...provider, type: agent?.type ?? 'unknown' };
}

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
