import { INFINITY_SCORE } from '@holdfast/model';
import type { PolicyResult } from '../result.ts';
import type { Action } from '../state/action.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { type TicketNeed, ticketsOf } from './instance-state.ts';

const ACTIVATIONS: readonly string[] = ['start', 'running', 'promote', 'promoted'];

/**
 * Returns the primitives that cannot run or be promoted while a ticket is revoked or in standby: those named by a
 * ticket constraint, and those that depend on them through a mandatory colocation or ordering.
 */
export function awaitedTickets({ state }: PolicyResult): Record<string, TicketNeed> {
  const missing = new Set(
    [...state.tickets.values()].filter((each) => !each.granted || each.standby).map(({ id }) => id),
  );
  if (missing.size === 0) return {};
  return withDependents(state, (resource) => ticketsOf(resource).filter(({ id }) => missing.has(id)));
}

/** Returns the primitives that cannot run because they depend on a disabled one, each with the id of that. */
export function awaitedResources({ state, instances }: PolicyResult): Record<string, string> {
  const disabled = new Set(
    instances.flatMap((each) => (each.disabled && !each.removed ? each.resource : [])),
  );
  if (disabled.size === 0) return {};
  const found = withDependents(state, ({ configured: { id } }) =>
    disabled.has(id) ? [{ id, promotedOnly: false }] : [],
  );
  return Object.fromEntries(
    Object.entries(found).flatMap(([id, need]) =>
      disabled.has(id) || need.promotedOnly ? [] : [[id, need.id]],
    ),
  );
}

/** Passes the unmet needs of primitives on to those that depend on them. */
function withDependents(
  state: PolicyResult['state'],
  needsOf: (primitive: ResourceInstance) => readonly TicketNeed[],
): Record<string, TicketNeed> {
  const awaited = new Map<string, TicketNeed>();
  const mark = (resource: ResourceInstance, need: TicketNeed): void => {
    for (const { configured } of leavesOf(resource)) {
      const known = awaited.get(configured.id);
      if (known !== undefined && (!known.promotedOnly || need.promotedOnly)) continue;
      awaited.set(configured.id, need);
      isGrowing = true;
    }
  };
  const needOf = (resource: ResourceInstance | undefined) =>
    resource &&
    leavesOf(resource)
      .map(({ configured }) => awaited.get(configured.id))
      .find(Boolean);
  let isGrowing = false;
  for (const resource of state.allResources)
    if (resource.isPrimitive) for (const need of needsOf(resource)) mark(resource, need);
  const orderings = state.actions.flatMap(mandatoryOrderings);
  while (isGrowing) {
    isGrowing = false;
    for (const { dependent, primary, dependentRole, primaryRole, score } of state.colocations) {
      const need = score >= INFINITY_SCORE ? needOf(primary) : undefined;
      if (need && (!need.promotedOnly || primaryRole === Role.promoted))
        mark(dependent, { id: need.id, promotedOnly: dependentRole === Role.promoted });
    }
    // An instance without a node has no start, and thus no orderings.
    for (const each of state.allResources) {
      const need = needOf(each.awaited);
      if (need && !need.promotedOnly) mark(each, need);
    }
    for (const { first, second } of orderings) {
      const need = needOf(first.resource);
      if (need && second.resource && (!need.promotedOnly || first.task.startsWith('promote')))
        mark(second.resource, { id: need.id, promotedOnly: second.task === 'promote' });
    }
  }
  return Object.fromEntries(awaited);
}

/** Returns the starts and promotions of other resources that must be runnable for this action to run. */
function mandatoryOrderings(second: Action): { first: Action; second: Action }[] {
  const { resource, task } = second;
  if (resource === undefined || (task !== 'start' && task !== 'promote')) return [];
  // An asymmetric ordering prevents an activation, but does not undo one.
  const isDone = leavesOf(resource).some(({ role, runningOn }) =>
    task === 'start' ? runningOn.length > 0 : role === Role.promoted,
  );
  return second.before
    .filter(({ flags }) => !isDone || (flags & OrderFlag.asymmetric) === 0)
    .filter(
      ({ flags, first }) =>
        (flags & OrderFlag.unrunnableFirstBlocks) !== 0 && ACTIVATIONS.includes(first.task),
    )
    .filter(({ first }) => first.resource !== undefined && topOf(first.resource) !== topOf(resource))
    .map(({ first }) => ({ first, second }));
}

function leavesOf(resource: ResourceInstance): ResourceInstance[] {
  return resource.isPrimitive ? [resource] : resource.children.flatMap(leavesOf);
}

function topOf(resource: ResourceInstance): ResourceInstance {
  return resource.parent === undefined ? resource : topOf(resource.parent);
}
