import { currentNode } from '../assign/current-node.ts';
import type { Decision } from '../result.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role, roleName } from '../state/role.ts';
import { findAction } from '../steps/create-action.ts';

/** Builds the transition summary: fencing first, then each resource whose state will change. */
export function summarise(state: ClusterState): Decision[] {
  const decisions: Decision[] = [];
  for (let i = state.actions.length - 1; i >= 0; i--) {
    const action = state.actions[i] as Action;
    if (action.resource !== undefined || action.is(ActionFlag.optional)) continue;
    if (state.quietFencing.has(action)) continue;
    const decision = nodeDecision(action);
    if (decision !== undefined) decisions.push(decision);
  }
  for (const resource of state.resources) visit(state, resource, decisions);
  return decisions;
}

function nodeDecision(action: Action): Decision | undefined {
  const { node } = action;
  if (node === undefined) return undefined;
  if (action.task !== 'stonith') return undefined;
  const verb = `Fence (${action.meta.get('stonith_action')})`;
  const container = node.isGuest ? node.connection?.launcher : undefined;
  const subject = container === undefined ? node.name : `${node.name} (resource: ${container.id})`;
  return { verb, subject, blocked: false, ...(action.reason === undefined ? {} : { reason: action.reason }) };
}

function visit(state: ClusterState, resource: ResourceInstance, decisions: Decision[]): void {
  if (resource.isPrimitive) {
    decisions.push(...resourceDecisions(state, resource));
    return;
  }
  for (const child of resource.isBundle ? bundleParts(resource) : resource.children)
    visit(state, child, decisions);
}

function bundleParts(bundle: ResourceInstance): ResourceInstance[] {
  const parts: ResourceInstance[] = [];
  for (const replica of bundle.bundle?.replicas ?? []) {
    for (const part of [replica.ip, replica.container, replica.remote, replica.child]) {
      if (part !== undefined) parts.push(part);
    }
  }
  return parts;
}

function is(action: Action | undefined, flag: number): boolean {
  return action !== undefined && (action.flags & flag) !== 0;
}

function resourceDecisions(state: ClusterState, resource: ResourceInstance): Decision[] {
  const next = resource.assignedTo;
  const current = currentNode(resource);
  if (resource.runningOn.length > 0 && resource.role === Role.stopped) resource.role = Role.started;
  if (current === undefined && resource.removed) return [];
  if (!resource.managed || (current === undefined && next === undefined)) return [];
  const moving = current !== undefined && next !== undefined && current !== next;
  const find = (task: string, node: NodeInstance | undefined): Action | undefined =>
    findAction(resource, { key: resource.key(task) }, node);
  const start = find('start', next);
  const stopNode = start === undefined || !is(start, ActionFlag.runnable) ? undefined : current;
  let stop = find('stop', stopNode);
  if (stop === undefined && resource.stopUnexpected) stop = find('stop', undefined);
  const stops = resource.actionsByTask.get('stop') ?? [];
  // Pacemaker reports every stop as blocked if the first one is; Holdfast reports each stop separately.
  const reportedStop = state.pacemakerCompatible ? stops[0] : undefined;
  const found = { resource, current, next, moving, start, stop, reportedStop };
  return resource.role === resource.nextRole
    ? decisionsForSameRole(found, find)
    : decisionsForRoleChange(found, find);
}

interface ResourceChange {
  readonly resource: ResourceInstance;
  readonly current: NodeInstance | undefined;
  readonly next: NodeInstance | undefined;
  readonly moving: boolean;
  readonly start: Action | undefined;
  readonly stop: Action | undefined;
  /** The stop that the summary reports for a multiply active resource. Pacemaker uses the first one created. */
  readonly reportedStop: Action | undefined;
}

type Find = (task: string, node: NodeInstance | undefined) => Action | undefined;

function decisionsForSameRole(found: ResourceChange, find: Find): Decision[] {
  const { resource, current, next, moving, start, stop, reportedStop } = found;
  if (next === undefined) return [];
  const migration = find('migrate_from', next);
  if (is(migration, ActionFlag.runnable)) return [makeDecision('Migrate', resource, current, next, start)];
  if (resource.reload) return [makeDecision('Reload', resource, current, next, start)];
  if (start === undefined || is(start, ActionFlag.optional)) {
    const demote = find('demote', next);
    const promote = find('promote', next);
    const again =
      demote !== undefined &&
      promote !== undefined &&
      !is(demote, ActionFlag.optional) &&
      !is(promote, ActionFlag.optional);
    return again ? [makeDecision('Re-promote', resource, current, next, promote, demote)] : [];
  }
  if (!is(start, ActionFlag.runnable)) {
    const own = find('stop', current) ?? stop;
    return [
      makeDecision(
        'Stop',
        resource,
        current,
        undefined,
        reportedStop ?? own,
        own?.reason === undefined ? start : own,
      ),
    ];
  }
  if (moving) return [makeDecision(resource.failed ? 'Recover' : 'Move', resource, current, next, stop)];
  if (resource.failed) return [makeDecision('Recover', resource, current, undefined, stop)];
  return [makeDecision('Restart', resource, current, next, start)];
}

function decisionsForRoleChange(found: ResourceChange, find: Find): Decision[] {
  const { resource, current, next, moving, start, stop } = found;
  const startBlocked = start !== undefined && !is(start, ActionFlag.runnable);
  if (stop !== undefined && (resource.nextRole === Role.stopped || startBlocked)) {
    return resource.runningOn.map((node) => {
      const own = find('stop', node);
      return makeDecision('Stop', resource, node, undefined, own, own?.reason === undefined ? start : own);
    });
  }
  // A failure with `on-fail=demote` is handled by the demote, so further actions are not a recovery.
  const recovers = resource.failed && resource.stopByFailure;
  if (moving) return [makeDecision(recovers ? 'Recover' : 'Move', resource, current, next, stop)];
  if (stop !== undefined && recovers && !is(stop, ActionFlag.optional)) {
    return [makeDecision('Recover', resource, current, next, stop)];
  }
  if (resource.reload) return [makeDecision('Reload', resource, current, next, start)];
  if (stop !== undefined && !is(stop, ActionFlag.optional)) {
    return [makeDecision('Restart', resource, current, next, start)];
  }
  if (resource.role === Role.promoted)
    return [makeDecision('Demote', resource, current, next, find('demote', next))];
  if (resource.nextRole === Role.promoted)
    return [makeDecision('Promote', resource, current, next, find('promote', next))];
  if (resource.role === Role.stopped && resource.nextRole > Role.stopped) {
    return [makeDecision('Start', resource, current, next, start)];
  }
  return [];
}

function makeDecision(
  verb: string,
  resource: ResourceInstance,
  from: NodeInstance | undefined,
  to: NodeInstance | undefined,
  action: Action | undefined,
  source: Action | undefined = action,
): Decision {
  const { role, nextRole } = resource;
  // In a partly promoted group, a member whose role is still started becomes unpromoted.
  const becomesUnpromoted = to !== undefined && role === Role.started && nextRole === Role.unpromoted;
  const needRole = role > Role.started || nextRole > Role.unpromoted || becomesUnpromoted;
  return {
    verb,
    subject: resource.id,
    ...(needRole ? { fromRole: roleName(role), toRole: roleName(nextRole) } : {}),
    ...(from === undefined ? {} : { fromNode: from.name }),
    ...(to === undefined ? {} : { toNode: to.name }),
    ...(source?.reason === undefined ? {} : { reason: source.reason }),
    blocked: action !== undefined && !is(action, ActionFlag.runnable),
  };
}
