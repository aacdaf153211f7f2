import type { ClusterInformation } from '@holdfast/model';
import {
  type ClusterState,
  type Decision,
  isPromotable,
  type PolicyResult,
  Role,
} from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';
import { playGraph } from '../playback/play-graph.ts';
import { computeLasting } from './lasting-moves.ts';

/** Nodes on which a resource is active, instances of a clone together. */
export interface Activity {
  /** In the order of the nodes. */
  readonly nodes: readonly string[];
  readonly promoted: readonly string[];
  /** Copies can be promoted. */
  readonly promotable: boolean;
  /** A fence device. */
  readonly fences: boolean;
}

type Places = 'nodes' | 'promoted';

/** A cluster that has nothing left to do, and how it came there. */
export interface Settled {
  readonly active: ReadonlyMap<string, Activity>;
  readonly information: ClusterInformation;
  /** Of all transitions on the way. */
  readonly decisions: readonly Decision[];
  /** The first computation: what is done at once. */
  readonly first: PolicyResult;
  /** The last computation, which wanted nothing more. */
  readonly last: PolicyResult;
}

/** A plan leads to another one a few times at most; a configuration that never comes to rest is left at that. */
const MOST_ROUNDS = 8;

/** Decides and plays in thought until nothing is left to do. */
export function settle(input: ClusterInformation, nowSeconds: number): Settled {
  const steps = settling(input, nowSeconds);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/**
 * The same in steps: it yields before each further computation of the engine.
 * @param unfenceable a node that no device can fence
 */
export function* settling(
  input: ClusterInformation,
  nowSeconds: number,
  unfenceable?: string,
): Generator<undefined, Settled> {
  const decisions: Decision[] = [];
  const playing = { nowSeconds, failures: [], ...(unfenceable === undefined ? {} : { unfenceable }) };
  let information = input;
  let first: PolicyResult | undefined;
  for (let round = 1; ; round++) {
    const result = computeLasting(information, { scores: false, nowSeconds });
    first ??= result;
    decisions.push(...result.decisions);
    const isDone = result.graph.synapses.every(({ action }) => action.kind === 'pseudo');
    const played = isDone ? undefined : playGraph(result.graph, information, playing);
    if (!played?.executed.some(({ kind }) => kind !== 'pseudo') || round === MOST_ROUNDS)
      return {
        active: activityOf(result.state),
        information,
        decisions,
        first,
        last: result,
      };
    information = played.information;
    yield;
  }
}

/** Places where resources are active, by the names that people know. Those that run nowhere have no nodes. */
export function activityOf(state: ClusterState): ReadonlyMap<string, Activity> {
  const found = new Map<string, Omit<Activity, Places> & Record<Places, Set<string>>>();
  for (const resource of state.allResources) {
    if (!resource.isPrimitive) continue;
    const name = printedId(resource);
    const entry = found.get(name) ?? {
      nodes: new Set(),
      promoted: new Set(),
      promotable: isPromotable(resource),
      fences: resource.standard === 'stonith',
    };
    found.set(name, entry);
    for (const node of resource.runningOn) {
      entry.nodes.add(node.name);
      if (resource.role === Role.promoted) entry.promoted.add(node.name);
    }
  }
  return new Map(
    [...found].map(([name, { nodes, promoted, ...about }]) => [
      name,
      { ...about, nodes: [...nodes].sort(), promoted: [...promoted].sort() },
    ]),
  );
}
