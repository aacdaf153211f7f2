import type {
  AttributeBlock,
  ConfiguredNode,
  Constraint,
  FencingLevel,
  OperationDefinition,
  Primitive,
  Resource,
  Template,
} from '@holdfast/model';
import type { NodeOptions } from '@holdfast/node';
import { SILENCE_TOLERANCE_MS } from '@holdfast/protocol';
import type { SeededRandom } from '../world/random.ts';
import { type ClusterShape, drawRoles, drawShape, type HostRole } from './cluster-shape.ts';

/** The timing settings of every node. */
export type ClusterTiming = Pick<NodeOptions, 'heartbeatIntervalMs' | 'detectionTimeoutMs'>;

/** The topology and configuration of one seed's cluster. */
export interface ClusterDesign {
  readonly shape: ClusterShape;
  readonly roles: ReadonlyMap<string, HostRole>;
  readonly hostNames: readonly string[];
  readonly linkCount: number;
  /** Default: `DEFAULT_TIMING`. */
  readonly timing?: ClusterTiming;
  /** The silence tolerance with which the cluster is founded. */
  readonly toleranceMs: number;
  /**
   * Whether every message may be lost, duplicated or overtaken. Otherwise messages travel in ordered streams, and their
   * liveness parts also in datagrams, as between daemons.
   */
  readonly isUnordered: boolean;
  readonly fencing: boolean;
  readonly options: AttributeBlock;
  /** Further property sets. Default: none. */
  readonly moreOptions?: readonly AttributeBlock[];
  readonly templates?: readonly Template[];
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  /** Node entries of the configuration. Default: none. */
  readonly nodes?: readonly ConfiguredNode[];
  readonly resourceDefaults?: readonly AttributeBlock[];
  readonly operationDefaults?: readonly AttributeBlock[];
  readonly fencingTopology?: readonly FencingLevel[];
  /** The primitives that may be active on at most one node. */
  readonly exclusive: readonly string[];
  /** The primitives with `guarantee=availability`, to which the safety invariants do not apply. Default: none. */
  readonly available?: ReadonlySet<string>;
  /** The number of nodes on which other services and promoted roles may be active. */
  readonly limits?: ReadonlyMap<string, number>;
  /** The resources that must be active before each dependent starts. */
  readonly dependencies: ReadonlyMap<string, readonly string[]>;
}

export function block(id: string, values: Readonly<Record<string, string>>): AttributeBlock {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: `${id}-${name}`, name, value }));
  return { id, rules: [], pairs };
}

function operation(
  id: string,
  name: string,
  attributes: Readonly<Record<string, string>>,
): OperationDefinition {
  return { id, name, attributes: { interval: '0s', ...attributes }, params: [], meta: [] };
}

/** Returns a simple service with a recurring monitor. */
export function service(id: string, monitorSeconds: number): Primitive {
  return {
    kind: 'primitive',
    id,
    class: 'ocf',
    provider: 'pacemaker',
    type: 'Dummy',
    meta: [],
    params: [],
    utilization: [],
    operations: [
      operation(`${id}-start`, 'start', { timeout: '20s' }),
      operation(`${id}-stop`, 'stop', { timeout: '20s' }),
      operation(`${id}-monitor`, 'monitor', { interval: `${monitorSeconds}s`, timeout: '20s' }),
    ],
  };
}

function migratable(primitive: Primitive): Primitive {
  return { ...primitive, meta: [block(`${primitive.id}-meta`, { 'allow-migrate': 'true' })] };
}

function fenceDevice(hostNames: readonly string[]): Primitive {
  return {
    kind: 'primitive',
    id: 'power',
    class: 'stonith',
    type: 'fence_sim',
    meta: [block('power-meta', { provides: 'power' })],
    params: [block('power-params', { pcmk_host_list: hostNames.join(' '), pcmk_host_check: 'static-list' })],
    utilization: [],
    operations: [operation('power-monitor', 'monitor', { interval: '60s', timeout: '20s' })],
  };
}

/** Parts of the cluster that a scripted run fixes instead of drawing them at random. */
export interface FixedDesign extends Partial<Pick<ClusterDesign, 'toleranceMs' | 'isUnordered'>> {
  readonly shape?: ClusterShape;
  readonly hosts?: number;
  readonly fencing?: boolean;
  readonly linkCount?: number;
  readonly noQuorumPolicy?: string;
  /** Whether the configuration sets `no-quorum-policy` explicitly. */
  readonly namesPolicy?: boolean;
}

/**
 * Draws the cluster of a seed: two to seven hosts, one or two links, some resources and constraints. Unless
 * they are fixed, the tolerance and the network are those of a new cluster.
 */
export function drawClusterDesign(random: SeededRandom, fixed: FixedDesign = {}): ClusterDesign {
  const drawn = drawShape(random);
  const shape = fixed.shape ?? drawn;
  const roles = drawRoles(shape, random, fixed.hosts);
  const hostNames = [...roles.keys()];
  const fencing = fixed.fencing ?? (shape === 'pair' || (shape !== 'unsafe' && random.chance(0.85)));
  const dependencies = new Map<string, string[]>();
  const constraints: Constraint[] = [];
  const singles = Array.from({ length: random.integer(1, 3) }, (_, i) =>
    service(`r${i + 1}`, random.pick([5, 10, 30])),
  ).map((single) => (random.chance(0.5) ? migratable(single) : single));
  const members = ['data', 'address', 'web'].slice(0, random.integer(2, 3)).map((id) => service(id, 10));
  members.forEach((member, index) => {
    const before = members[index - 1];
    if (before) dependencies.set(member.id, [before.id]);
  });
  const last = members.at(-1);
  const first = singles[0];
  if (last && first && random.chance(0.5)) {
    constraints.push({
      kind: 'colocation',
      id: 'with-web',
      score: 'INFINITY',
      resource: first.id,
      withResource: 'site',
      sets: [],
    });
    constraints.push({
      kind: 'order',
      id: 'after-web',
      orderKind: 'Mandatory',
      first: 'site',
      then: first.id,
      sets: [],
    });
    dependencies.set(first.id, [last.id]);
  }
  if (singles[1]) {
    const node = random.pick(hostNames.filter((name) => !roles.get(name)?.witness));
    constraints.push({
      kind: 'location',
      id: 'prefers',
      resource: singles[1].id,
      node,
      score: '50',
      sets: [],
      rules: [],
    });
  }
  const resources: Resource[] = [
    { kind: 'group', id: 'site', meta: [], params: [], members },
    ...singles,
    ...(fencing ? [fenceDevice(hostNames)] : []),
  ];
  const drawnPolicy = random.pick(['stop', 'stop', 'freeze'] as const);
  const noQuorumPolicy = fixed.noQuorumPolicy ?? drawnPolicy;
  // Keep this draw last, so that it does not change the other draws of existing seeds.
  const isDefault = random.chance(0.5) && noQuorumPolicy === 'stop' && fixed.noQuorumPolicy === undefined;
  const namesPolicy = fixed.namesPolicy ?? !isDefault;
  const policy = shape === 'unsafe' ? 'stop' : noQuorumPolicy;
  const options = block('cib-bootstrap-options', {
    ...(shape === 'object' ? { 'witness-object': 'store' } : {}),
    'fencing-enabled': fencing ? 'true' : 'false',
    ...(shape === 'unsafe' || namesPolicy ? { 'no-quorum-policy': policy } : {}),
    ...(shape === 'unsafe' ? { 'unsafe-recovery': 'true', 'unsafe-stop-allowance': '5s' } : {}),
  });
  const exclusive = [...members, ...singles].map((resource) => resource.id);
  return {
    shape,
    roles,
    hostNames,
    linkCount: fixed.linkCount ?? random.pick([1, 2]),
    toleranceMs: fixed.toleranceMs ?? SILENCE_TOLERANCE_MS.initial,
    isUnordered: fixed.isUnordered ?? false,
    fencing,
    options,
    resources,
    constraints,
    exclusive,
    dependencies,
  };
}

/** Builds the configuration change that sets up a cluster as designed. */
export function designChange(design: ClusterDesign): unknown {
  return {
    operations: [
      { kind: 'put', entity: { kind: 'options', value: design.options } },
      ...(design.moreOptions ?? []).map((value) => ({ kind: 'put', entity: { kind: 'options', value } })),
      ...(design.templates ?? []).map((value) => ({ kind: 'put', entity: { kind: 'template', value } })),
      ...(design.nodes ?? []).map((value) => ({ kind: 'put', entity: { kind: 'node', value } })),
      ...design.resources.map((value) => ({ kind: 'put', entity: { kind: 'resource', value } })),
      ...design.constraints.map((value) => ({ kind: 'put', entity: { kind: 'constraint', value } })),
      ...(design.resourceDefaults ?? []).map((value) => ({
        kind: 'put',
        entity: { kind: 'resource-defaults', value },
      })),
      ...(design.operationDefaults ?? []).map((value) => ({
        kind: 'put',
        entity: { kind: 'operation-defaults', value },
      })),
      ...(design.fencingTopology ?? []).map((value) => ({
        kind: 'put',
        entity: { kind: 'fencing-level', value },
      })),
    ],
  };
}
