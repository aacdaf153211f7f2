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
import { computeStableTransition } from './stable-transition.ts';

/** The nodes on which a resource is active, combining all instances of an anonymous clone. */
export interface Activity {
  /** Node names, sorted. */
  readonly nodes: readonly string[];
  readonly promoted: readonly string[];
  readonly promotable: boolean;
  /** Whether the resource is a fence device. */
  readonly fences: boolean;
}

type NodeListKey = 'nodes' | 'promoted';

/** The state of a cluster once no actions remain, and the transitions that led to it. */
export interface Settled {
  readonly active: ReadonlyMap<string, Activity>;
  readonly information: ClusterInformation;
  /** The decisions of all simulated transitions. */
  readonly decisions: readonly Decision[];
  /** The first transition, which would run immediately. */
  readonly first: PolicyResult;
  /** The last scheduler result, which produced no further actions. */
  readonly last: PolicyResult;
}

/** Limit on simulated transitions. A few normally suffice, but some configurations never settle. */
const MAX_ROUNDS = 8;

/** Simulates transitions until no actions remain. */
export function settle(input: ClusterInformation, nowSeconds: number): Settled {
  const steps = settleStepwise(input, nowSeconds);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/**
 * Like `settle`, but yields between scheduler runs.
 * @param unfenceable the lost node of a forecast. No device can fence it, and only ready nodes take over.
 */
export function* settleStepwise(
  input: ClusterInformation,
  nowSeconds: number,
  unfenceable?: string,
): Generator<undefined, Settled> {
  const decisions: Decision[] = [];
  const playbackOptions = { nowSeconds, failures: [], unfenceable };
  let information = input;
  let first: PolicyResult | undefined;
  for (let round = 1; ; round++) {
    const result = computeStableTransition(information, {
      scores: false,
      nowSeconds,
      needsReadyNodes: unfenceable !== undefined,
    });
    first ??= result;
    decisions.push(...result.decisions);
    const isDone = result.graph.synapses.every(({ action }) => action.kind === 'pseudo');
    const played = isDone ? undefined : playGraph(result.graph, information, playbackOptions);
    if (!played?.executed.some(({ kind }) => kind !== 'pseudo') || round === MAX_ROUNDS)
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

/** Returns the nodes where each resource is active, by displayed id. Inactive resources have no nodes. */
export function activityOf(state: ClusterState): ReadonlyMap<string, Activity> {
  const found = new Map<string, Omit<Activity, NodeListKey> & Record<NodeListKey, Set<string>>>();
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
      if (node.lost) continue;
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
