import type { Action, NodeInstance } from '../state/index.ts';

/** Tasks that are routed through the old node of a moving connection. All others use the new node. */
const BEFORE_MOVE = new Set(['cancel', 'stop', 'demote', 'migrate_from', 'migrate_to']);

/** Returns the cluster node whose connection relays an action to a remote or guest node. */
export function routerNode(action: Action): NodeInstance | undefined {
  const { node } = action;
  const connection = node?.connection;
  if (node === undefined || connection === undefined || !node.isRemoteKind) return undefined;
  // Fencing goes to the device, not through the connection.
  if (action.task === 'stonith') return undefined;
  const before = connection.runningOn[0];
  const after = connection.assignedTo;
  if (before === undefined || after === undefined || before === after) return before ?? after;
  if (connection.partialMigrationTarget !== undefined) return connection.partialMigrationTarget;
  const task = action.task === 'notify' ? (action.readonlyMeta.get('notify_operation') ?? '') : action.task;
  return BEFORE_MOVE.has(task) ? before : after;
}
