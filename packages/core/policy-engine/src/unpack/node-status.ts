import { evaluateBlocks, integerOr, isTrue, type NodeState } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import { fenceNode } from '../steps/fence-node.ts';
import { isShutdownRequested } from '../steps/node-available.ts';
import { attributeIsTrue, setBuiltInAttributes, setSiteName } from './nodes.ts';
import type { UnpackContext } from './unpack-context.ts';

/** Unpacks each node's status: attributes, membership, standby, maintenance and shutdown. */
export function unpackNodeStates(context: UnpackContext): void {
  const { state } = context;
  for (const status of state.input.status.nodes) {
    const node = findNode(context, status);
    // Index the histories even for an unknown node, because it may be the other end of a recorded migration.
    context.histories.add(node?.name ?? status.name, status);
    if (node === undefined) continue;
    node.status = status;
    if (node.kind === 'remote') {
      // The flag is set before any history is unpacked, because interpreting failures depends on it.
      node.remoteWasFenced = integerOr(status.nodeFenced, 0) > 0;
      continue;
    }
    readTransientAttributes(context, node, status);
    node.unclean = false;
    node.unseen = false;
    readFlags(node);
    node.unattended = status.unattended === true;
    determineOnline(context, node, status);
    if (!state.quorate && state.options.noQuorumPolicy === 'fence' && node.online) {
      fenceNode(context, node, 'cluster does not have quorum', false);
    }
  }
}

function findNode(context: UnpackContext, status: NodeState): NodeInstance | undefined {
  return context.state.nodesById.get(status.id) ?? context.state.nodesByName.get(status.name);
}

function readTransientAttributes(context: UnpackContext, node: NodeInstance, status: NodeState): void {
  setBuiltInAttributes(context.state, node);
  const rule = { ...context.baseRule, nodeAttributes: node.attributes };
  const { references } = context;
  const values = evaluateBlocks(status.transientAttributes, rule, { references });
  for (const [name, value] of values) node.attributes.set(name, value);
  // A configured capacity takes precedence over a transient one.
  for (const [name, value] of evaluateBlocks(status.transientUtilization ?? [], rule, { references })) {
    if (!node.utilization.has(name)) node.utilization.set(name, integerOr(value, 0));
  }
  setSiteName(context.state, node);
}

function readFlags(node: NodeInstance): void {
  if (attributeIsTrue(node, 'standby')) node.standby = true;
  if (attributeIsTrue(node, 'maintenance')) node.maintenance = true;
  if (isShutdownRequested(node)) node.shutdown = true;
}

/** Unpacks the flags and attributes of a remote or guest node. Its connection determines whether it is online. */
export function readRemoteState(context: UnpackContext, node: NodeInstance, status: NodeState): void {
  readTransientAttributes(context, node, status);
  if (!node.remoteRequiresReset) {
    node.unclean = false;
    node.unseen = false;
  }
  if (attributeIsTrue(node, 'maintenance') || status.extra?.node_in_maintenance !== undefined) {
    // The flag is recorded as a number. Any other value counts as false.
    node.remoteMaintenance = integerOr(status.extra?.node_in_maintenance, 0) > 0;
  }
  if (isShutdownRequested(node)) node.shutdown = true;
  if (attributeIsTrue(node, 'standby')) node.standby = true;
  if (attributeIsTrue(node, 'maintenance') || node.connection?.managed === false) node.maintenance = true;
  // Disabling probes needs fencing, in case a resource turns out to be active on the node after all.
  const discovery = node.attributes.get('resource-discovery-enabled');
  if (discovery !== undefined && !isTrue(discovery) && context.state.options.fencingEnabled)
    node.discoveryEnabled = false;
}

/** Returns -1 if the node was never seen, 0 if it is not a member, else 1 or the epoch second it joined. */
function memberSince(status: NodeState): number {
  return epochOrFlag(status.inCcm, 'true');
}

function peerSince(status: NodeState): number {
  const value = epochOrFlag(status.crmd, 'online');
  return value < 0 ? 0 : value;
}

function epochOrFlag(text: string | undefined, yes: string): number {
  if (text === undefined) return -1;
  if (text === yes || isTrue(text)) return 1;
  return /^\d+$/.test(text) ? Number(text) : 0;
}

function determineOnline(context: UnpackContext, node: NodeInstance, status: NodeState): void {
  node.expectedUp = status.expected === 'member';
  if (node.shutdown) node.expectedUp = false;
  node.online = context.state.options.fencingEnabled
    ? onlineWithFencing(context, node, status)
    : onlineWithoutFencing(context, node, status);
}

function onlineWithoutFencing(context: UnpackContext, node: NodeInstance, status: NodeState): boolean {
  if (memberSince(status) <= 0) return false;
  if (peerSince(status) > 0) return status.join === 'member';
  if (node.expectedUp) fenceNode(context, node, 'is unexpectedly down', false);
  return false;
}

function onlineWithFencing(context: UnpackContext, node: NodeInstance, status: NodeState): boolean {
  const member = memberSince(status);
  const peer = peerSince(status);
  const { join } = status;
  // A node that is shutting down counts as online as long as its controller is running.
  if (node.shutdown) return peer > 0;
  if (member < 0) {
    fenceNode(context, node, 'peer has not been seen by the cluster', false);
    return false;
  }
  if (join === 'banned' || join === 'nack') {
    fenceNode(context, node, 'peer failed Pacemaker membership criteria', false);
  } else if (isTerminationRequested(node)) {
    if (member <= 0 && peer <= 0 && (join ?? 'down') === 'down') return false;
    fenceNode(context, node, 'fencing was requested', false);
  } else if ((status.expected ?? 'down') === 'down') {
    handleExpectedDown(context, node, member, peer);
  } else if (member <= 0) {
    fenceNode(context, node, 'peer is no longer part of the cluster', true);
  } else if (peer <= 0) {
    fenceNode(context, node, 'peer process is no longer available', false);
  } else if (join === 'pending' || join === 'down') {
    node.standby = true;
    node.pending = true;
  } else if (join !== 'member') {
    fenceNode(context, node, 'peer was in an unknown state', false);
  }
  return member > 0;
}

/** Handles a node that is not expected to be up: it is down, pending, or fenced for being pending too long. */
function handleExpectedDown(context: UnpackContext, node: NodeInstance, member: number, peer: number): void {
  if (member <= 0 && peer <= 0) return;
  const { options, nowSeconds } = context.state;
  const timeout = Math.trunc(options.nodePendingTimeoutMs / 1000);
  if (timeout > 0 && member > 1 && peer <= 0) {
    if (nowSeconds >= member + timeout) {
      fenceNode(context, node, 'peer pending timed out on joining the process group', false);
      return;
    }
    context.state.recheckBy(member + timeout);
  }
  node.standby = true;
  node.pending = true;
}

function isTerminationRequested(node: NodeInstance): boolean {
  const value = node.attributes.get('terminate');
  if (value === undefined) return false;
  return isTrue(value) || integerOr(value, 0) > 0;
}
