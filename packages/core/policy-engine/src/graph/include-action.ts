import { type Action, ActionFlag } from '../state/index.ts';

/**
 * Returns whether an action belongs in the graph. It must be runnable, required or `alwaysInGraph`, and on a node that
 * can execute it. Unmanaged resources get only probes, recurring operations and their cancellation.
 */
export function belongsInGraph(action: Action): boolean {
  const { flags, node, resource, task } = action;
  if ((flags & (ActionFlag.runnable | ActionFlag.pseudo)) === 0) return false;
  if ((flags & ActionFlag.runnable) === 0) return false;
  if (flags & ActionFlag.optional && !(flags & ActionFlag.alwaysInGraph)) return false;
  if (resource !== undefined && !resource.managed && !isMonitoring(action)) return false;
  if (flags & ActionFlag.pseudo || task === 'stonith' || task === 'do_shutdown') return true;
  if (node === undefined) return false;
  if (flags & ActionFlag.onLeader) return true;
  // A guest node need not be online yet, because this transition may start its connection.
  if (node.isGuest && !node.remoteRequiresReset) return true;
  return node.online && !node.unclean;
}

function isMonitoring({ task, intervalMs, cancelTask, readonlyMeta }: Action): boolean {
  if (task === 'monitor' || intervalMs > 0) return true;
  if (task !== 'cancel') return false;
  return cancelTask !== undefined || Number(readonlyMeta.get('interval') ?? 0) > 0;
}
