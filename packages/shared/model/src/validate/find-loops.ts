import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import type { ColocationConstraint, OrderConstraint, ResourceSet } from '../configuration/constraint.ts';
import { LIMITS } from '../limits.ts';
import type { Finding } from './finding.ts';

interface Edge {
  readonly to: string;
  readonly constraint: OrderConstraint | ColocationConstraint;
}

/**
 * Finds cycles of mandatory orderings or colocations. They are allowed, but cause a warning because the resources in a
 * cycle cannot be scheduled. Optional and Serialize orderings cannot block and are ignored.
 */
export function findLoops(configuration: Configuration): Finding[] {
  const orders = new Map<string, Edge[]>();
  const colocations = new Map<string, Edge[]>();
  for (const constraint of configuration.constraints)
    if (constraint.kind === 'order') addOrder(constraint, orders);
    else if (constraint.kind === 'colocation' && isMandatory(constraint))
      addColocation(constraint, colocations);
  return [...loopsIn(orders, 'ordering'), ...loopsIn(colocations, 'colocation')];
}

function addOrder(order: OrderConstraint, graph: Map<string, Edge[]>): void {
  if ((order.orderKind ?? 'Mandatory').toLowerCase() !== 'mandatory' || order.score === '0') return;
  if (order.first !== undefined && order.then !== undefined) {
    const action = order.firstAction ?? 'start';
    connect(graph, `${order.first} ${action}`, `${order.then} ${order.thenAction ?? action}`, order);
  }
  addSets(order.sets, order, graph, (set) => set.attributes.action ?? 'start');
}

function addColocation(colocation: ColocationConstraint, graph: Map<string, Edge[]>): void {
  const { resource, withResource } = colocation;
  if (resource !== undefined && withResource !== undefined)
    connect(
      graph,
      `${resource} ${colocation.role ?? ''}`,
      `${withResource} ${colocation.withRole ?? ''}`,
      colocation,
    );
}

function isMandatory(colocation: ColocationConstraint): boolean {
  return /^\+?inf/i.test(colocation.score ?? '');
}

function addSets(
  sets: readonly ResourceSet[],
  constraint: OrderConstraint,
  graph: Map<string, Edge[]>,
  action: (set: ResourceSet) => string,
): void {
  let before: { readonly set: ResourceSet; readonly members: readonly string[] } | undefined;
  for (const set of sets) {
    const members = set.members.map((each) => `${each} ${action(set)}`);
    if (set.attributes.sequential !== 'false')
      for (const [index, from] of members.slice(0, -1).entries())
        connect(graph, from, members[index + 1] ?? '', constraint);
    for (const from of before?.members ?? []) for (const to of members) connect(graph, from, to, constraint);
    before = { set, members };
  }
}

function connect(graph: Map<string, Edge[]>, from: string, to: string, constraint: Edge['constraint']): void {
  const edges = graph.get(from);
  if (edges) edges.push({ to, constraint });
  else graph.set(from, [{ to, constraint }]);
}

/** Reports each cycle found by a depth-first search, up to the reporting limit. Visits each vertex once. */
function loopsIn(graph: ReadonlyMap<string, readonly Edge[]>, noun: string): Finding[] {
  const findings: Finding[] = [];
  const finished = new Set<string>();
  for (const start of graph.keys()) {
    const path: { place: string; next: number }[] = [];
    const onPath = new Set<string>();
    const enter = (place: string): void => {
      path.push({ place, next: 0 });
      onPath.add(place);
    };
    if (!finished.has(start)) enter(start);
    for (let top = path.at(-1); top && findings.length < LIMITS.reportedProblems; top = path.at(-1)) {
      const edge = graph.get(top.place)?.[top.next++];
      if (!edge) {
        path.pop();
        onPath.delete(top.place);
        finished.add(top.place);
      } else if (onPath.has(edge.to)) {
        const loop = path.slice(path.findIndex((each) => each.place === edge.to)).map((each) => each.place);
        findings.push(loopFinding(edge, [...loop, edge.to], noun));
      } else if (!finished.has(edge.to)) enter(edge.to);
    }
  }
  return findings;
}

function loopFinding({ constraint }: Edge, loop: readonly string[], noun: string): Finding {
  const shown = loop.length > 8 ? [...loop.slice(0, 7), '...'] : loop;
  return {
    level: 'warning',
    entity: entityKey({ kind: 'constraint', value: constraint }),
    id: constraint.id,
    problem: `${constraint.id} creates a cycle of ${noun}s: ${shown.map((each) => each.trim()).join(' -> ')}`,
  };
}
