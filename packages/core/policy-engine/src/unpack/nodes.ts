import {
  type Bundle,
  type ClusterInformation,
  type ConfiguredNode,
  evaluateBlocks,
  integerOr,
  isTrue,
  mergeTemplate,
  type Primitive,
  type Resource,
  type ResourceHistory,
  scoreOr,
} from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import { NodeInstance, type NodeKind } from '../state/node-instance.ts';
import { replicaCount } from './replica-count.ts';
import type { UnpackContext } from './unpack-context.ts';

interface NodeSpec {
  readonly id: string;
  readonly name: string;
  readonly kind: NodeKind;
  readonly configured: ConfiguredNode | undefined;
  readonly bundle: boolean;
  /** Whether the node is known only from a history, so that it is ignored while resources are unpacked. */
  readonly late?: boolean;
}

/** Creates all cluster, remote, guest and bundle nodes, sorted by name with numbers compared by value. */
export function unpackNodes(context: UnpackContext): void {
  const { state } = context;
  const specs = collectNodeSpecs(state.input, context);
  specs.sort((a, b) => compareNodeNames(a.name, b.name));
  for (const spec of specs) {
    const node = new NodeInstance({ index: state.nodes.length, ...spec });
    node.bundleNode = spec.bundle;
    // Pacemaker leaves the key unset here, so its colocations treat all never-seen remote nodes as one node.
    if (!state.pacemakerCompatible) node.colocationKey = node.name;
    if (spec.bundle) node.baseScore = -1_000_000;
    else node.baseScore = scoreOr(spec.configured?.score, 0);
    state.nodes.push(node);
    state.nodesById.set(node.id, node);
    if (!state.nodesByName.has(node.name)) state.nodesByName.set(node.name, node);
    if (spec.configured !== undefined || (!spec.bundle && !spec.late)) context.nodesSeen++;
    initializeNode(context, node);
  }
}

function initializeNode(context: UnpackContext, node: NodeInstance): void {
  const { state } = context;
  const { header } = state.input;
  if (node.kind === 'cluster' && header['dc-uuid'] === node.id) {
    state.dc = node;
    node.isDc = true;
  }
  if (node.kind === 'remote') state.haveRemoteNodes = true;
  // With `startup-fencing`, a cluster node is unclean until its status has been seen.
  node.unclean = node.kind === 'cluster' && state.options.startupFencing && state.options.fencingEnabled;
  node.attributes.set('#kind', node.kind === 'remote' ? 'remote' : 'cluster');
  // A remote node that is not in the node configuration has no attributes until its status is unpacked.
  if (node.configured === undefined) return;
  setBuiltInAttributes(state, node);
  const rule = { ...context.baseRule, nodeAttributes: node.attributes };
  const { references } = context;
  evaluateBlocks(node.configured?.attributes ?? [], rule, { references, into: node.attributes });
  setSiteName(state, node);
  const utilization = evaluateBlocks(node.configured?.utilization ?? [], rule, { references });
  for (const [name, value] of utilization) node.utilization.set(name, integerOr(value, 0));
}

/** Sets the built-in node attributes that rules can use, such as `#uname` and `#id`. */
export function setBuiltInAttributes(state: ClusterState, node: NodeInstance): void {
  node.attributes.set('#uname', node.name);
  node.colocationKey = node.name;
  node.attributes.set('#id', node.id);
  node.attributes.set('#is_dc', node.isDc ? 'true' : 'false');
  if (state.options.clusterName !== undefined)
    node.attributes.set('#cluster-name', state.options.clusterName);
}

/** Sets `#site-name` from the `site-name` attribute, or else from the cluster name. */
export function setSiteName(state: ClusterState, node: NodeInstance): void {
  const site = node.attributes.get('site-name') ?? state.options.clusterName;
  if (site !== undefined) node.attributes.set('#site-name', site);
}

function collectNodeSpecs(input: ClusterInformation, context: UnpackContext): NodeSpec[] {
  const specs = new Map<string, NodeSpec>();
  const byName = new Set<string>();
  const add = (spec: NodeSpec): void => {
    if (byName.has(spec.name) || specs.has(spec.id)) return;
    specs.set(spec.id, spec);
    byName.add(spec.name);
  };
  for (const configured of input.configuration.nodes) {
    if (configured.type === 'ping') continue;
    const kind = configured.type === 'remote' ? 'remote' : 'cluster';
    add({ id: configured.id, name: configured.name, kind, configured, bundle: false });
  }
  const remote = (name: string, bundle: boolean): void =>
    add({ id: name, name, kind: 'remote', configured: undefined, bundle });
  // Cloned resources cannot define remote or guest nodes, because each such node must be unique.
  const notCloned = input.configuration.resources.filter(({ kind }) => kind !== 'clone');
  for (const primitive of allPrimitives(notCloned)) {
    const expanded = mergeTemplate(primitive, context);
    if (isRemoteAgent(expanded)) remote(expanded.id, false);
    const guest = guestName(expanded, context);
    if (guest !== undefined) remote(guest, false);
  }
  for (const resource of input.configuration.resources) {
    if (resource.kind !== 'bundle') continue;
    for (const name of bundleNodeNames(context, resource)) {
      // A replica may already be listed as a configured node, to hold permanent attributes.
      const configured = [...specs.values()].find((spec) => spec.name === name);
      if (configured) specs.set(configured.id, { ...configured, kind: 'remote', bundle: true });
      else remote(name, true);
    }
  }
  const configuredIds = new Set([...allPrimitives(input.configuration.resources)].map(({ id }) => id));
  for (const { resources } of input.status.nodes) {
    for (const { id } of connectionsAmong(resources)) {
      // Skip ids that are still configured. Such a resource has a different agent and is no longer a connection.
      if (!configuredIds.has(id))
        add({ id, name: id, kind: 'remote', configured: undefined, bundle: false, late: true });
    }
  }
  return [...specs.values()];
}

/** Returns the histories of remote connections. Those without operations do not count, even if they hold a lock. */
function connectionsAmong(histories: readonly ResourceHistory[]): readonly ResourceHistory[] {
  return histories.filter(
    ({ type, class: standard, provider, operations }) =>
      type === 'remote' && standard === 'ocf' && provider === 'pacemaker' && operations.length > 0,
  );
}

/** Returns the names of the guest nodes of a bundle's replicas. */
export function bundleNodeNames(context: UnpackContext, bundle: Bundle): string[] {
  if (bundle.child === undefined) return [];
  return Array.from({ length: replicaCount(context, bundle) }, (_unused, i) => `${bundle.id}-${i}`);
}

/** Yields every configured primitive outside bundles, including those in groups and clones. */
function* allPrimitives(resources: readonly Resource[]): Iterable<Primitive> {
  for (const resource of resources) {
    const inner = resource.kind === 'clone' ? resource.child : resource;
    if (inner.kind === 'primitive') yield inner;
    else if (inner.kind === 'group') yield* inner.members;
  }
}

function isRemoteAgent(primitive: Primitive): boolean {
  if (primitive.class !== 'ocf' || primitive.provider !== 'pacemaker' || primitive.type !== 'remote')
    return false;
  return true;
}

function guestName(primitive: Primitive, context: UnpackContext): string | undefined {
  const meta = evaluateBlocks(primitive.meta, context.baseRule, { references: context.references });
  return meta.get('remote-node');
}

/** Compares names with runs of digits taken as numbers, ignoring case. */
function compareNodeNames(a: string, b: string): number {
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    if (isDigit(a, i) && isDigit(b, j)) {
      const startI = i;
      const startJ = j;
      while (isDigit(a, i)) i++;
      while (isDigit(b, j)) j++;
      const difference = Number(a.slice(startI, i)) - Number(b.slice(startJ, j));
      if (difference !== 0) return difference;
      continue;
    }
    const difference = a.charAt(i).toLowerCase().charCodeAt(0) - b.charAt(j).toLowerCase().charCodeAt(0);
    if (difference !== 0) return difference;
    i++;
    j++;
  }
  return a.length - i - (b.length - j);
}

function isDigit(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  return code >= 48 && code <= 57;
}

export function attributeIsTrue(node: NodeInstance, name: string): boolean {
  return isTrue(node.attributes.get(name));
}
