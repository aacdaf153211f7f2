import {
  type Action,
  type ClusterState,
  type NodeInstance,
  OrderFlag,
  type ResourceInstance,
} from '../state/index.ts';
import { belongsAsInput } from './include-input.ts';

/** Tasks that must complete inside a guest node before the guest stops. */
const LEAVING: ReadonlySet<string> = new Set(['stop', 'demote', 'migrate_to']);

/**
 * Breaks the cycle that arises when a clone is ordered before a virtual machine and has an instance in that machine's
 * guest node. The machine cannot start after that instance, nor can the instance stop after the machine. Pacemaker
 * produces such a graph, and neither action ever runs. The ordering is therefore applied only to the instances outside
 * the guest.
 *
 * @param waits receives the ids of the replacement inputs
 * @returns for each action, the inputs to drop
 */
export function replaceOrdersAroundGuests(
  { nodes }: ClusterState,
  inGraph: (action: Action) => boolean,
  waits: Map<Action, number[]>,
): ReadonlyMap<Action, ReadonlySet<Action>> {
  const dropped = new Map<Action, Set<Action>>();
  const drop = (then: Action, first: Action): void => {
    dropped.set(then, new Set(dropped.get(then)).add(first));
  };
  const wait = (then: Action, first: Action): void => {
    if (inGraph(then) && inGraph(first)) waits.set(then, [...(waits.get(then) ?? []), first.id]);
  };
  for (const node of nodes) {
    const host = node.isGuest ? node.connection?.launcher : undefined;
    // Skip bundles, whose parts have their own internal orderings.
    if (host === undefined || host.replica !== undefined) continue;
    for (const start of host.actionsByTask.get('start') ?? []) {
      for (const { first } of start.before.filter((each) => belongsAsInput(start, each, inGraph))) {
        const [inside, outside] = partitionByGuest(underlyingStarts(first), node);
        if (inside.length === 0) continue;
        drop(start, first);
        const late = new Set(inside);
        for (const outsideStart of outside) {
          const after = outsideStart.before.filter((each) => late.has(each.first));
          // A clone instance that is merely sequenced after an instance in the guest can start first. A group member
          // that depends on a member in the guest cannot.
          if (after.every(({ flags }) => flags === OrderFlag.ordered)) {
            for (const each of after) drop(outsideStart, each.first);
            wait(start, outsideStart);
          } else late.add(outsideStart);
        }
      }
    }
    for (const stop of host.actionsByTask.get('stop') ?? []) {
      for (const then of stop.after) {
        const [inside, outside] = partitionByGuest(underlyingStops(then), node);
        if (inside.length === 0) continue;
        drop(then, stop);
        for (const outsideStop of outside) wait(outsideStop, stop);
      }
    }
  }
  return dropped;
}

function partitionByGuest(actions: readonly Action[], guest: NodeInstance): readonly [Action[], Action[]] {
  const inside = actions.filter(({ node }) => node === guest);
  return [inside, actions.filter(({ node }) => node !== guest)];
}

const TASK_COMPLETED_BY: Readonly<Record<string, string>> = { running: 'start', promoted: 'promote' };

/** Returns the starts or promotions whose completion a `running` or `promoted` pseudo-action represents. */
function underlyingStarts({ collection, task }: Action): readonly Action[] {
  const baseTask = TASK_COMPLETED_BY[task];
  return collection === undefined || baseTask === undefined ? [] : actionsIn(collection, baseTask);
}

/** Returns the stops, demotes or `migrate_to` actions that an action represents. A primitive's represents itself. */
function underlyingStops(action: Action): readonly Action[] {
  if (!LEAVING.has(action.task)) return [];
  return action.collection === undefined ? [action] : actionsIn(action.collection, action.task);
}

function actionsIn(resource: ResourceInstance, task: string): readonly Action[] {
  if (resource.isPrimitive) return resource.actionsByTask.get(task) ?? [];
  return resource.children.flatMap((child) => actionsIn(child, task));
}
