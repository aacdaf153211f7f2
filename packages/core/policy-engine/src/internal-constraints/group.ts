import { booleanOr, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addColocation } from '../steps/add-colocation.ts';
import { orderResources } from '../steps/add-ordering.ts';
import { constrainPrimitive } from './primitive.ts';

const UP = OrderFlag.unrunnableFirstBlocks | OrderFlag.firstImpliesThen | OrderFlag.firstImpliesThenGraphed;

/**
 * Adds a group's internal constraints. Each member is colocated with the previous one, starts after it and stops before
 * it, unless the group or its clone sets `collocated=false` or `ordered=false`. The group's pseudo-actions surround the
 * actions of its members.
 */
export function constrainGroup(state: ClusterState, group: ResourceInstance): void {
  orderResources(state, group, 'stop', group, 'stopped', OrderFlag.unrunnableFirstBlocks);
  orderResources(state, group, 'start', group, 'running', OrderFlag.unrunnableFirstBlocks);
  orderResources(state, group, 'stopped', group, 'start', OrderFlag.ordered);
  const promotable = group.top().promotable;
  const ordered = booleanOr(group.meta.get('ordered'), true);
  const together = group.isCollocated;
  let previous: ResourceInstance | undefined;
  let lastActive: ResourceInstance | undefined;
  for (const member of group.children) {
    constrainPrimitive(state, member);
    if (previous !== undefined && together) colocateMembers(state, member, previous);
    orderWithGroup(state, group, member, { promotable, first: previous === undefined, ordered });
    if (previous !== undefined && ordered) orderMembers(state, previous, member, promotable);
    if (ordered && member.runningOn.length > 0) {
      // A partly active group also stops in sequence, skipping its inactive members.
      if (previous !== undefined && previous.runningOn.length === 0 && lastActive !== undefined) {
        orderResources(state, member, 'stop', lastActive, 'stop', OrderFlag.ordered);
      }
      lastActive = member;
    }
    previous = member;
  }
}

function colocateMembers(state: ClusterState, member: ResourceInstance, previous: ResourceInstance): void {
  addColocation(state, {
    id: '#group-members',
    dependent: member,
    primary: previous,
    dependentRole: Role.unknown,
    primaryRole: Role.unknown,
    score: INFINITY_SCORE,
    nodeAttribute: undefined,
    influence: member.critical,
    internal: true,
  });
}

function orderWithGroup(
  state: ClusterState,
  group: ResourceInstance,
  member: ResourceInstance,
  options: { promotable: boolean; first: boolean; ordered: boolean },
): void {
  let down: number = OrderFlag.thenImpliesFirstGraphed;
  let afterDown: number = OrderFlag.firstImpliesThenGraphed;
  if (options.first) {
    down |= OrderFlag.ordered;
    // The first member stops last, so its stop implies that the group is stopped.
    afterDown = OrderFlag.firstImpliesThen;
  }
  if (options.promotable) {
    orderResources(state, group, 'demote', member, 'demote', down);
    orderResources(state, member, 'demote', group, 'demoted', afterDown);
    orderResources(state, member, 'promote', group, 'promoted', UP);
    orderResources(state, group, 'promote', member, 'promote', OrderFlag.thenImpliesFirstGraphed);
  }
  orderResources(state, group, 'stop', member, 'stop', down);
  orderResources(state, member, 'stop', group, 'stopped', afterDown);
  const afterGroup = (): void =>
    orderResources(state, group, 'start', member, 'start', OrderFlag.thenImpliesFirstGraphed);
  // The sequence of these calls matters, because a member that stays stopped gets a start action only when it is the
  // `first` of an ordering. As in Pacemaker, the sequence makes the stop of an unordered member wait for the probes of
  // the resources that the group is ordered after.
  if (options.ordered) afterGroup();
  orderResources(state, member, 'start', group, 'running', UP);
  if (!options.ordered) afterGroup();
}

function orderMembers(
  state: ClusterState,
  previous: ResourceInstance,
  member: ResourceInstance,
  promotable: boolean,
): void {
  const up = OrderFlag.firstImpliesThen | OrderFlag.unrunnableFirstBlocks;
  orderResources(state, previous, 'start', member, 'start', up);
  orderResources(state, member, 'stop', previous, 'stop', OrderFlag.ordered | OrderFlag.intermediateStop);
  // A member inserted before active members starts only after they have stopped.
  if (member.runningOn.length > 0 && previous.runningOn.length === 0) {
    orderResources(
      state,
      member,
      'stop',
      previous,
      'start',
      OrderFlag.thenImpliesFirst | OrderFlag.unrunnableFirstBlocks,
    );
  }
  if (promotable) {
    orderResources(state, previous, 'promote', member, 'promote', up);
    orderResources(state, member, 'demote', previous, 'demote', OrderFlag.ordered);
  }
}
