import { type Action, type ClusterState, OrderFlag } from '../state/index.ts';
import { belongsAsInput } from './include-input.ts';

/**
 * Breaks cycles among utilization orderings. Resources that swap nodes by live migration would deadlock, because each
 * migration waits for the other to free capacity on its target. An ordering that makes a migration wait for itself is
 * dropped. Migrations are checked newest first, taking earlier drops into account.
 */
export function breakLoadLoops(state: ClusterState, inGraph: (action: Action) => boolean): void {
  for (let i = state.actions.length - 1; i >= 0; i--) {
    const action = state.actions[i] as Action;
    if (action.task !== 'migrate_to' || !inGraph(action)) continue;
    for (const relation of action.before) {
      if ((relation.flags & OrderFlag.ifOnSameNodeOrTarget) === 0) continue;
      if (!belongsAsInput(action, relation, inGraph)) continue;
      if (waitsFor(relation.first, action, ++state.walk, inGraph)) relation.flags = OrderFlag.none;
    }
  }
}

function waitsFor(
  action: Action,
  wanted: Action,
  walk: number,
  inGraph: (action: Action) => boolean,
): boolean {
  const open = [action];
  action.lastWalk = walk;
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    for (const relation of next.before) {
      const { first } = relation;
      if (first.lastWalk === walk || !belongsAsInput(next, relation, inGraph)) continue;
      if (first === wanted) return true;
      first.lastWalk = walk;
      open.push(first);
    }
  }
  return false;
}
