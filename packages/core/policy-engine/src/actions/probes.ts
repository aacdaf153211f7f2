import { locationOf } from '../assign/instance-placement.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { instanceNumber } from '../state/instance-number.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { Discovery } from '../state/node-table.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addOrdering } from '../steps/add-ordering.ts';
import { createAction, findAction } from '../steps/create-action.ts';
import { fenceNode } from '../steps/fence-node.ts';
import { orderAfterUnfencing } from './primitive-actions.ts';

/** Probes every resource on every node where its state is not known yet. */
export function scheduleProbes(state: ClusterState): void {
  for (const node of state.nodes) {
    if (!node.online) {
      if (node.isRemote && node.connection?.failed && !waitsForReconnect(node)) {
        fenceNode({ state }, node, 'the connection is unrecoverable', false);
      }
      continue;
    }
    if (node.unclean || !node.discoveryEnabled) continue;
    probeAll(state, state.resources, node);
  }
}

function waitsForReconnect({ connection, remoteWasFenced }: NodeInstance): boolean {
  return remoteWasFenced && connection !== undefined && connection.remoteReconnectMs !== 0;
}

/** Schedules any probes that a resource or its children need on a node. Returns whether it added one. */
function probe(state: ClusterState, resource: ResourceInstance, node: NodeInstance): boolean {
  switch (resource.kind) {
    case 'primitive':
      return probePrimitive(state, resource, node);
    case 'group':
      return probeAll(state, resource.children, node);
    case 'clone':
      return probeClone(state, resource, node);
    case 'bundle':
      return probeBundle(state, resource, node);
  }
}

function probeAll(state: ClusterState, resources: readonly ResourceInstance[], node: NodeInstance): boolean {
  let any = false;
  for (const resource of resources) any = probe(state, resource, node) || any;
  return any;
}

/** Probes a clone. An anonymous clone is probed through one instance, preferably one that belongs to the node. */
function probeClone(state: ClusterState, clone: ResourceInstance, node: NodeInstance): boolean {
  const { allowed } = clone;
  if (
    clone.exclusiveDiscovery &&
    allowed.has(node.index) &&
    allowed.discovery[node.index] !== Discovery.exclusive
  ) {
    allowed.remove(node.index);
    return false;
  }
  if (!areInOrder(clone.children)) clone.children.sort((a, b) => instanceNumber(a) - instanceNumber(b));
  if (clone.unique) return probeAll(state, clone.children, node);
  const there =
    clone.children.find(({ knownOn }) => knownOn.has(node.index)) ??
    clone.children.find((instance) => locationOf(instance) === node);
  const instance = there ?? clone.children[0];
  return instance !== undefined && probe(state, instance, node);
}

/** Returns whether instances are sorted by number. This runs per node and is cheaper than sorting. */
function areInOrder(instances: readonly ResourceInstance[]): boolean {
  let last = 0;
  for (const instance of instances) {
    const number = instanceNumber(instance);
    if (number < last) return false;
    last = number;
  }
  return true;
}

function probeBundle(state: ClusterState, bundle: ResourceInstance, node: NodeInstance): boolean {
  let any = false;
  for (const replica of bundle.bundle?.replicas ?? []) {
    if (replica.ip && probe(state, replica.ip, node)) any = true;
    if (replica.child && replica.node === node && probe(state, replica.child, node)) any = true;
    if (replica.container && probe(state, replica.container, node)) {
      any = true;
      orderBeforeOtherContainers(state, bundle, replica.container);
    }
    if (replica.container && replica.remote && probe(state, replica.remote, node)) {
      // The connection can only be probed where the container is known to run.
      any = true;
      const remoteProbe = findAction(replica.remote, { key: replica.remote.key('monitor') }, node);
      if (remoteProbe !== undefined) {
        addOrdering(
          state,
          { resource: replica.container, key: replica.container.key('start') },
          { action: remoteProbe },
          OrderFlag.nestedRemoteProbe,
        );
      }
    }
  }
  return any;
}

/** Orders a container's probe before the starts of the other containers, if a host allows only one replica. */
function orderBeforeOtherContainers(
  state: ClusterState,
  bundle: ResourceInstance,
  container: ResourceInstance,
): void {
  if ((bundle.bundle?.replicasPerHost ?? 1) > 1) return;
  for (const other of bundle.bundle?.replicas ?? []) {
    if (other.container === undefined || other.container === container) continue;
    addOrdering(
      state,
      { resource: container, key: container.key('monitor') },
      { resource: other.container, key: other.container.key('start') },
      OrderFlag.ordered | OrderFlag.ifOnSameNode,
    );
  }
}

/** Returns whether a resource's state on a node is known. Any instance of an anonymous clone counts. */
function isKnown(resource: ResourceInstance, node: NodeInstance): boolean {
  if (resource.knownOn.has(node.index)) return true;
  if (resource.unique) return false;
  const top = resource.top();
  if (!top.isClone) return false;
  if (resource.parent === top) return top.knownOn.has(node.index);
  for (const instance of top.children) {
    for (const member of instance.children) {
      const isSame = member.configured.id === resource.configured.id && !member.removed;
      if (isSame && member.knownOn.has(node.index)) return true;
    }
  }
  return false;
}

/** Returns whether a resource provides a guest node. Nested guest nodes are not supported. */
function providesGuestNode(resource: ResourceInstance): boolean {
  if (resource.replica?.container === resource) return resource.replica.remote !== undefined;
  return resource.launched.some((inner) => inner.isRemoteConnection);
}

function needsProbe(resource: ResourceInstance, node: NodeInstance): boolean {
  // This check comes first because in a large cluster it settles nearly every pair of resource and node.
  if (resource.knownOn.has(node.index)) return false;
  if (node.kind === 'remote') {
    if (resource.fenceDevice || resource.isRemoteConnection) return false;
    if (node.isGuest && providesGuestNode(resource)) return false;
  }
  if (resource.launcher !== undefined && !resource.isRemoteConnection) return false;
  if (resource.removed || isKnown(resource, node)) return false;
  const { allowed } = resource;
  const exclusive = resource.exclusiveDiscovery || resource.top().exclusiveDiscovery;
  if (exclusive) {
    if (!allowed.has(node.index)) return false;
    if (allowed.discovery[node.index] !== Discovery.exclusive) return false;
  }
  // Only a bundle's own resources are probed inside its replicas.
  const mayBeInside =
    allowed.discovery[node.index] === Discovery.exclusive || isIpOfConfiguredReplica(resource, node);
  if (node.bundleNode && !mayBeInside) return false;
  return allowed.discovery[node.index] !== Discovery.never;
}

/**
 * Returns whether a resource is the IP address of the bundle replica that `node` belongs to, or of an earlier replica.
 * A replica listed in the node configuration counts as an ordinary node until it is unpacked, so those addresses are
 * probed there.
 */
function isIpOfConfiguredReplica(resource: ResourceInstance, node: NodeInstance): boolean {
  const own = resource.replica;
  const replica = node.connection?.replica;
  if (own?.ip !== resource || replica === undefined || node.configured === undefined) return false;
  return (
    resource.parent === node.connection?.parent &&
    resource.allowed.has(node.index) &&
    own.offset <= replica.offset
  );
}

function probePrimitive(state: ClusterState, resource: ResourceInstance, node: NodeInstance): boolean {
  if (!needsProbe(resource, node)) return false;
  if (node.isGuest && !guestAllowsProbe(state, resource, node)) return false;
  const key = resource.key('monitor');
  const { probedOn } = resource;
  // Skip the search for an existing action when possible. In a large cluster most actions are probes, and searching
  // those of all other nodes would take quadratic time.
  const onlyProbes = (resource.actionsByKey.get(key)?.length ?? 0) === probedOn.size;
  const isNew = onlyProbes && !probedOn.has(node.index);
  const action = createAction(state, { resource, key, task: 'monitor', node, optional: false, isNew });
  probedOn.add(node.index);
  action.flags &= ~ActionFlag.optional;
  orderAfterUnfencing(state, resource, node, action, OrderFlag.ordered);
  if (!resource.runningOn.includes(node)) setExpectedRc(action, EXPECT_STOPPED);
  else if (resource.role === Role.promoted) setExpectedRc(action, EXPECT_PROMOTED);
  const outer = resource.top();
  const top = outer.isClone ? outer : resource;
  let flags: number = OrderFlag.ordered;
  // An unrunnable probe blocks a start, but must not stop an active resource.
  if ((action.flags & ActionFlag.runnable) === 0 && top.runningOn.length === 0) {
    flags |= OrderFlag.unrunnableFirstBlocks;
  }
  addOrdering(state, { action }, { resource: top, key: top.key('start') }, flags);
  // All reloads have been scheduled by now, so the ordering is needed only if one exists.
  const reload = resource.key('reload-agent');
  if (top.actionsByKey.has(reload)) {
    addOrdering(state, { action }, { resource: top, key: reload }, OrderFlag.ordered);
  }
  return true;
}

// Meta attributes with the expected exit code, shared because probes outnumber all other actions.
const EXPECT_STOPPED: ReadonlyMap<string, string> = new Map([['op_target_rc', '7']]);
const EXPECT_PROMOTED: ReadonlyMap<string, string> = new Map([['op_target_rc', '8']]);

function setExpectedRc(probe: Action, expected: ReadonlyMap<string, string>): void {
  if (!probe.hasMeta) probe.shareMeta(expected);
  else for (const [name, value] of expected) probe.meta.set(name, value);
}

/**
 * Returns whether a resource may be probed in a guest node. It may not if the guest is down, stopping, being reset or
 * moving. A guest that restarts in place, even if multiply active, is probed once it is up again.
 */
function guestAllowsProbe(state: ClusterState, resource: ResourceInstance, node: NodeInstance): boolean {
  const guest = node.connection?.launcher;
  if (guest === undefined) return true;
  if (guest.role === Role.stopped) {
    // A stopped guest needs no probe inside it. The start waits for the guest's own probe, which may find it active.
    const host = guest.assignedTo;
    if (host !== undefined && !guest.knownOn.has(host.index))
      addOrderingBeforeStart(state, guest, 'monitor', resource);
    return false;
  }
  const moves = guest.assignedTo !== undefined && !guest.runningOn.includes(guest.assignedTo);
  if (guest.nextRole === Role.stopped || moves || guest.failed || node.remoteRequiresReset) {
    addOrderingBeforeStart(state, guest, 'stop', resource);
    return false;
  }
  return true;
}

function addOrderingBeforeStart(
  state: ClusterState,
  guest: ResourceInstance,
  task: 'monitor' | 'stop',
  resource: ResourceInstance,
): void {
  addOrdering(
    state,
    { resource: guest, key: guest.key(task) },
    { resource: resource.top(), key: resource.top().key('start') },
    OrderFlag.ordered,
  );
}
