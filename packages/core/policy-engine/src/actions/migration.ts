import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { addOrdering } from '../steps/add-ordering.ts';
import { createAction, startAction, stopAction } from '../steps/create-action.ts';

/** Returns whether a resource, even a promoted one, may live-migrate. It must be healthy and on a clean node. */
export function canMigrate(
  { pacemakerCompatible }: ClusterState,
  resource: ResourceInstance,
  current: NodeInstance,
): boolean {
  if (!resource.allowMigrate || !resource.managed || resource.failed) return false;
  if (resource.startPending || resource.runningOn.length === 0) return false;
  // Pacemaker live-migrates an instance that is due for a restart, which then never gets its new parameters.
  if (resource.needsRestart && !pacemakerCompatible) return false;
  // Pacemaker live-migrates the containers of a bundle, although their agents do not support it.
  return !current.unclean && (pacemakerCompatible || !resource.top(true).isBundle);
}

/** Schedules the stop on the source node of a dangling migration, which is already active on the target. */
export function abortDanglingMigration(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
): void {
  const stop = stopAction(state, resource, node, false);
  stop.flags |= ActionFlag.migrationAbort;
}

/**
 * Creates the actions of a live migration: `migrate_to` on the source, `migrate_from` on the target, a stop on the
 * source, and a pseudo start. If the migration proves unrunnable, a plain stop and start replace it.
 */
export function createMigrationActions(
  state: ClusterState,
  resource: ResourceInstance,
  current: NodeInstance,
): void {
  const target = resource.assignedTo;
  if (target === undefined) return;
  const start = startAction(state, resource, target, true);
  const stop = stopAction(state, resource, current, true);
  start.flags |= ActionFlag.migratable | ActionFlag.pseudo;
  stop.flags |= ActionFlag.migratable;
  const create = (task: string, node: NodeInstance): Action => {
    const key = resource.key(task);
    const action = createAction(state, { resource, key, task, node, optional: true });
    action.flags |= ActionFlag.migratable;
    return action;
  };
  const partial = resource.partialMigrationTarget !== undefined;
  const to = partial ? undefined : create('migrate_to', current);
  // `migrate_to` has the same requirements as a start. `migrate_from` has none, as it only completes the migration.
  if (to !== undefined) to.needs = start.needs;
  const from = create('migrate_from', target);
  const key = (task: string): { resource: ResourceInstance; key: string } => ({
    resource,
    key: resource.key(task),
  });
  const implied = OrderFlag.ordered | OrderFlag.unmigratableThenBlocks;
  addOrdering(
    state,
    key('monitor'),
    key(to === undefined ? 'migrate_from' : 'migrate_to'),
    OrderFlag.ordered,
  );
  if (to !== undefined) addOrdering(state, key('migrate_to'), key('migrate_from'), implied);
  addOrdering(state, key('migrate_from'), key('stop'), implied);
  addOrdering(state, key('migrate_from'), key('start'), implied | OrderFlag.firstElseThen);
  for (const action of to === undefined ? [from] : [to, from]) {
    action.meta.set('migrate_source', current.name);
    action.meta.set('migrate_target', target.name);
  }
  // The move cancels a reload on the source. The target records what has been applied, so it is reloaded there.
  if (resource.appliedDigest !== undefined && !state.pacemakerCompatible)
    from.meta.set('applied_digest', resource.appliedDigest);
  if (to !== undefined && !resource.isRemoteConnection) {
    // Recording the pending operation lets a new leader detect the migration in progress.
    to.meta.set('record-pending', 'true');
  }
}
