import { type ActionGraph, type ClusterInformation, type GraphAction, INFINITY_SCORE } from '@holdfast/model';
import { StatusEditor } from '../events/status-editor.ts';
import { type ExecutedAction, type ExecuteOptions, executeAction, formatExecuted } from './execute-action.ts';

/** The result of simulating the execution of a graph. */
export interface PlaybackResult {
  readonly executed: readonly ExecutedAction[];
  /** The executed actions as formatted lines, without bullets. */
  readonly lines: readonly string[];
  /** The cluster information with all results written to its status. */
  readonly information: ClusterInformation;
  /** `failed` if an action failed, `incomplete` if actions remain that can never run. */
  readonly outcome: 'complete' | 'failed' | 'incomplete';
}

/**
 * Simulates the execution of a graph. Each pass visits the synapses in order and executes those whose inputs are done,
 * including inputs done earlier in the same pass, until a pass makes no progress. As in a real cluster, an injected
 * failure aborts the transition, after which only actions with INFINITY priority still run.
 */
export function playGraph(
  graph: ActionGraph,
  information: ClusterInformation,
  options: ExecuteOptions,
): PlaybackResult {
  const editor = new StatusEditor(information);
  const names = information.status.nodes.flatMap(({ resources }) => resources.map(({ id }) => id));
  const context = { ...options, historyNames: new Set(names) };
  const executed: ExecutedAction[] = [];
  const done = new Set<number>();
  let failed = false;
  let waiting = [...graph.synapses];
  for (let progress = true; progress;) {
    progress = false;
    const blocked: typeof waiting = [];
    for (const synapse of waiting) {
      const aborted = failed && (synapse.priority ?? 0) < INFINITY_SCORE;
      if (
        aborted ||
        targetsUnfenceableNode(synapse.action, options) ||
        !synapse.inputs.every((id) => done.has(id))
      ) {
        blocked.push(synapse);
        continue;
      }
      const action = executeAction(synapse.action, editor, context);
      executed.push(action);
      progress = true;
      failed ||= action.failed;
      done.add(synapse.action.id);
    }
    waiting = blocked;
  }
  const outcome = failed ? 'failed' : waiting.length > 0 ? 'incomplete' : 'complete';
  return { executed, lines: executed.map(formatExecuted), information: editor.result(), outcome };
}

function targetsUnfenceableNode(
  { kind, operation, onNode }: GraphAction,
  { unfenceable = [] }: ExecuteOptions,
): boolean {
  return unfenceable.includes(onNode ?? '') && kind !== 'pseudo' && operation === 'stonith';
}
