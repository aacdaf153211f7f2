import type { SeededRandom } from '@holdfast/simulator';
import { primitive, TICKET } from './plan.ts';

export interface DrawnConfiguration {
  readonly statements: readonly string[];
  readonly primitives: readonly string[];
  /** The ids of the top-level resources. */
  readonly resources: readonly string[];
  readonly hasTicket: boolean;
  /** The primitives of one resource, which has the ticket if there is one. Faults meet more often if most aim at it. */
  readonly focus: readonly string[];
}

/** A top-level resource. */
interface Unit {
  readonly id: string;
  readonly kind: 'primitive' | 'group' | 'clone' | 'database';
  readonly primitives: readonly string[];
}

const KINDS = ['primitive', 'primitive', 'primitive', 'group', 'group', 'clone', 'database'] as const;
const NAMES = ['a', 'b', 'c', 'd'];

const isSingle = ({ kind }: Unit) => kind === 'primitive' || kind === 'group';

/** Draws two to four resources. Each is tied to at most one earlier resource, so the constraints have no cycle. */
export function drawConfiguration(random: SeededRandom, nodes: readonly string[]): DrawnConfiguration {
  const units: Unit[] = [];
  for (const name of NAMES.slice(0, random.integer(2, 4))) units.push(drawUnit(random, name, units));
  const hasLoad = random.chance(0.25);
  const focus = random.pick(units);
  const hasTicket = random.chance(0.25);
  const statements = [
    ...(hasLoad ? drawCapacities(random, nodes) : []),
    ...units.flatMap((unit) => drawResource(random, unit, hasLoad)),
    ...units.flatMap((unit, at) => (at === 0 ? [] : drawTie(random, unit, random.pick(units.slice(0, at))))),
    ...units.flatMap((unit) => drawLocation(random, unit, nodes)),
    ...(hasTicket ? [`rsc_ticket ${focus.id}-ticket ${TICKET}: ${focus.id} loss-policy=stop`] : []),
  ];
  const primitives = units.flatMap((unit) => unit.primitives);
  return { statements, primitives, resources: units.map(({ id }) => id), hasTicket, focus: focus.primitives };
}

function drawUnit(random: SeededRandom, name: string, earlier: readonly Unit[]): Unit {
  // The simulator has one promotable agent.
  const kind = random.pick(
    KINDS.filter((each) => each !== 'database' || earlier.every(({ id }) => id !== 'dbs')),
  );
  const members = (count: number) => Array.from({ length: count }, (_, at) => `${name}${at + 1}`);
  if (kind === 'database') return { id: 'dbs', kind, primitives: ['db'] };
  if (kind === 'primitive') return { id: name, kind, primitives: [name] };
  return {
    id: name,
    kind,
    primitives: members(kind === 'group' ? random.integer(2, 3) : random.integer(1, 2)),
  };
}

function drawCapacities(random: SeededRandom, nodes: readonly string[]): string[] {
  const room = random.integer(1, 2);
  return [
    'property placement-strategy=utilization',
    ...nodes.map((node) => `node ${node} utilization memory=${room}`),
  ];
}

function drawResource(random: SeededRandom, unit: Unit, hasLoad: boolean): string[] {
  const { id, kind, primitives } = unit;
  const meta = `meta priority=${random.pick([0, 0, 1, 10])}`;
  const load = hasLoad && isSingle(unit) ? 'utilization memory=1 ' : '';
  const members = primitives.map((each, at) => primitive(each, at === 0 ? load : ''));
  const cloned = `${meta} notify=${random.chance(0.6)} interleave=${random.chance(0.7)}`;
  switch (kind) {
    case 'primitive':
      return [primitive(id, `${load}${meta} allow-migrate=${random.chance(0.2)}`)];
    case 'group':
      return [...members, `group ${id} ${primitives.join(' ')} ${meta}`];
    case 'clone':
      if (primitives.length === 1) return [...members, `clone ${id} ${primitives[0]} ${cloned}`];
      return [...members, `group ${id}-copy ${primitives.join(' ')}`, `clone ${id} ${id}-copy ${cloned}`];
    case 'database': {
      const monitor = `op monitor interval=4s role=Promoted on-fail=${random.pick(['restart', 'demote'])}`;
      return [primitive('db', monitor), `clone dbs db ${cloned} promotable=true`];
    }
  }
}

function drawTie(random: SeededRandom, dependent: Unit, provider: Unit): string[] {
  const { id } = dependent;
  const needsPrimary = provider.kind === 'database' && isSingle(dependent);
  const colocation = (score: string) =>
    `colocation ${id}-with ${score}: ${id} ${provider.id}${needsPrimary ? ':Promoted' : ''}`;
  const order = (kind: string) =>
    `order ${id}-after ${kind}: ${needsPrimary ? `dbs:promote ${id}:start` : `${provider.id} ${id}`}`;
  const stacked = [colocation('inf'), order('Mandatory')];
  const loose = [[], [order('Optional')]];
  if (!isSingle(dependent))
    return random.pick([...loose, isSingle(provider) ? [order('Mandatory')] : stacked]);
  const ties = [...loose, stacked, stacked, [colocation('inf')], [order('Mandatory')]];
  return random.pick(
    isSingle(provider) ? [...ties, [order('Serialize')], [colocation('-inf')], [colocation('-inf')]] : ties,
  );
}

function drawLocation(random: SeededRandom, unit: Unit, nodes: readonly string[]): string[] {
  const score = random.pick(['', '', '-inf', ...(isSingle(unit) ? ['100', '100', '100'] : [''])]);
  return score === '' ? [] : [`location ${unit.id}-place ${unit.id} ${score}: ${random.pick(nodes)}`];
}
