import { type Action, ActionFlag, type ClusterState } from '../state/index.ts';

/** The empty list, shared by nearly all actions. */
const NONE: readonly string[] = [];

/** Returns the ids of the nodes that an action is expected to take down, so they do not count as lost. */
export function downedNodes(action: Action, state: ClusterState): readonly string[] {
  const { task, node, resource } = action;
  if (task === 'do_shutdown') return node === undefined ? [] : [node.id];
  if (task === 'stonith') {
    const direction = action.readonlyMeta.get('stonith_action') ?? action.readonlyMeta.get('stonith-action');
    if (node === undefined || direction === 'on') return [];
    // The guests on the fenced node go down with it, but count only if their connection is active.
    const guests = state.nodes.filter(
      ({ isGuest, connection }) =>
        isGuest && connection?.launcher?.runningOn.includes(node) && connection.runningOn.length > 0,
    );
    return [node.id, ...guests.map(({ id }) => id)];
  }
  if (task !== 'stop' || resource?.remoteNode === undefined || !resource.isRemoteConnection) return NONE;
  if (action.flags & ActionFlag.pseudo) return [];
  // A remote node stays up while its connection live-migrates.
  const migrates = action.before.some(
    ({ first }) =>
      first.resource === resource && first.task === 'migrate_from' && first.is(ActionFlag.runnable),
  );
  return migrates ? [] : [resource.remoteNode.id];
}
