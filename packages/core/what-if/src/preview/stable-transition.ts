import { type ActionGraph, type ClusterInformation, resourceIdOf } from '@holdfast/model';
import {
  type ComputeOptions,
  computeTransition,
  type Decision,
  FENCING_OPERATIONS,
  type PolicyResult,
} from '@holdfast/policy-engine';
import { executionDate } from '../effective-time.ts';
import { playGraph } from '../playback/play-graph.ts';

/** Operations that change a resource's role or node, as opposed to monitors, cleanups and notifications. */
export const STATE_CHANGING_OPERATIONS: ReadonlySet<string> = new Set([
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
]);

/** Decisions that stop, demote or move an instance that has not failed. */
const DISRUPTIVE_VERBS: ReadonlySet<string> = new Set(['Move', 'Migrate', 'Stop', 'Demote']);
/** Number of transitions to look ahead. No cycle longer than this has been observed. */
const MAX_PLANS = 6;
/** Number of resources that the warning names. The rest are only counted. */
const MAX_NAMED = 5;
const REASON = 'later transitions would undo it';

/**
 * Computes the next transition of a live cluster, suppressing oscillation. With contradictory constraints or scarce
 * capacity, the scheduler may cycle through the same states forever and move resources in every transition. Such a
 * cycle is stopped in the state with the most active instances. Transitions that reach a new state, or that involve
 * recovery or fencing, are never suppressed.
 */
export function computeStableTransition(
  input: ClusterInformation,
  options: ComputeOptions = { explain: true, scores: false },
): PolicyResult {
  const result = computeTransition(input, options);
  // Pacemaker does not look ahead, and moves such resources in every transition.
  if (options.pacemakerCompatible) return result;
  return mayOscillate(result.decisions) && oscillates(input, result, options)
    ? new SuppressedTransition(result)
    : result;
}

/**
 * Returns whether a transition could be part of a cycle. Recovery and fencing are exempt, because their results trigger
 * a new transition anyway.
 */
function mayOscillate(decisions: readonly Decision[]): boolean {
  return (
    decisions.some(({ verb, blocked }) => DISRUPTIVE_VERBS.has(verb) && !blocked) &&
    !decisions.some(({ verb }) => verb === 'Recover' || FENCING_OPERATIONS.has(verb))
  );
}

/** Returns whether later transitions cycle back to this one without passing a state with more active instances. */
function oscillates(input: ClusterInformation, first: PolicyResult, options: ComputeOptions): boolean {
  const nowSeconds = options.nowSeconds ?? executionDate(input) ?? 0;
  const lookaheadOptions = { ...options, explain: false, scores: false, nowSeconds };
  const initialState = stateOf(first);
  let information = input;
  let next = first;
  let hasBetterState = false;
  for (let transition = 1; transition <= MAX_PLANS; transition++) {
    information = playGraph(next.graph, information, { nowSeconds, failures: [] }).information;
    next = computeTransition(information, lookaheadOptions);
    if (!next.graph.synapses.some(({ action }) => STATE_CHANGING_OPERATIONS.has(action.operation)))
      return false;
    const state = stateOf(next);
    if (state.length > initialState.length) hasBetterState = true;
    if (state.join() === initialState.join())
      return (
        (transition > 1 || onlySwapsInstances(first)) &&
        !hasBetterState &&
        decisionsKey(next) === decisionsKey(first)
      );
  }
  return false;
}

/**
 * Returns whether every stopped instance is replaced by another instance on the same node. A restart for changed
 * parameters does not count: it also returns to the same state, but is necessary.
 */
function onlySwapsInstances({ decisions }: PolicyResult): boolean {
  const done = decisions.filter(({ blocked }) => !blocked);
  const nodesFor = (verb: string): string =>
    done
      .flatMap((each) =>
        each.verb === verb ? [`${resourceIdOf(each.subject)} ${each.toNode ?? each.fromNode}`] : [],
      )
      .sort()
      .join();
  return (
    done.every(({ verb }) => verb === 'Start' || verb === 'Stop') && nodesFor('Start') === nodesFor('Stop')
  );
}

/** Returns the resource, node and role of every active instance, ignoring instance numbers. */
function stateOf({ instances }: PolicyResult): readonly string[] {
  return instances
    .flatMap(({ resource, node, role }) => (node === null ? [] : [`${resource} ${node} ${role}`]))
    .sort();
}

function decisionsKey({ decisions }: PolicyResult): string {
  return decisions
    .map(({ verb, subject, fromNode, toNode }) => `${verb} ${subject} ${fromNode} ${toNode}`)
    .sort()
    .join();
}

/** A transition with all state-changing actions removed and its decisions marked as blocked. */
class SuppressedTransition implements PolicyResult {
  readonly graph: PolicyResult['graph'];
  readonly decisions: PolicyResult['decisions'];
  readonly #transition: PolicyResult;

  constructor(transition: PolicyResult) {
    this.#transition = transition;
    this.graph = withoutChanges(transition.graph);
    this.decisions = transition.decisions.map((each) =>
      each.blocked ? each : { ...each, blocked: true, reason: REASON },
    );
  }

  get instances(): PolicyResult['instances'] {
    return this.#transition.instances;
  }

  get nodes(): PolicyResult['nodes'] {
    return this.#transition.nodes;
  }

  get state(): PolicyResult['state'] {
    return this.#transition.state;
  }

  get warnings(): PolicyResult['warnings'] {
    return [...this.#transition.warnings, warningOf(this.#transition.decisions)];
  }

  get scores(): PolicyResult['scores'] {
    return this.#transition.scores;
  }

  get placement(): PolicyResult['placement'] {
    return this.#transition.placement;
  }

  get explanation(): PolicyResult['explanation'] {
    return this.#transition.explanation;
  }
}

function warningOf(decisions: readonly Decision[]): string {
  const subjects = decisions.flatMap(({ verb, subject, blocked }) =>
    DISRUPTIVE_VERBS.has(verb) && !blocked ? [subject] : [],
  );
  const more = subjects.length - MAX_NAMED;
  const named = [...subjects.slice(0, MAX_NAMED), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  const help = `holdfast resource why ${resourceIdOf(subjects[0] ?? '')}`;
  const cause = 'Their constraints conflict with each other or with node capacity';
  return `Resources left in place because each transition would undo the previous one: ${named}. ${cause}: ${help}`;
}

function withoutChanges(graph: ActionGraph): ActionGraph {
  const held = new Set<number>();
  for (const { action } of graph.synapses)
    if (action.kind === 'resource' && STATE_CHANGING_OPERATIONS.has(action.operation)) held.add(action.id);
  for (let before = -1; before !== held.size;) {
    before = held.size;
    for (const { action, inputs } of graph.synapses)
      if (inputs.some((input) => held.has(input))) held.add(action.id);
  }
  return { ...graph, synapses: graph.synapses.filter(({ action }) => !held.has(action.id)) };
}
