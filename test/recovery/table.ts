/** The cells of the recovery table (L12). Nothing in this folder depends on how a cluster is run: see `cluster.ts`. */

export interface Setup {
  /** The nodes that run resources. */
  readonly dataNodes: number;
  readonly hasWitness?: boolean;
  /** `devices`: every data node has a power device of its own. */
  readonly fencing: 'devices' | 'watchdogs' | 'none';
  readonly hasObjectStore?: boolean;
}

const setups = {
  'two-devices': { dataNodes: 2, fencing: 'devices' },
  'two-witness': { dataNodes: 2, fencing: 'devices', hasWitness: true },
  'two-s3': { dataNodes: 2, fencing: 'watchdogs', hasObjectStore: true },
  'two-unfenced': { dataNodes: 2, fencing: 'none' },
  'three-devices': { dataNodes: 3, fencing: 'devices' },
  'three-watchdogs': { dataNodes: 3, fencing: 'watchdogs' },
  five: { dataNodes: 5, fencing: 'devices' },
} as const;
export type SetupName = keyof typeof setups;
export const SETUPS: Readonly<Record<SetupName, Setup>> = setups;

/** What is wrong with the affected node for the whole run. README.md describes each. */
export const CONDITIONS = [
  'none',
  'read-only-disk',
  'hanging-disk',
  'small-mtu',
  'one-way-path',
  'lossy-path',
  'dead-device',
  'slow-store',
  'off',
  'drained',
  'removed',
  'wrong-clock',
] as const;
export type Condition = (typeof CONDITIONS)[number];

/** The role that the affected node has when the condition begins. */
export const PLACES = ['leader', 'active', 'idle'] as const;
export type Place = (typeof PLACES)[number];

/** The routine events. README.md describes each. */
export const EVENTS = [
  'restart',
  'reboot',
  'pause',
  'change',
  'new-guarantee',
  'standby',
  'peer-loss',
  'own-loss',
] as const;
export type RoutineEvent = (typeof EVENTS)[number];

export interface Cell {
  readonly setup: SetupName;
  readonly condition: Condition;
  readonly place: Place;
  readonly event: RoutineEvent;
}

export interface Service {
  readonly id: string;
  readonly guarantee: 'exclusivity' | 'availability';
  /** The node on which it starts. Stickiness keeps it wherever it runs later. */
  readonly node: string;
}

/** The nodes and services with which a cell begins. The first node is the leader, and a witness is the last. */
export interface Layout {
  readonly nodes: readonly string[];
  readonly witness: string | undefined;
  /** The node that has the condition. */
  readonly affected: string;
  /** Another data node: the far end of a bad path, and the subject of most events. */
  readonly peer: string;
  readonly services: readonly Service[];
}

export function nameOf({ setup, condition, place, event }: Cell): string {
  return `${setup}/${condition}/${place}/${event}`;
}

/** Returns whether the affected host is switched off from the start. */
export function isAbsent({ condition }: Cell): boolean {
  return condition === 'off' || condition === 'removed';
}

function exists(cell: Cell): boolean {
  const { fencing, hasObjectStore = false } = SETUPS[cell.setup];
  if (cell.condition === 'dead-device') return fencing === 'devices';
  if (cell.condition === 'slow-store') return hasObjectStore;
  return !isAbsent(cell) || cell.event !== 'own-loss';
}

export const CELLS: readonly Cell[] = (Object.keys(SETUPS) as SetupName[])
  .flatMap((setup) =>
    CONDITIONS.flatMap((condition) =>
      PLACES.flatMap((place) => EVENTS.map((event) => ({ setup, condition, place, event }))),
    ),
  )
  .filter(exists);

/** Of two data nodes, the leader is also the active one, unless the condition is on an active follower. */
export function layoutOf({ setup, place, event }: Cell): Layout {
  const { dataNodes, hasWitness = false } = SETUPS[setup];
  const nodes = Array.from({ length: dataNodes + Number(hasWitness) }, (_, at) => `n${at + 1}`);
  const leader = 'n1';
  const active = dataNodes === 2 && place !== 'active' ? leader : 'n2';
  const affected = { leader, active, idle: `n${dataNodes}` }[place];
  const services: Service[] = [
    { id: 'db', guarantee: 'exclusivity', node: active },
    { id: 'mail', guarantee: 'exclusivity', node: active },
    { id: 'web', guarantee: 'exclusivity', node: leader },
    { id: 'address', guarantee: 'availability', node: active },
  ];
  if (event === 'new-guarantee') services.push({ id: 'job', guarantee: 'availability', node: active });
  const peer = [active, leader, 'n2'].find((node) => node !== affected) as string;
  return { nodes, witness: hasWitness ? nodes.at(-1) : undefined, affected, peer, services };
}

function pairsOf({ setup, condition, place, event }: Cell): string[] {
  const values = [setup, condition, place, event];
  return values.flatMap((one, at) => values.slice(at + 1).map((other) => `${one} ${other}`));
}

/** Returns a few cells in which any two values of different dimensions meet at least once, chosen greedily. */
export function coveringSample(): Cell[] {
  const candidates = CELLS.map((cell) => ({ cell, pairs: pairsOf(cell) }));
  const open = new Set(candidates.flatMap(({ pairs }) => pairs));
  const sample: Cell[] = [];
  while (open.size > 0) {
    const gains = candidates.map(({ pairs }) => pairs.filter((pair) => open.has(pair)).length);
    const best = candidates[gains.indexOf(Math.max(...gains))] as (typeof candidates)[number];
    for (const pair of best.pairs) open.delete(pair);
    sample.push(best.cell);
  }
  return sample;
}

/** Draws one cell for each condition, such that every setup, place and event occurs too. `random` is in [0, 1). */
export function smallSample(random: () => number): Cell[] {
  const countValues = (cells: readonly Cell[]) => new Set(cells.flatMap((cell) => Object.values(cell))).size;
  const valueCount = countValues(CELLS);
  const groups = CONDITIONS.map((condition) => CELLS.filter((cell) => cell.condition === condition));
  // About one draw in fifty has every value.
  for (;;) {
    const sample = groups.map((cells) => cells[Math.floor(random() * cells.length)] as Cell);
    if (countValues(sample) === valueCount) return sample;
  }
}
