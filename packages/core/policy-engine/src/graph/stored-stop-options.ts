import { type InstanceOperationOptions, TIMEOUT_LIMIT } from '@holdfast/model';
import type { Action, ClusterState, ResourceInstance } from '../state/index.ts';
import { findOperation, operationMeta } from '../steps/operation-meta.ts';

/** Operations that may have to run after the resource has been removed from the configuration. */
const STOP_TASKS = ['stop', 'demote'] as const;
const DEFAULT_TIMEOUT_MS = '20000';

/** Returns whether an action can start an instance or discover one: a start, `migrate_from` or probe. */
export function startsOrFindsInstance({ task, intervalMs }: Action): boolean {
  return task === 'start' || task === 'migrate_from' || (task === 'monitor' && intervalMs === 0);
}

/** Returns the stop and demote options to store with a resource's instances. Undefined if all are defaults. */
export function storedStopOptions(
  state: ClusterState,
  resource: ResourceInstance,
): InstanceOperationOptions | undefined {
  const { operationDefaults } = state.input.configuration;
  const options: Record<string, Record<string, string>> = {};
  for (const task of STOP_TASKS) {
    const config = findOperation(resource, task, 0, true);
    if (config === undefined && operationDefaults.length === 0) continue;
    const meta = operationMeta(state, resource, { node: undefined, task, intervalMs: 0, config });
    const [timeout, onFail] = [meta.get('timeout'), meta.get('on-fail')];
    // A stored default would outweigh a shorter timeout that is configured later.
    const isDefault = timeout === DEFAULT_TIMEOUT_MS || meta.has(TIMEOUT_LIMIT);
    const kept = {
      ...(timeout === undefined || isDefault ? {} : { timeout }),
      ...(onFail === undefined ? {} : { 'on-fail': onFail }),
    };
    if (Object.keys(kept).length > 0) options[task] = kept;
  }
  return Object.keys(options).length > 0 ? options : undefined;
}
