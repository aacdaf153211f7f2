import type { ClusterInformation } from '@holdfast/model';
import {
  type ClusterState,
  type Decision,
  isPromotable,
  type PolicyResult,
  Role,
} from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';
import type { ExecuteOptions } from '../playback/execute-action.ts';
import { playGraph } from '../playback/play-graph.ts';
import { computeStableTransition } from './stable-transition.ts';

/** The nodes on which a resource is active, combining all instances of an anonymous clone. */
export interface Activity {
  /** Node names, sorted. */
  readonly nodes: readonly string[];
  readonly promoted: readonly string[];
  /** Those of `nodes` on which its process has exited while no monitor ran. The policy engine ignores that. */
  readonly exited: readonly string[];
  readonly promotable: boolean;
  /** Whether the resource is a fence device. */
  readonly fences: boolean;
}

type NodeListKey = 'nodes' | 'promoted' | 'exited';

interface Assumptions extends Pick<ExecuteOptions, 'unfenceable' | 'findsExits'> {
  /** Whether only ready nodes take over, as in a forecast. */
  readonly needsReadyNodes?: boolean;
}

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
export function settle(input: ClusterInformation, nowSeconds: number, assumptions?: Assumptions): Settled {
  const steps = settleStepwise(input, nowSeconds, assumptions);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/** Like `settle`, but yields between scheduler runs. */
export function* settleStepwise(
  input: ClusterInformation,
  nowSeconds: number,
  assumptions: Assumptions = {},
): Generator<undefined, Settled> {
  const decisions: Decision[] = [];
  const playbackOptions = { nowSeconds, failures: [], ...assumptions };
  let information = input;
  let first: PolicyResult | undefined;
  for (let round = 1; ; round++) {
    const result = computeStableTransition(information, {
      scores: false,
      nowSeconds,
      needsReadyNodes: assumptions.needsReadyNodes === true,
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
  const exits = new Set(
    state.nodes.flatMap(({ name, status }) =>
      (status?.resources ?? []).flatMap(({ id, exited }) => (exited ? `${name} ${id}` : [])),
    ),
  );
  for (const resource of state.allResources) {
    if (!resource.isPrimitive) continue;
    const name = printedId(resource);
    const entry = found.get(name) ?? {
      nodes: new Set(),
      promoted: new Set(),
      exited: new Set(),
      promotable: isPromotable(resource),
      fences: resource.standard === 'stonith',
    };
    found.set(name, entry);
    for (const node of resource.runningOn) {
      if (node.lost) continue;
      entry.nodes.add(node.name);
      if (resource.role === Role.promoted) entry.promoted.add(node.name);
      if (exits.has(`${node.name} ${resource.historyId}`)) entry.exited.add(node.name);
    }
  }
  return new Map(
    [...found].map(([name, { nodes, promoted, exited, ...about }]) => [
      name,
      { ...about, nodes: [...nodes].sort(), promoted: [...promoted].sort(), exited: [...exited].sort() },
    ]),
  );
}

/** Leaves out the instances whose process has exited, on which no promise may rest. */
export function withoutExited(activity: Activity): Activity {
  const remaining = (nodes: readonly string[]) => nodes.filter((node) => !activity.exited.includes(node));
  return { ...activity, nodes: remaining(activity.nodes), promoted: remaining(activity.promoted) };
}

export function describeExit(nodes: readonly string[]): string {
  return `its process has exited on ${nodes.join(', ')}`;
}
