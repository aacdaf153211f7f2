import type { Constraint, Group, Primitive, Resource } from '@holdfast/model';
import { GENERATED_NOW } from '../generated-now.ts';
import type { RandomChoices } from '../random.ts';
import { allPrimitives, type Cluster, type Mutable, setPair } from './mutable-cluster.ts';

type Variation = (random: RandomChoices, cluster: Cluster) => void;

/** Structural changes that administrators make to a live cluster, plus migration outcomes and node losses. */
const STRUCTURAL: readonly Variation[] = [
  addConstraint,
  addConstraint,
  addConstraint,
  addCliConstraint,
  addMember,
  takeOutMember,
  reorderMembers,
  toggleClone,
  resizeBundle,
  addResource,
  addMigrationRecords,
  takeNodeOffline,
  drainNode,
];

export function varyStructure(random: RandomChoices, cluster: Cluster): void {
  const count = random.integer(1, 3);
  for (let i = 0; i < count; i++) random.pick(STRUCTURAL)(random, cluster);
}

/** Adds a colocation, an ordering or both between two random resources. */
function addConstraint(random: RandomChoices, { configuration }: Cluster): void {
  const { resources, constraints } = configuration;
  const [one, other] = [random.pick(resources).id, random.pick(resources).id];
  if (one === other) return;
  const id = `new${constraints.length}`;
  const score = random.pick(['INFINITY', 'INFINITY', '-INFINITY', '100', '-100', '1']);
  const role = random.chance(0.2) ? { role: 'Promoted' } : {};
  const withRole = random.chance(0.2) ? { withRole: 'Promoted' } : {};
  const orderKind = random.pick(['Mandatory', 'Mandatory', 'Optional', 'Serialize']);
  const roles = random.chance(0.2) ? { firstAction: 'promote', thenAction: 'start' } : {};
  const added: Mutable<Constraint>[] = random.pick([
    [{ kind: 'colocation', id, resource: one, withResource: other, score, sets: [], ...role, ...withRole }],
    [{ kind: 'order', id, first: one, then: other, orderKind, sets: [], ...roles }],
    [
      { kind: 'colocation', id, resource: other, withResource: one, score: 'INFINITY', sets: [] },
      { kind: 'order', id: `${id}-order`, first: one, then: other, sets: [] },
    ],
  ]);
  constraints.push(...added);
}

/** Adds a location constraint like those that the `move`, `ban` and `prefer` commands create. */
function addCliConstraint(random: RandomChoices, { configuration }: Cluster): void {
  const { resources, nodes, constraints } = configuration;
  const resource = random.pick(resources).id;
  const node = random.pick(nodes).name;
  const score = random.pick(['INFINITY', '-INFINITY', '50', '-50']);
  const role = random.chance(0.2) ? { role: 'Promoted' } : {};
  const id = `cli-${constraints.length}`;
  constraints.push({ kind: 'location', id, resource, node, score, sets: [], rules: [], ...role });
}

function groupsOf({ configuration }: Cluster): Mutable<Group>[] {
  return configuration.resources.flatMap((each) => {
    if (each.kind === 'group') return [each];
    return each.kind === 'clone' && each.child.kind === 'group' ? [each.child] : [];
  });
}

function newPrimitive({ configuration }: Cluster): Mutable<Primitive> {
  const id = `added${configuration.resources.length}`;
  const monitor = {
    id: `${id}-monitor`,
    name: 'monitor',
    attributes: { interval: '10s' },
    params: [],
    meta: [],
  };
  return {
    kind: 'primitive',
    id,
    class: 'ocf',
    provider: 'pacemaker',
    type: 'Dummy',
    meta: [],
    params: [],
    utilization: [],
    operations: [monitor],
  };
}

/**
 * Returns whether a resource creates a remote or guest node. Pacemaker creates no node for a connection inside a group
 * or clone, and produces no output if that node is listed.
 */
function createsNode(resource: Mutable<Resource>): boolean {
  return /"(remote|remote-node)"/.test(JSON.stringify(resource));
}

/** Adds a member to a group: a new primitive, or a top-level one that may already be running. */
function addMember(random: RandomChoices, cluster: Cluster): void {
  const { configuration } = cluster;
  const groups = groupsOf(cluster);
  if (groups.length === 0) return;
  const group = random.pick(groups);
  const alone = configuration.resources.filter(
    (each) => each.kind === 'primitive' && each.class !== 'stonith' && !createsNode(each),
  );
  const member = alone.length > 0 && random.chance(0.5) ? random.pick(alone) : newPrimitive(cluster);
  if (member.kind !== 'primitive' || group.members.some(({ id }) => id === member.id)) return;
  configuration.resources = configuration.resources.filter((each) => each !== member);
  group.members.splice(random.integer(0, group.members.length), 0, member);
}

function takeOutMember(random: RandomChoices, cluster: Cluster): void {
  const groups = groupsOf(cluster).filter(({ members }) => members.length > 1);
  if (groups.length === 0) return;
  const { members } = random.pick(groups);
  cluster.configuration.resources.push(...members.splice(random.integer(0, members.length - 1), 1));
}

function reorderMembers(random: RandomChoices, cluster: Cluster): void {
  const groups = groupsOf(cluster);
  if (groups.length > 0) random.pick(groups).members.reverse();
}

/** Clones or unclones a random resource and updates the constraints that name it. */
function toggleClone(random: RandomChoices, { configuration }: Cluster): void {
  const { resources, constraints } = configuration;
  const at = random.integer(0, resources.length - 1);
  const resource = resources[at] as Mutable<Resource>;
  if (resource.kind === 'clone') {
    const { id, child } = resource;
    resources[at] = child;
    const text = JSON.stringify(constraints).replaceAll(`"${id}"`, `"${child.id}"`);
    configuration.constraints = JSON.parse(text);
  } else if (resource.kind !== 'bundle' && !createsNode(resource)) {
    const id = `${resource.id}-clone`;
    const clone: Mutable<Resource> = { kind: 'clone', id, meta: [], params: [], child: resource };
    setPair(clone.meta, `${id}-meta`, 'interleave', random.pick(['true', 'false']));
    resources[at] = clone;
    const text = JSON.stringify(constraints).replaceAll(`"${resource.id}"`, `"${id}"`);
    configuration.constraints = JSON.parse(text);
  }
}

function resizeBundle(random: RandomChoices, { configuration }: Cluster): void {
  const bundles = configuration.resources.filter((each) => each.kind === 'bundle');
  if (bundles.length === 0) return;
  const { attributes } = random.pick(bundles).container;
  attributes[random.pick(['replicas', 'replicas', 'replicas-per-host', 'promoted-max'])] = random.pick([
    '1',
    '2',
    '4',
  ]);
}

function addResource(random: RandomChoices, cluster: Cluster): void {
  const { resources } = cluster.configuration;
  resources.splice(random.integer(0, resources.length), 0, newPrimitive(cluster));
}

/** Adds the records of a successful, failed or partial live migration of a resource. */
function addMigrationRecords(random: RandomChoices, cluster: Cluster): void {
  const { status } = cluster;
  const members = status.nodes.filter(({ remoteNode }) => !remoteNode);
  const sources = members.filter(({ resources }) =>
    resources.some(({ operations }) => operations.length > 0),
  );
  if (members.length < 2 || sources.length === 0) return;
  const source = random.pick(sources);
  const target = random.pick(members.filter((each) => each !== source));
  const history = random.pick(source.resources.filter(({ operations }) => operations.length > 0));
  const like = history.operations.at(-1);
  const primitive = allPrimitives(cluster).find(({ id }) => id === history.id);
  if (like === undefined || primitive === undefined) return;
  setPair(primitive.meta, `${primitive.id}-meta`, 'allow-migrate', 'true');
  const record = (operation: string, callId: number, rcCode: number) => ({
    ...like,
    id: `${history.id}_${operation}_0`,
    operation,
    operationKey: `${history.id}_${operation}_0`,
    intervalMs: 0,
    callId,
    rcCode,
    opStatus: rcCode === 0 ? 0 : 4,
    transitionKey: '5:5:0:11111111-2222-3333-4444-555555555555',
    transitionMagic: `${rcCode === 0 ? 0 : 4}:${rcCode};5:5:0:11111111-2222-3333-4444-555555555555`,
    lastRcChange: GENERATED_NOW - 100,
    migrateSource: source.name,
    migrateTarget: target.name,
  });
  const leaving = record('migrate_to', like.callId + 1, random.pick([0, 0, 1]));
  // A history has only one record per operation.
  history.operations = [...history.operations.filter(({ id }) => id !== leaving.id), leaving];
  if (random.chance(0.3)) return;
  const there = {
    ...history,
    operations: [{ ...record('migrate_from', 50, random.pick([0, 0, 1])), onNode: target.name }],
  };
  target.resources = [...target.resources.filter(({ id }) => id !== history.id), there];
}

/** Takes a cluster node offline, either unexpectedly or by a clean shutdown. */
function takeNodeOffline(random: RandomChoices, { status }: Cluster): void {
  const members = status.nodes.filter(({ remoteNode }) => !remoteNode);
  if (members.length === 0) return;
  const expected = random.pick(['member', 'down']);
  Object.assign(random.pick(members), { inCcm: 'false', crmd: 'offline', join: 'down', expected });
}

/** Puts a node in standby or requests its shutdown, as before host maintenance. */
function drainNode(random: RandomChoices, { configuration, status }: Cluster): void {
  const { id, name, attributes } = random.pick(configuration.nodes);
  if (random.chance(0.5)) setPair(attributes, `nodes-${id}`, 'standby', 'on');
  else {
    const state = status.nodes.find((each) => each.name === name);
    if (state) setPair(state.transientAttributes, `status-${id}`, 'shutdown', String(GENERATED_NOW - 5));
  }
}
