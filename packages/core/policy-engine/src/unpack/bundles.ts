import { type Bundle, INFINITY_SCORE, resolveMeta } from '@holdfast/model';
import type { ReplicaState } from '../state/bundle-state.ts';
import { Discovery } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { bundleParts, type ReplicaParts } from './bundle-parts.ts';
import { replicaCount } from './replica-count.ts';
import { readResourceOptions } from './resource-options.ts';
import { createInstance, unpackResource } from './resources.ts';
import type { UnpackContext } from './unpack-context.ts';

/** The score of a bundled instance on its own replica's node. */
const OWN_REPLICA_SCORE = 500;

/** Builds a bundle with its implicit resources, and restricts each of them to the nodes it may run on. */
export function unpackBundle(context: UnpackContext, configured: Bundle): ResourceInstance {
  const bundle = createInstance(context, { kind: 'bundle', configured, parent: undefined });
  const parts = bundleParts(configured, replicaCount(context, configured));
  bundle.meta = resolveMeta(configured, undefined, context);
  bundle.unique = parts.replicasPerHost > 1;
  readResourceOptions(context, bundle);
  bundle.bundle = {
    runtime: configured.container.runtime,
    replicas: [],
    replicasPerHost: parts.replicasPerHost,
    promotedMax: parts.promotedMax,
    child: undefined,
    image: parts.image,
    controlPort: parts.controlPort,
    addHost: parts.addHost,
  };
  const clone = parts.clone === undefined ? undefined : unpackResource(context, parts.clone, bundle);
  if (clone !== undefined) {
    bundle.bundle.child = clone;
    bundle.children.push(clone);
  }
  for (const replica of parts.replicas) {
    const child = clone?.children[replica.offset];
    // An agent that supports only anonymous instances gets at most one per node, so drop the replicas left empty.
    if (clone !== undefined && child === undefined) {
      dropReplica(context, replica);
      continue;
    }
    bundle.bundle.replicas.push(unpackReplica(context, bundle, replica, child));
  }
  return bundle;
}

/** Turns the unconfigured node of a replica that has no instance into an orphaned remote node. */
function dropReplica({ state }: UnpackContext, { name }: ReplicaParts): void {
  const node = state.nodesByName.get(name);
  if (node === undefined || node.configured !== undefined) return;
  node.bundleNode = false;
  node.late = true;
  node.baseScore = 0;
}

function unpackReplica(
  context: UnpackContext,
  bundle: ResourceInstance,
  parts: ReplicaParts,
  child: ResourceInstance | undefined,
): ReplicaState {
  const implicit = (configured: ReplicaParts['ip']): ResourceInstance | undefined => {
    if (configured === undefined) return undefined;
    const resource = unpackResource(context, configured, bundle);
    bundle.children.push(resource);
    return resource;
  };
  const ip = implicit(parts.ip);
  const container = implicit(parts.container);
  const node = context.state.nodesByName.get(parts.name);
  if (node !== undefined && parts.connection !== undefined) node.replicaUnpacked = true;
  const remote = implicit(parts.connection);
  const replica: ReplicaState = {
    offset: parts.offset,
    bundle,
    ipAddress: parts.address,
    ip,
    container,
    remote,
    child,
    node: undefined,
  };
  for (const resource of [ip, container, remote, child]) if (resource) resource.replica = replica;
  if (container !== undefined && child !== undefined) moveUtilization(child, container);
  if (remote !== undefined && child !== undefined) connect(context, bundle, replica, remote, child);
  return replica;
}

/** Moves the bundled resource's utilization to its container, whose host provides the capacity. */
function moveUtilization(child: ResourceInstance, container: ResourceInstance): void {
  for (const [name, value] of child.utilization) container.utilization.set(name, value);
  child.utilization.clear();
}

function connect(
  context: UnpackContext,
  bundle: ResourceInstance,
  replica: ReplicaState,
  remote: ResourceInstance,
  child: ResourceInstance,
): void {
  const { state } = context;
  const node = state.nodesByName.get(remote.id);
  if (node === undefined) return;
  replica.node = node;
  // The replica counts towards the default `clone-max` of clones that are unpacked later.
  if (node.configured === undefined) context.nodesSeen++;
  for (const each of state.nodes)
    if (each.isRemoteKind && remote.allowed.has(each.index))
      remote.allowed.set(each.index, -INFINITY_SCORE, '#members-only');
  child.allowed.clear();
  child.allowed.set(node.index, OWN_REPLICA_SCORE, '#replica');
  child.allowed.discovery[node.index] = Discovery.exclusive;
  bundle.bundle?.child?.allowed.set(node.index, -INFINITY_SCORE, '#replica');
  if (replica.ipAddress !== undefined) child.meta.set('external-ip', replica.ipAddress);
  // The container may run on a remote node, but its connection may not.
  remote.allowRemoteRemotes = true;
  remote.launcher = replica.container;
  node.connection = remote;
  remote.remoteNode = node;
  node.attributes.set('#kind', 'container');
}
