import { type Action, ActionFlag, OrderFlag, type Relation, type ResourceInstance } from '../state/index.ts';

/** Ordering flags under which an unrunnable `first` action still counts as an input of `then`. */
const BLOCKING =
  OrderFlag.unrunnableFirstBlocks | OrderFlag.thenImpliesFirst | OrderFlag.unmigratableThenBlocks;

/** Flags of an ordering that applies only if a live migration falls back to stop and start. */
const FOR_FALLBACK = OrderFlag.unrunnableFirstBlocks | OrderFlag.ifThenExecuted;

/** Returns whether an action must wait for an input. Inputs for which `inGraph` is false are ignored. */
export function belongsAsInput(
  action: Action,
  input: Pick<Relation, 'first' | 'flags'>,
  inGraph: (action: Action) => boolean,
): boolean {
  const { first, flags } = input;
  if (flags === OrderFlag.none) return false;
  if (flags === FOR_FALLBACK && action.flags & ActionFlag.pseudo) return false;
  const runnable = (first.flags & ActionFlag.runnable) !== 0;
  if (!runnable && (flags & BLOCKING) === 0) return false;
  if (!runnable && flags & OrderFlag.minRunnable) return false;
  if (flags & OrderFlag.ifFirstUnmigratable && first.flags & ActionFlag.migratable) return false;
  if (flags === OrderFlag.ordered && isStopOfMigration(first)) return false;
  if (flags === OrderFlag.ifOnSameNodeOrTarget && !onSameNodeOrTarget(action, first)) return false;
  if (flags === OrderFlag.ifRequiredOnSameNode && !requiredOnSameNode(action, first)) return false;
  if (isStopOfUnmanagedFailed(action, first)) return false;
  if ((flags & OrderFlag.guestAllowed) === 0 && isInsideGuestOf(action, first)) return false;
  return inGraph(first);
}

/** Returns whether an action is the stop of a live migration, which optional orderings do not wait for. */
function isStopOfMigration({ task, flags }: Action): boolean {
  return task === 'stop' && (flags & ActionFlag.migratable) !== 0;
}

/** Returns whether `first` runs on the action's node, or for `migrate_to` on the migration target. */
function onSameNodeOrTarget(action: Action, first: Action): boolean {
  const place = action.task === 'migrate_to' ? action.resource?.assignedTo : action.node;
  return first.node !== undefined && first.node === place;
}

function requiredOnSameNode(action: Action, first: Action): boolean {
  if (first.node !== undefined && action.node !== undefined && first.node !== action.node) return false;
  return (first.flags & ActionFlag.optional) === 0;
}

/**
 * Returns whether the second action runs in the guest node whose container the first action operates on. The container
 * must not wait for such an action: stopping the container stops everything inside, and everything inside waits for the
 * container's start. The guest's fencing pseudo-action is exempt.
 */
function isInsideGuestOf({ resource }: Action, { resource: inner, node }: Action): boolean {
  if (resource === undefined || inner === undefined) return false;
  return node !== undefined && node.connection?.launcher === resource;
}

/** Returns whether a clone's action would wait for the stop of a failed unmanaged instance, which never runs. */
function isStopOfUnmanagedFailed(action: Action, first: Action): boolean {
  const { resource } = first;
  if (resource === undefined || resource === action.resource || first.task !== 'stop') return false;
  return resource.failed && !resource.managed && action.resource?.isCollective === true;
}

/** Returns a resource followed by all its ancestors. */
export function ancestry(resource: ResourceInstance | undefined): ResourceInstance[] {
  const result: ResourceInstance[] = [];
  for (let each = resource; each !== undefined; each = each.parent) result.push(each);
  return result;
}
