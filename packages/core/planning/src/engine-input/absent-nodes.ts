import { instanceLimit, sentByLostNodes } from '@holdfast/cluster-state';
import {
  type Clone,
  type Configuration,
  type ConfigurationFacts,
  type Definition,
  ownershipSubject,
  primitivesOf,
  promotedOwnership,
} from '@holdfast/model';
import type { ClusterViewOptions, ViewedState } from './cluster-view.ts';
import { mapPrimitives, override } from './map-primitives.ts';
import { blockedByFormerNames } from './unattended-instances.ts';

/**
 * Makes the resources unmanaged that may still run on an absent node: one that cannot be fenced (rule 17), is still
 * migrating them, or runs them under a former name.
 */
export function withBlockedUnmanaged(
  configuration: Configuration,
  { state, facts, fencing }: ClusterViewOptions,
): Configuration {
  const blocked = new Set([
    ...(fencing ? [] : heldBy(state, facts, 'lost')),
    ...sentByLostNodes(state).map((instance) => ownershipSubject(instance).resource),
    ...blockedByFormerNames(state, facts, fencing ? ['left'] : ['left', 'lost']).keys(),
  ]);
  if (blocked.size === 0) return configuration;
  const unmanaged = <T extends Definition>(each: T) =>
    blocked.has(each.id) ? override(each, 'is-managed') : each;
  const resources = configuration.resources.map((each) =>
    each.kind === 'bundle' ? unmanaged(each) : mapPrimitives(each, unmanaged),
  );
  return { ...configuration, resources };
}

/** Lowers the limits of clones by what lost nodes that cannot be fenced may run, so that the rest can stay managed. */
export function withoutLostInstances(
  configuration: Configuration,
  { state, facts, fencing }: ClusterViewOptions,
): Configuration {
  if (fencing || ![...state.members.values()].some(({ status }) => status === 'lost')) return configuration;
  const resources = configuration.resources.map((each) =>
    each.kind === 'clone' ? lowerLimits(each, state, facts) : each,
  );
  return { ...configuration, resources };
}

function lowerLimits(clone: Clone, state: ViewedState, facts: ConfigurationFacts): Clone {
  const ids = primitivesOf(clone).map(({ id }) => id);
  let lowered = clone;
  for (const [name, ownershipRecords] of [
    ['clone-max', ids],
    ['promoted-max', ids.map(promotedOwnership)],
  ] as const) {
    const limit = instanceLimit(state, facts, ownershipRecords[0] ?? '');
    const owners = new Set(
      ownershipRecords.flatMap((each) => state.holders.get(each) ?? []).map(({ node }) => node),
    );
    const lost = [...owners].filter((node) => state.members.get(node)?.status === 'lost').length;
    if (lost > 0 && limit > 1 && Number.isFinite(limit))
      lowered = override(lowered, name, String(Math.max(0, limit - lost)));
  }
  return lowered;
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
      // The policy engine manages a clone as a whole, so one instance or role on an absent node makes all of it
      // unmanaged.
      held.add(ownershipSubject(instance).resource);
    }
  }
  return held;
}
