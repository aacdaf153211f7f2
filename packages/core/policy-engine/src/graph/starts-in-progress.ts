import { type Action, ActionFlag, type ClusterState } from '../state/index.ts';
import { belongsAsInput } from './include-input.ts';

/** Tasks through which a dependency on a start propagates, including pseudo-actions of groups and clones. */
const ACTIVATION_TASKS: ReadonlySet<string> = new Set(['start', 'running', 'promote', 'promoted']);
const START_OR_PROMOTE: ReadonlySet<string> = new Set(['start', 'promote']);

/**
 * Returns extra inputs that make dependent starts wait for a pending start (S7). A start issued by an earlier
 * transition, possibly of another leader, is optional, as are the pseudo-actions of its group or clone. Pacemaker loses
 * the orderings through these optional actions, so dependents may start before the pending start has finished.
 */
export function waitsForStarts(
  state: ClusterState,
  inGraph: (action: Action) => boolean,
): Map<Action, number[]> {
  const waits = new Map<Action, number[]>();
  for (const resource of state.allResources) {
    if (!resource.startPending) continue;
    for (const start of resource.actionsByTask.get('start') ?? []) {
      if (!inGraph(start) || !start.is(ActionFlag.optional)) continue;
      const earlier = transitiveInputs(start, inGraph);
      for (const dependent of dependentsOf(state, start, inGraph)) {
        if (earlier.has(dependent)) continue;
        const inputs = waits.get(dependent);
        if (inputs) inputs.push(start.id);
        else waits.set(dependent, [start.id]);
      }
    }
  }
  return waits;
}

/** Returns the starts and promotions ordered after a start, directly or through actions not in the graph. */
function dependentsOf(state: ClusterState, start: Action, inGraph: (action: Action) => boolean): Action[] {
  const walk = ++state.walk;
  const found: Action[] = [];
  const open = [start];
  start.lastWalk = walk;
  for (let action = open.pop(); action; action = open.pop()) {
    for (const then of action.after) {
      if (then.lastWalk === walk || !ACTIVATION_TASKS.has(then.task) || !isOrdered(action, then)) continue;
      then.lastWalk = walk;
      if (!inGraph(then)) open.push(then);
      else if (START_OR_PROMOTE.has(then.task) && then.resource !== start.resource) found.push(then);
    }
  }
  return found;
}

function isOrdered(first: Action, then: Action): boolean {
  return then.before.some((each) => each.first === first && belongsAsInput(then, each, () => true));
}

/** Returns a start and its transitive inputs. Making any of them wait for the start would form a cycle. */
function transitiveInputs(start: Action, inGraph: (action: Action) => boolean): ReadonlySet<Action> {
  const before = new Set<Action>([start]);
  for (const action of before) {
    for (const input of action.before) if (belongsAsInput(action, input, inGraph)) before.add(input.first);
  }
  return before;
}
