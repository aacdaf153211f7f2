import {
  INFINITY_SCORE,
  type OperationDefinition,
  type Primitive,
  type ResourceHistory,
  resolveMeta,
  resourceIdOf,
} from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { adjustScoreEverywhere } from '../steps/locations.ts';
import { readResourceOptions } from './resource-options.ts';
import { addCloneInstance, createInstance, markRemoved, readOperations } from './resources.ts';
import type { UnpackContext } from './unpack-context.ts';

/** Returns the resource that a history belongs to, creating an orphan if none is configured. */
export function findHistoryResource(
  context: UnpackContext,
  node: NodeInstance,
  history: ResourceHistory,
): ResourceInstance | undefined {
  const found = findConfigured(context, node, history.id);
  if (found === undefined && history.operations.length === 0) return undefined;
  const resource = found ?? createOrphan(context, history);
  const { container } = history;
  if (container !== undefined && resource.removed && resource.launcher === undefined) {
    resource.removedFiller = true;
    context.removedFillers.push({ resource, container });
  }
  return resource;
}

function findConfigured(
  context: UnpackContext,
  node: NodeInstance,
  id: string,
): ResourceInstance | undefined {
  const index = resourceIndex(context);
  let found = index.get(id);
  if (found?.removed && isKnownInBundle(index.get(`${id}:0`), id)) found = undefined;
  if (found === undefined) {
    // The history may belong to an anonymous clone instance, recorded under the configured id.
    const first = index.get(`${id}:0`) ?? index.get(`${resourceIdOf(id)}:0`);
    if (first !== undefined && !first.unique) found = first;
  }
  // Only primitives have histories. If the id names another kind, the history belongs to an orphan with that id.
  if (found === undefined || !found.isPrimitive) return undefined;
  const parent = found.top();
  if (parent.isClone && parent.parent?.isBundle) {
    const instance = replicaInstance(parent.parent, node);
    if (instance !== undefined && !instance.unique) {
      instance.historyId = id;
      instance.historyKnown = true;
    }
    return instance;
  }
  if (parent.isClone && !parent.unique) {
    const base = resourceIdOf(id);
    const instance = findAnonymous(context, node, parent, base);
    // A history under the instance's own id does not replace a history id that is already known.
    if (!instance.historyKnown || instance.id !== id) instance.historyId = id;
    instance.historyKnown = true;
    return instance;
  }
  return found;
}

/** Returns the index of resources by id, brought up to date. A new clone instance replaces an orphan of that id. */
function resourceIndex(context: UnpackContext): Map<string, ResourceInstance> {
  const { allResources } = context.state;
  const index = context.resourcesById;
  for (let i = context.resourcesIndexed; i < allResources.length; i++) {
    const resource = allResources[i] as ResourceInstance;
    const known = index.get(resource.id);
    const isTopLevelOrphan = known?.removed === true && known.parent === undefined;
    if (known === undefined || (isTopLevelOrphan && resource.parent !== undefined))
      index.set(resource.id, resource);
  }
  context.resourcesIndexed = allResources.length;
  return index;
}

/**
 * Returns whether a bundled instance already uses this history id. The id then refers to the bundle, so that the orphan
 * left by a surplus replica is not mixed up with another replica's history.
 */
function isKnownInBundle(first: ResourceInstance | undefined, id: string): boolean {
  if (first === undefined || !first.top(true).isBundle) return false;
  const instances = first.parent?.children ?? [];
  return instances.some(({ historyKnown, historyId }) => historyKnown && historyId === id);
}

function replicaInstance(bundle: ResourceInstance, node: NodeInstance): ResourceInstance | undefined {
  return bundle.bundle?.replicas.find((replica) => replica.node === node)?.child;
}

/**
 * Returns the anonymous clone instance that a history on a node belongs to: the one already active there, else the
 * first that is inactive and has nothing pending elsewhere, else a new orphaned instance.
 */
function findAnonymous(
  context: UnpackContext,
  node: NodeInstance,
  clone: ResourceInstance,
  base: string,
): ResourceInstance {
  let found: ResourceInstance | undefined;
  let inactive: ResourceInstance | undefined;
  let skipInactive = false;
  for (const child of clone.children) {
    const locations = currentNodes(child);
    if (locations.length > 0) {
      if (!locations.includes(node)) continue;
      const member = memberByBase(child, base);
      if (member === undefined) continue;
      if (member.runningOn.length > 0) {
        // A second history of the same clone on one node always becomes an orphan, whatever its instance number.
        skipInactive = true;
      } else {
        found = member;
        break;
      }
    } else if (!skipInactive && inactive === undefined && !child.blocked) {
      const member = memberByBase(child, base);
      if (member !== undefined && !isPendingElsewhere(child, node)) inactive = member;
    }
  }
  if (found === undefined && !skipInactive) found = inactive;
  if (
    found !== undefined &&
    found.needs !== 'fencing' &&
    found.needs !== 'unfencing' &&
    (!node.online || node.unclean) &&
    !node.unattended &&
    !node.isGuest &&
    !isUniversal(context, clone)
  ) {
    // An unclean node must not use up an instance that could start elsewhere.
    found = undefined;
  }
  return found ?? createOrphanInstance(context, clone, base);
}

function isPendingElsewhere(instance: ResourceInstance, node: NodeInstance): boolean {
  const { pendingNode, children } = instance;
  if (pendingNode !== undefined && pendingNode !== node) return true;
  return children.some((child) => isPendingElsewhere(child, node));
}

/** Returns whether `clone-max` equals the number of nodes known so far. */
function isUniversal(context: UnpackContext, clone: ResourceInstance): boolean {
  return clone.clone?.max === context.state.nodes.filter(({ late }) => !late).length;
}

function currentNodes(resource: ResourceInstance): readonly NodeInstance[] {
  if (resource.isPrimitive) return resource.runningOn;
  const nodes = new Set<NodeInstance>();
  for (const child of resource.children) for (const node of currentNodes(child)) nodes.add(node);
  return [...nodes];
}

function memberByBase(instance: ResourceInstance, base: string): ResourceInstance | undefined {
  if (instance.isPrimitive) return instance.configured.id === base ? instance : undefined;
  return instance.children.find((member) => member.configured.id === base);
}

function createOrphanInstance(
  context: UnpackContext,
  clone: ResourceInstance,
  base: string,
): ResourceInstance {
  const instance = addCloneInstance(context, clone);
  markRemoved(instance);
  return memberByBase(instance, base) ?? instance;
}

/**
 * Links orphans to the containers they ran in. This runs after all of a node's histories are unpacked, because the
 * container's history may come later. An unknown container is skipped, since the orphan's history on the next node
 * names it again.
 */
export function linkOrphansToContainers(context: UnpackContext): void {
  for (const { resource, container: id } of context.removedFillers.splice(0)) {
    const container = resourceIndex(context).get(id);
    if (container === undefined) continue;
    resource.launcher = container;
    container.launched.push(resource);
  }
}

function createOrphan(context: UnpackContext, history: ResourceHistory): ResourceInstance {
  const { state } = context;
  const configured: Primitive = {
    kind: 'primitive',
    id: history.id,
    class: history.class,
    ...(history.provider === undefined ? {} : { provider: history.provider }),
    type: history.type,
    meta: [],
    params: [],
    utilization: [],
    operations: orphanOperations(history),
  };
  const resource = createInstance(context, { kind: 'primitive', configured, parent: undefined });
  resource.standard = history.class;
  resource.provider = history.provider;
  resource.agent = history.type;
  resource.operations = readOperations(context, configured);
  resource.removed = true;
  const remote = state.nodesByName.get(history.id);
  if (remote !== undefined) remote.late = false;
  resource.meta = resolveMeta(resource.configured, undefined, context);
  readResourceOptions(context, resource);
  state.resources.push(resource);
  if (resource.isRemoteConnection) {
    const node = state.nodesByName.get(history.id);
    if (node !== undefined) {
      node.connection = resource;
      resource.remoteNode = node;
      node.shutdown = true;
      // If the remote node is still listed, it is treated like any other unseen node.
      const { startupFencing, fencingEnabled } = state.options;
      if (node.configured !== undefined || node.status !== undefined)
        node.unclean = startupFencing && fencingEnabled;
    }
  }
  if (state.options.stopRemovedResources) {
    adjustScoreEverywhere(state, resource, -INFINITY_SCORE, 'removed from the configuration');
  } else {
    resource.managed = false;
  }
  return resource;
}

/** Returns the operation definitions of an orphan, from the options stored when its instance was started. */
function orphanOperations({ id, copy }: ResourceHistory): OperationDefinition[] {
  return Object.entries(copy?.options ?? {}).map(([name, { timeout, ...others }]) => ({
    id: `${id}-${name}`,
    name,
    attributes: { interval: '0', ...(timeout === undefined ? {} : { timeout: `${timeout}ms` }), ...others },
    meta: [],
    params: [],
  }));
}
