import { type Absence, OCF, OP_STATUS, type OwnedInstance } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import { Role } from '../state/role.ts';
import { canFence } from '../steps/fence-action.ts';
import { findHistoryResource } from './history-resource.ts';
import { applyHistoryState } from './resource-state.ts';
import type { UnpackContext } from './unpack-context.ts';

/*
 * A node that takes no commands keeps the instances that it owns. They hold their places in every limit and
 * constraint, and no action is planned for them. If the node is lost, it is fenced, and nothing waits for that: the
 * transition that follows the fencing confirmation recovers them.
 */

const OBSTACLES: Readonly<Record<Exclude<Absence['cause'], 'fenced'>, (node: string) => string>> = {
  left: (node) => `it keeps running on ${node}, whose daemon is stopped`,
  stalled: (node) => `it runs on ${node}, which receives no commands`,
  lost: (node) => `it may still be active on ${node}`,
};

const FOUND = { operation: 'monitor', intervalMs: 0, callId: 1, rcCode: OCF.ok, opStatus: OP_STATUS.done };

/** Makes the instances active that the nodes with these causes of absence own. */
export function unpackAbsentNodes(context: UnpackContext, causes: readonly Absence['cause'][]): void {
  for (const node of context.state.nodes) {
    const absence = node.online ? undefined : node.status?.absence;
    if (absence === undefined || !causes.includes(absence.cause)) continue;
    const { cause, owns } = absence;
    if (cause === 'fenced' && !canFence(context.state, node)) continue;
    node.unattended = cause !== 'fenced';
    node.lost = cause === 'lost';
    const obstacle = cause === 'fenced' ? undefined : OBSTACLES[cause](node.name);
    for (const each of owns) addOwned(context, node, each, obstacle);
  }
}

function addOwned(
  context: UnpackContext,
  node: NodeInstance,
  { isPromoted, isArriving, ...named }: OwnedInstance,
  obstacle: string | undefined,
): void {
  const operations = [{ id: named.id, operationKey: `${named.id}_monitor_0`, ...FOUND }];
  const instance = findHistoryResource(context, node, { ...named, operations });
  if (instance === undefined) return;
  if (instance.managed) instance.obstacle = obstacle;
  const role = isPromoted ? Role.promoted : instance.promotable ? Role.unpromoted : Role.started;
  if (role > instance.role) instance.role = role;
  if (isArriving) instance.failed = true;
  applyHistoryState(context, instance, node, 'ignore');
}
