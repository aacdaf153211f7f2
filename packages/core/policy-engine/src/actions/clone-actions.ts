import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { createGroupActions, createResourcePseudo } from './group-actions.ts';
import { createRoleNotifyPseudos, createStartStopNotifyPseudos } from './notifications.ts';
import { createPrimitiveActions } from './primitive-actions.ts';

/**
 * Creates the actions of a clone's instances and the clone's pseudo-actions. A pseudo-action is required if any
 * instance performs the operation, and runnable if any instance can.
 */
export function createCloneActions(state: ClusterState, clone: ResourceInstance): void {
  for (const instance of clone.children) {
    if (instance.isGroup) createGroupActions(state, instance);
    else createPrimitiveActions(state, instance);
  }
  createStartStop(state, clone, clone.children);
  createStartStopNotifyPseudos(state, clone);
  if (clone.promotable) createPromotableActions(state, clone);
}

/** Creates the start and stop pseudo-actions of a clone or bundle from its instances' actions. */
export function createStartStop(
  state: ClusterState,
  collective: ResourceInstance,
  instances: readonly ResourceInstance[],
): void {
  const found = { start: false, stop: false, restart: false };
  for (const instance of instances) collectStartsAndStops(instance, found);
  createResourcePseudo(state, collective, 'start', !found.start);
  const started = createResourcePseudo(state, collective, 'running', !found.start);
  const stop = createResourcePseudo(state, collective, 'stop', !found.stop);
  // A resource that depends on the clone may live-migrate instead of stopping. If an instance restarts or moves, it may
  // not, because it would reach the target node before the instance has started there.
  if (!found.restart) stop.flags |= ActionFlag.migratable;
  const stopped = createResourcePseudo(state, collective, 'stopped', true);
  started.priority = 1_000_000;
  stopped.priority = 1_000_000;
}

interface InstanceActivity {
  start: boolean;
  stop: boolean;
  /** Whether a single instance, or a member of one, both stops and starts. */
  restart: boolean;
}

/** Records an instance's required, runnable starts and stops. A stop implied by fencing counts too. */
function collectStartsAndStops(instance: ResourceInstance, found: InstanceActivity): void {
  for (const child of instance.children) collectStartsAndStops(child, found);
  if (instance.children.length > 0) return;
  const does = (task: string, flags: number): boolean =>
    (instance.actionsByTask.get(task) ?? []).some(
      (action) => isRequired(action) && (action.flags & flags) !== 0,
    );
  const start = does('start', ActionFlag.runnable);
  const stop = does('stop', ActionFlag.runnable | ActionFlag.pseudo);
  found.start ||= start;
  found.stop ||= stop;
  found.restart ||= start && stop;
}

function isRequired(action: Action): boolean {
  return (action.flags & ActionFlag.optional) === 0;
}

function createPromotableActions(state: ClusterState, clone: ResourceInstance): void {
  const found = { promote: false, demote: false };
  for (const instance of clone.children) collectRoleChanges(instance, found);
  createResourcePseudo(state, clone, 'promote', !found.promote);
  createResourcePseudo(state, clone, 'promoted', !found.promote).priority = 1_000_000;
  createRoleNotifyPseudos(state, clone, 'promote', 'promoted');
  createResourcePseudo(state, clone, 'demote', !found.demote);
  createResourcePseudo(state, clone, 'demoted', !found.demote).priority = 1_000_000;
  createRoleNotifyPseudos(state, clone, 'demote', 'demoted');
}

function collectRoleChanges(instance: ResourceInstance, found: { promote: boolean; demote: boolean }): void {
  for (const child of instance.children) collectRoleChanges(child, found);
  if (instance.children.length > 0) return;
  for (const action of instance.actions) {
    if (!isRequired(action)) continue;
    if (action.task === 'promote') found.promote = true;
    else if (action.task === 'demote') found.demote = true;
  }
}
