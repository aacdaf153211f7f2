import type { AttributeBlock, Clone, Constraint, Primitive, Resource } from '@holdfast/model';
import type { ClusterDesign, SeededRandom } from '@holdfast/simulator';

/** The possible capacities of a node and utilizations of a service, in the same unit. */
const CAPACITIES = [2, 3, 4] as const;
const UTILIZATIONS = [1, 1, 2] as const;

function block(id: string, values: Readonly<Record<string, string>>): AttributeBlock {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: `${id}-${name}`, name, value }));
  return { id, rules: [], pairs };
}

/**
 * Adds random obstacles to recovery to a design: bans, anti-colocation, small node capacities, a clone with few
 * instances, a low migration threshold, and fence devices that cover only some nodes.
 */
export function constrainDesign(drawn: ClusterDesign, random: SeededRandom): ClusterDesign {
  const hosts = drawn.hostNames.filter((name) => !drawn.roles.get(name)?.witness);
  const sized = random.chance(0.4);
  const strict = random.chance(0.5);
  const resources = drawn.resources.map((each) => {
    if (each.kind === 'group')
      return { ...each, members: each.members.map((one) => withMigrationThreshold(one, strict)) };
    if (each.kind !== 'primitive') return each;
    if (each.class === 'stonith') return random.chance(0.2) ? withPartialHostList(each, hosts, random) : each;
    return withMigrationThreshold(sized ? withUtilization(each, random.pick(UTILIZATIONS)) : each, strict);
  });
  const clones = random.chance(0.5) ? [cache(random.pick([1, 2, 7]))] : [];
  const placed = [...resources.filter((each) => !isDevice(each)), ...clones].map(({ id }) => id);
  const nodesWithCapacity = hosts.map((name) => ({
    id: name,
    name,
    attributes: [],
    utilization: [block(`${name}-room`, { slots: String(random.pick(CAPACITIES)) })],
  }));
  // A transition may lead to another at the next recheck. A short interval lets the test observe that.
  const options = {
    'cluster-recheck-interval': '10s',
    ...(sized ? { 'placement-strategy': random.pick(['utilization', 'balanced'] as const) } : {}),
  };
  return {
    ...drawn,
    options: { ...drawn.options, pairs: [...drawn.options.pairs, ...block('more', options).pairs] },
    resources: [...resources, ...clones],
    constraints: [...drawn.constraints, ...bans(placed, hosts, random), ...antiColocation(resources, random)],
    ...(sized ? { nodes: nodesWithCapacity } : {}),
  };
}

function isDevice(resource: Resource): boolean {
  return resource.kind === 'primitive' && resource.class === 'stonith';
}

/** Sets `migration-threshold=1` if `strict`, so that one failure bans the node. */
function withMigrationThreshold(one: Primitive, strict: boolean): Primitive {
  if (!strict) return one;
  return { ...one, meta: [...one.meta, block(`${one.id}-strict`, { 'migration-threshold': '1' })] };
}

function withUtilization(one: Primitive, slots: number): Primitive {
  return { ...one, utilization: [block(`${one.id}-takes`, { slots: String(slots) })] };
}

function withPartialHostList(device: Primitive, hosts: readonly string[], random: SeededRandom): Primitive {
  const reached = hosts.filter(() => random.chance(0.6));
  const values = { pcmk_host_list: reached.join(' ') || 'nobody', pcmk_host_check: 'static-list' };
  return { ...device, params: [block('power-params', values)] };
}

function cache(most: number): Clone {
  const child: Primitive = {
    kind: 'primitive',
    id: 'cache',
    class: 'ocf',
    provider: 'pacemaker',
    type: 'Dummy',
    meta: [],
    params: [],
    utilization: [],
    operations: [
      { id: 'cache-watch', name: 'monitor', attributes: { interval: '10s' }, params: [], meta: [] },
    ],
  };
  return {
    kind: 'clone',
    id: 'cache-clone',
    meta: [block('cache-meta', { 'clone-max': String(most) })],
    params: [],
    child,
  };
}

function bans(placed: readonly string[], hosts: readonly string[], random: SeededRandom): Constraint[] {
  return placed.flatMap((resource) =>
    hosts
      .filter(() => random.chance(0.2))
      .map((node): Constraint => {
        const id = `ban-${resource}-${node}`;
        return { kind: 'location', id, resource, node, score: '-INFINITY', rules: [], sets: [] };
      }),
  );
}

/** Randomly returns a constraint that keeps two primitives on different nodes. */
function antiColocation(resources: readonly Resource[], random: SeededRandom): Constraint[] {
  const singles = resources.filter((each) => each.kind === 'primitive' && !isDevice(each));
  const [one, other] = singles.slice(-2);
  if (!one || !other || one === other || !random.chance(0.4)) return [];
  const pair = { resource: other.id, withResource: one.id };
  return [{ kind: 'colocation', id: 'apart', score: '-INFINITY', ...pair, sets: [] }];
}
