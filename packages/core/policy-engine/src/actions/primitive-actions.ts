import { activeNodes } from '../assign/current-node.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { demoteAction, findAction, promoteAction, startAction, stopAction } from '../steps/create-action.ts';
import { createFencing, unfenceNode } from '../steps/fence-action.ts';
import { setNextRole } from '../steps/set-next-role.ts';
import { scheduleCleanup } from './cleanup.ts';
import { abortDanglingMigration, canMigrate, createMigrationActions } from './migration.ts';
import { createRecurringActions } from './recurring.ts';

export function createPrimitiveActions(state: ClusterState, resource: ResourceInstance): void {
  if (resource.nextRole === Role.unknown) {
    setNextRole(resource, resource.assignedTo === undefined ? Role.stopped : Role.started, 'assignment');
  }
  const active = activeNodes(resource);
  const { current } = active;
  for (const node of resource.danglingMigrations) abortDanglingMigration(state, resource, node);
  const move = decideMove(state, resource, current, active);
  const { allowMigrate } = move;
  let { needStop } = move;
  let needPromote = false;
  if (resource.startPending) {
    // Keep a pending start in the graph so that the transition waits for it.
    startAction(state, resource, resource.assignedTo, true).flags |= ActionFlag.alwaysInGraph;
  }
  if (!move.moving) {
    if (resource.failed) {
      if (resource.stopByFailure) needStop = true;
      else if (resource.nextRole === Role.promoted) needPromote = true;
    } else if (resource.blocked) needStop = true;
    else if (resource.role > Role.started && current !== undefined && resource.assignedTo !== undefined) {
      const start = startAction(state, resource, resource.assignedTo, true);
      if ((start.flags & ActionFlag.optional) === 0) needStop = true;
    }
  }
  // Pacemaker restarts the dependents of an unmanaged resource, although the resource itself never stops.
  if (!resource.managed && !state.pacemakerCompatible) needStop = false;
  scheduleRestart(state, resource, current, needStop, needPromote);
  scheduleRoleChange(state, resource);
  createRecurringActions(state, resource);
  if (allowMigrate && current !== undefined) createMigrationActions(state, resource, current);
}

interface MoveDecision {
  readonly moving: boolean;
  readonly allowMigrate: boolean;
  readonly needStop: boolean;
}

/** Determines whether a resource moves, may live-migrate, or must stop because it is multiply active. */
function decideMove(
  state: ClusterState,
  resource: ResourceInstance,
  current: NodeInstance | undefined,
  active: { all: number; clean: number },
): MoveDecision {
  const assigned = resource.assignedTo;
  const moving =
    current !== undefined &&
    assigned !== undefined &&
    current !== assigned &&
    resource.nextRole >= Role.started;
  // Pacemaker live-migrates a promoted instance; Holdfast demotes it first, so that only one instance writes.
  const mustDemoteFirst = !state.pacemakerCompatible && resource.nextRole === Role.promoted;
  let allowMigrate = moving && !mustDemoteFirst && canMigrate(state, resource, current);
  let needStop = moving;
  const { partialMigrationSource: source, partialMigrationTarget: target } = resource;
  let multiplyActive = false;
  if (
    source !== undefined &&
    target !== undefined &&
    allowMigrate &&
    current === source &&
    assigned === target &&
    active.all < 3
  ) {
    // The partial migration continues, because the resource is active only on its source and target.
  } else if (source !== undefined || target !== undefined) {
    needStop = true;
    resource.partialMigrationSource = undefined;
    resource.partialMigrationTarget = undefined;
    allowMigrate = false;
  } else if (resource.needs === 'fencing' || resource.needs === 'unfencing') {
    multiplyActive = active.all > 1;
  } else {
    // A resource that does not need fencing is not considered active on unclean nodes.
    multiplyActive = active.clean > 1;
  }
  resource.stopUnexpected = false;
  if (multiplyActive) {
    if (resource.multipleActive === 'stop_start') needStop = true;
    else if (resource.multipleActive === 'stop_unexpected') {
      needStop = true;
      resource.stopUnexpected = true;
    }
  }
  return { moving, allowMigrate, needStop };
}

function nextRoleTowards(from: Role, to: Role): Role {
  switch (from) {
    case Role.unknown:
      return Role.stopped;
    case Role.stopped:
      if (to <= Role.stopped) return Role.stopped;
      return to === Role.started ? Role.started : Role.unpromoted;
    case Role.started:
      if (to <= Role.stopped) return Role.stopped;
      return to;
    case Role.unpromoted:
      if (to === Role.promoted || to === Role.unpromoted) return to;
      return Role.stopped;
    case Role.promoted:
      return to === Role.promoted ? Role.promoted : Role.unpromoted;
  }
}

function scheduleRoleStep(
  state: ClusterState,
  resource: ResourceInstance,
  init: { from: Role; to: Role; node: NodeInstance | undefined; optional: boolean },
): void {
  const { from, to, node, optional } = init;
  if (to === from) return;
  if (to === Role.promoted) promote(state, resource, node, optional);
  else if (from === Role.promoted) demote(state, resource, optional);
  else if (to === Role.stopped) stop(state, resource, optional);
  else if (from === Role.stopped) start(state, resource, node, optional);
}

/**
 * Schedules a stop on the current node and a return to the same role on the assigned node. The actions are optional
 * unless `needStop` or `needPromote` requires them.
 */
function scheduleRestart(
  state: ClusterState,
  resource: ResourceInstance,
  current: NodeInstance | undefined,
  needStop: boolean,
  needPromote: boolean,
): void {
  resource.restarting = true;
  let role = resource.role;
  while (role !== Role.stopped) {
    const to = nextRoleTowards(role, Role.stopped);
    scheduleRoleStep(state, resource, { from: role, to, node: current, optional: !needStop });
    role = to;
  }
  while (resource.role <= resource.nextRole && role !== resource.role && !resource.blocked) {
    const to = nextRoleTowards(role, resource.role);
    const required = needStop || (to === Role.promoted && needPromote);
    scheduleRoleStep(state, resource, { from: role, to, node: resource.assignedTo, optional: !required });
    if (to === role) break;
    role = to;
  }
  resource.restarting = false;
}

function scheduleRoleChange(state: ClusterState, resource: ResourceInstance): void {
  let role = resource.role;
  while (role !== resource.nextRole) {
    const to = nextRoleTowards(role, resource.nextRole);
    if (to === role) break;
    scheduleRoleStep(state, resource, { from: role, to, node: resource.assignedTo, optional: false });
    role = to;
  }
}

/** Returns whether a restart under `multiple-active=stop_unexpected` leaves this node's instance running. */
function isExpectedNode(resource: ResourceInstance, node: NodeInstance | undefined): boolean {
  return (
    resource.stopUnexpected &&
    resource.restarting &&
    resource.nextRole > Role.stopped &&
    resource.assignedTo !== undefined &&
    resource.assignedTo === node
  );
}

function stop(state: ClusterState, resource: ResourceInstance, wantedOptional: boolean): void {
  let optional = wantedOptional;
  for (const node of resource.runningOn) {
    if (isExpectedNode(resource, node)) continue;
    if (resource.partialMigrationTarget !== undefined) {
      if (node === resource.partialMigrationTarget && node === resource.assignedTo) continue;
      optional = false;
    }
    const action = stopAction(state, resource, node, optional);
    if (resource.assignedTo === undefined) action.reason = 'node availability';
    else if (resource.restarting && resource.stopUnexpected) action.reason = 'being multiply active';
    if (!resource.managed) action.flags &= ~ActionFlag.runnable;
    if (state.options.removeAfterStop) scheduleCleanup(state, resource, node, optional);
    if (resource.needs === 'unfencing' && state.haveUnfencing) {
      const unfence = createFencing(state, node, { operation: 'on', optional: true, priorityDelay: false });
      orderActions(action, unfence, OrderFlag.thenImpliesFirst);
    }
  }
}

function start(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  optional: boolean,
): void {
  const action = startAction(state, resource, node, true);
  orderAfterUnfencing(state, resource, node, action, OrderFlag.firstImpliesThen);
  if ((action.flags & ActionFlag.runnable) !== 0 && !optional) action.flags &= ~ActionFlag.optional;
  if (isExpectedNode(resource, node)) action.flags |= ActionFlag.pseudo;
}

/**
 * Orders an action after unfencing if the resource requires unfencing or is a fence device, whose agent often cannot
 * even probe on a fenced node. The unfencing is optional, so that adding a resource does not unfence every node. It is
 * required only for a node that has never been unfenced.
 */
export function orderAfterUnfencing(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  action: Action,
  flags: number,
): void {
  if (node === undefined || !state.haveUnfencing) return;
  if (!resource.fenceDevice && resource.needs !== 'unfencing') return;
  const unfence = createFencing(state, node, { operation: 'on', optional: true, priorityDelay: false });
  orderActions(unfence, action, flags);
  if (!isUnfenced(node)) unfenceNode(state, node, `required by ${resource.id} ${action.task}`);
}

function isUnfenced(node: NodeInstance): boolean {
  const value = node.attributes.get('#node-unfenced');
  return value !== undefined && value !== '0';
}

function promote(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  optional: boolean,
): void {
  const begin = findAction(resource, { key: resource.key('start') }, node);
  if (begin === undefined || (begin.flags & ActionFlag.runnable) !== 0) {
    const action = promoteAction(state, resource, node, optional);
    if (isExpectedNode(resource, node)) action.flags |= ActionFlag.pseudo;
    return;
  }
  for (const action of resource.actionsByTask.get('promote') ?? []) {
    if (action.node === node) action.flags &= ~ActionFlag.runnable;
  }
}

/** Schedules a demote on every node where the resource is active, which is more than one only in a recovery. */
function demote(state: ClusterState, resource: ResourceInstance, optional: boolean): void {
  for (const node of resource.runningOn) {
    if (!isExpectedNode(resource, node)) demoteAction(state, resource, node, optional);
  }
}
