import type { Synapse } from '@holdfast/model';
import { type NodeInstance, type ResourceInstance, Role } from '@holdfast/policy-engine';
import { computeStableTransition, playGraph, type Simulation } from '@holdfast/what-if';

/** An invariant that every simulated transition must satisfy, for any cluster. */
export interface Property {
  readonly name: string;
  /** Returns the violations of the property. */
  check(simulation: Simulation): string[];
}

const INFINITY_SCORE = 1_000_000;

function key({ action }: Synapse): string {
  return action.internalOperationKey ?? action.operationKey;
}

/** Checks that resource actions go only to online nodes. Remote and guest nodes may come up mid-transition. */
function onlyNodesThatAreUp({ current, result }: Simulation): string[] {
  return result.graph.synapses.flatMap(({ action }) => {
    if (action.kind !== 'resource' || action.onNode === undefined) return [];
    const node = current.nodesByName.get(action.onNode);
    const up = node === undefined || node.kind === 'remote' || node.online;
    return up ? [] : [`${action.operationKey} on ${action.onNode}, which is down`];
  });
}

/** Checks that the start of a resource waits, directly or indirectly, for each of its stops. */
function stopBeforeStart({ result }: Simulation): string[] {
  const byId = new Map(result.graph.synapses.map((synapse) => [synapse.action.id, synapse]));
  const stops = new Map<string, Synapse[]>();
  for (const synapse of result.graph.synapses) {
    const { operation, kind } = synapse.action;
    if (operation !== 'stop' || kind !== 'resource') continue;
    stops.set(key(synapse), [...(stops.get(key(synapse)) ?? []), synapse]);
  }
  return result.graph.synapses.flatMap((synapse) => {
    const { operation, kind } = synapse.action;
    if (operation !== 'start' || kind !== 'resource') return [];
    const own = stops.get(key(synapse).replace(/_start_0$/, '_stop_0')) ?? [];
    const before = own.length === 0 ? undefined : allBefore(synapse, byId);
    return own
      .filter((stop) => !before?.has(stop.action.id))
      .map((stop) => `${key(synapse)} and ${key(stop)}`);
  });
}

function allBefore(synapse: Synapse, byId: ReadonlyMap<number, Synapse>): Set<number> {
  const found = new Set<number>();
  const open = [...synapse.inputs];
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    if (found.has(id)) continue;
    found.add(id);
    open.push(...(byId.get(id)?.inputs ?? []));
  }
  return found;
}

/** Returns whether the scheduler controls a resource: managed, not blocked and not in maintenance. */
function isControlled(resource: ResourceInstance | undefined): boolean {
  return resource?.managed === true && !resource.blocked && !resource.maintenance;
}

function primitives(simulation: Simulation): { before: ResourceInstance; after: ResourceInstance }[] {
  const after = new Map(simulation.revised.allResources.map((resource) => [resource.id, resource]));
  return simulation.result.state.allResources.flatMap((before) => {
    const other = after.get(before.id);
    return before.isPrimitive && other !== undefined ? [{ before, after: other }] : [];
  });
}

/** Returns the online, clean nodes on which a resource is active. */
function activeNodes(resource: ResourceInstance): NodeInstance[] {
  return resource.runningOn.filter((node) => node.online && !node.unclean);
}

function neverMultiplyActive(simulation: Simulation): string[] {
  return primitives(simulation).flatMap(({ before, after }) => {
    const nodes = activeNodes(after);
    if (nodes.length < 2 || before.runningOn.length > 1 || !isControlled(before)) return [];
    return [`${after.id} on ${nodes.map(({ name }) => name).join(' and ')}`];
  });
}

/** Checks that the mandatory colocations between managed primitives hold after the transition. */
function mandatoryColocations(simulation: Simulation): string[] {
  const after = new Map(simulation.revised.allResources.map((resource) => [resource.id, resource]));
  return simulation.result.state.colocations.flatMap((colocation) => {
    const { dependent, primary, score, dependentRole, primaryRole, nodeAttribute } = colocation;
    if (Math.abs(score) < INFINITY_SCORE || nodeAttribute !== undefined) return [];
    if (dependentRole !== Role.unknown || primaryRole !== Role.unknown) return [];
    if (!dependent.isPrimitive || !primary.isPrimitive || !isControlled(dependent) || !isControlled(primary))
      return [];
    const [own] = activeNodes(after.get(dependent.id) ?? dependent);
    const [other] = activeNodes(after.get(primary.id) ?? primary);
    if (own === undefined || other === undefined) return [];
    const met = score > 0 ? own.name === other.name : own.name !== other.name;
    return met ? [] : [`${colocation.id}: ${dependent.id} on ${own.name}, ${primary.id} on ${other.name}`];
  });
}

const MAX_RUNS = 6;

/** Runs further transitions until one is empty or repeats the last, and returns the actions of each. */
function leftovers({ playback, nowSeconds, current }: Simulation): string[][] {
  const runs: string[][] = [];
  const { pacemakerCompatible } = current;
  let { information, outcome } = playback;
  while (outcome === 'complete' && runs.length < MAX_RUNS) {
    const { graph } = computeStableTransition(information, {
      nowSeconds,
      scores: false,
      pacemakerCompatible,
    });
    const left = graph.synapses.filter(({ action }) => action.kind !== 'pseudo').map(key);
    const same = left.join() === runs.at(-1)?.join();
    runs.push(left);
    if (left.length === 0 || same) break;
    ({ information, outcome } = playGraph(graph, information, { nowSeconds, failures: [] }));
  }
  return runs;
}

/**
 * The actions that a second transition may still contain, with the reason. They result from the limits of a simulated
 * status, and Pacemaker has them too.
 */
const ALLOWED_LEFTOVERS: readonly (readonly [reason: string, operations: RegExp])[] = [
  ['a shutdown or a fenced node stays up in the simulated status', /^(do_shutdown|stonith)-/],
  ['recurring operations follow one run after the change of role or place', /_(monitor_[1-9]\d*|cancel_.*)$/],
];

/** Checks that the next transition is empty, apart from the actions in `ALLOWED_LEFTOVERS`. */
function secondRunIsEmpty(simulation: Simulation): string[] {
  const [left = []] = leftovers(simulation);
  return left.filter((each) => !ALLOWED_LEFTOVERS.some(([, operations]) => operations.test(each)));
}

/** Checks that repeated transitions soon become empty or stop changing. */
function settles(simulation: Simulation): string[] {
  const runs = leftovers(simulation);
  const last = runs.at(-1) ?? [];
  const settled = runs.length < MAX_RUNS || last.length === 0 || last.join() === runs.at(-2)?.join();
  return settled ? [] : last;
}

/** The properties that hold for every input. */
export const ALWAYS: readonly Property[] = [
  { name: 'no action on a node that is down', check: onlyNodesThatAreUp },
  { name: 'stop before start', check: stopBeforeStart },
];

/** The properties that hold unless Pacemaker also violates them; see `pacemaker-violations.ts`. */
export const UNLESS_PACEMAKER: readonly Property[] = [
  { name: 'a resource is never active twice', check: neverMultiplyActive },
  { name: 'mandatory colocations hold in the revised status', check: mandatoryColocations },
  { name: 'a second run on the revised status is empty', check: secondRunIsEmpty },
  { name: 'repeated runs settle', check: settles },
];
