import { booleanOr } from '@holdfast/model';
import { compatibleInstance } from '../assign/compatible-instance.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag, type Ordering } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { orderActions } from '../steps/add-ordering.ts';

/** An optional stop pseudo-action of a group or clone, with the probes that it must follow if it is required. */
export interface OptionalStop {
  readonly probes: readonly Action[];
  readonly then: Action;
}

/**
 * Finds the actions that wait for a resource's stop or start, and orders them after that resource's probes too, because
 * the probes determine whether a stop or start is needed at all. Stop pseudo-actions that are still optional are
 * returned for `orderRequiredStops` instead: they need the ordering only if they become required, and at cluster
 * startup they account for a quarter of all orderings.
 */
export function orderProbes(state: ClusterState): readonly OptionalStop[] {
  const search = { leads: leadingToStops(state), left: MAX_STEPS };
  for (const resource of state.resources) orderStartsAndRestarts(state, resource, search);
  if (search.left <= 0) {
    state.warnings.push('Too many possible restarts depend on probes: some will not wait for the probes');
  }
  const optionalStops: OptionalStop[] = [];
  state.orderings.forEach((order) => {
    orderAfterProbesOfStopped(order, optionalStops);
  });
  return optionalStops;
}

/** Orders each stop pseudo-action that has become required after the probes recorded for it. */
export function orderRequiredStops(optionalStops: readonly OptionalStop[]): void {
  for (const { probes, then } of optionalStops)
    if (!isOptional(then)) orderAfter(probes, [then], OrderFlag.ordered);
}

function isOptional({ flags }: Action): boolean {
  return (flags & (ActionFlag.optional | ActionFlag.alwaysInGraph)) === ActionFlag.optional;
}

/**
 * Returns whether an action is an optional stop pseudo-action of a group or clone. Bundles are excluded, because their
 * pseudo-actions get no final update and rely on each ordering to update them.
 */
function isOptionalStopPseudo(action: Action): boolean {
  const { collection, task } = action;
  if (collection === undefined || collection.isBundle) return false;
  return (task === 'stop' || task === 'stopped') && isOptional(action);
}

function orderAfter(probes: readonly Action[], thens: readonly Action[], flags: number): void {
  for (const probe of probes) {
    if (probe.task !== 'monitor') continue;
    for (const then of thens) orderActions(probe, then, flags);
  }
}

/**
 * Limit on the actions visited to find the restarts that depend on probes. No real configuration comes close, but a
 * chain of thousands of active resources that are probed elsewhere would take quadratic time and memory. Beyond the
 * limit, a required restart may begin before the probe has finished.
 */
const MAX_STEPS = 1_000_000;

interface Search {
  /** Actions from which a stop is reachable. */
  readonly leads: ReadonlySet<Action>;
  left: number;
}

function probesOf(resource: ResourceInstance): readonly Action[] {
  return resource.actionsByKey.get(resource.key('monitor')) ?? [];
}

function orderStartsAndRestarts(state: ClusterState, resource: ResourceInstance, search: Search): void {
  for (const child of resource.children) orderStartsAndRestarts(state, child, search);
  if (!resource.isPrimitive) return;
  for (const probe of probesOf(resource)) {
    if (probe.task !== 'monitor') continue;
    const { after } = probe;
    const count = after.length;
    for (let i = count - 1; i >= 0; i--) {
      const then = after[i] as Action;
      orderInstanceStarts(probe, then);
      state.walk++;
      orderRestarts(state, probe, then, search);
    }
  }
}

/** Blocks the starts of a clone's inactive instances if a probe of that clone is unrunnable. */
function orderInstanceStarts(probe: Action, then: Action): void {
  const collective = then.resource;
  if (collective === undefined || !collective.isCollective || then.task !== 'start') return;
  if ((probe.flags & ActionFlag.runnable) !== 0) return;
  const known = probe.flagsTo(then) ?? 0;
  if ((known & OrderFlag.unrunnableFirstBlocks) !== 0) return;
  if (probe.resource?.top() !== collective) return;
  for (const next of [...then.after].reverse()) {
    const { resource } = next;
    if (resource === undefined || resource.runningOn.length > 0 || next.task !== 'start') continue;
    if (resource.top() !== collective) continue;
    orderActions(probe, next, OrderFlag.ordered | OrderFlag.unrunnableFirstBlocks);
  }
}

interface Visit {
  readonly then: Action;
  next: number;
  /** For interleaved clones, the instance paired with the probed resource. Other instances are not followed. */
  readonly partner: { readonly instance: ResourceInstance | undefined } | undefined;
}

/**
 * Follows the starts that a start implies. Each may be part of a restart, whose stop must wait for the probe. The
 * depth-first search uses an explicit stack, because a chain of orderings could overflow the call stack.
 */
function orderRestarts(state: ClusterState, probe: Action, start: Action, search: Search): void {
  if (!search.leads.has(start)) return;
  const path: Visit[] = [visit(state, probe, start)];
  for (let top = path.at(-1); top !== undefined && search.left > 0; top = path.at(-1)) {
    if (top.next < 0) {
      path.pop();
      continue;
    }
    const next = top.then.after[top.next--] as Action;
    if (next.lastWalk !== state.walk && search.leads.has(next) && follows(probe, top, next)) {
      search.left--;
      path.push(visit(state, probe, next));
    }
  }
}

/**
 * Returns the actions from which `orderRestarts` can reach a stop, for any probe. This avoids walking long chains of
 * inactive resources once per probe. The result stays valid, as orderings added by the search create no new paths.
 */
function leadingToStops(state: ClusterState): ReadonlySet<Action> {
  const found = new Set<Action>(state.actions.filter((action) => stopsOfRestart(action).length > 0));
  // Iterating over a `Set` also visits entries added during the loop, so this is a breadth-first search.
  for (const then of found) {
    for (const { first } of then.before) {
      const implies = ((first.flagsTo(then) ?? 0) & OrderFlag.firstImpliesThen) !== 0;
      if (implies || isCollectionOf(first, then)) found.add(first);
    }
  }
  return found;
}

function isCollectionOf({ resource }: Action, { resource: child }: Action): boolean {
  return resource !== undefined && !resource.isPrimitive && child?.parent === resource;
}

const NO_ACTIONS: readonly Action[] = [];

/** Maps the second half of a restart or re-promotion to its first half. */
const INVERSE_TASK: Readonly<Record<string, string>> = { start: 'stop', promote: 'demote' };

/** Returns the stops or demotes that pair with a start or promote, excluding those implied by fencing. */
function stopsOfRestart({ task, resource }: Action): readonly Action[] {
  const down = INVERSE_TASK[task];
  if (down === undefined || !resource?.isPrimitive) return NO_ACTIONS;
  return (resource.actionsByTask.get(down) ?? NO_ACTIONS).filter(
    (action) => (action.flags & ActionFlag.pseudo) === 0,
  );
}

function visit(state: ClusterState, probe: Action, then: Action): Visit {
  then.lastWalk = state.walk;
  const { resource } = then;
  if (resource !== probe.resource) {
    for (const stop of stopsOfRestart(then).toReversed()) orderActions(probe, stop, OrderFlag.ordered);
  }
  const partner =
    resource?.interleave && probe.resource !== undefined
      ? { instance: compatibleInstance(state, probe.resource, resource, Role.unknown, false) }
      : undefined;
  return { then, next: then.after.length - 1, partner };
}

function follows(probe: Action, { then, partner }: Visit, next: Action): boolean {
  if (((then.flagsTo(next) ?? 0) & OrderFlag.firstImpliesThen) !== 0) return true;
  const { resource } = then;
  if (resource === undefined || resource.isPrimitive) return false;
  // A probe does not restart sibling resources. The exception is a group member that stays stopped.
  if (probe.resource?.parent === resource && !restartsInside(resource, next)) return false;
  const child = next.resource;
  if (child === undefined || child.isCollective || child.parent !== resource) return false;
  return !(resource.isCollective && partner !== undefined && partner.instance !== child);
}

/** Returns whether a start belongs to a member that stays stopped, in an uncloned or unordered group. */
function restartsInside(group: ResourceInstance, start: Action): boolean {
  if (!group.isGroup || start.node !== undefined) return false;
  return group.parent === undefined || !booleanOr(group.meta.get('ordered'), true);
}

/** Ordering types that only sequence actions under a condition of their own, and never make one required. */
const SEQUENCE_ONLY_TYPES: ReadonlySet<number> = new Set([
  OrderFlag.serialize,
  OrderFlag.ifOnSameNodeOrTarget,
  OrderFlag.ifRequiredOnSameNode,
]);

/** Makes an action that waits for another resource's stop wait for that resource's probes too. */
function orderAfterProbesOfStopped(order: Ordering, optionalStops: OptionalStop[]): void {
  const { firstResource, firstAction, thenResource, thenAction } = order;
  if (order.flags === 0 || firstResource === undefined || firstResource === thenResource) return;
  if (!isStop(firstAction, order.firstKey)) return;
  // A shutdown needs no probe, and unfencing must precede the probe.
  if (thenAction?.task === 'do_shutdown' || thenAction?.task === 'stonith') return;
  const thens = thenAction ? [thenAction] : thenResource?.actionsByKey.get(order.thenKey ?? '');
  if (thens === undefined) return;
  // Do not order a probe before its container's stop, because the probe may have to follow the container's restart.
  const isContainer = thenResource !== undefined && firstResource.launcher === thenResource;
  if (isContainer && isStop(thenAction, order.thenKey)) return;
  let flags: number = OrderFlag.ordered;
  flags |= order.flags & (OrderFlag.ifFirstUnmigratable | OrderFlag.ifOnSameNode);
  if (SEQUENCE_ONLY_TYPES.has(order.flags)) flags = order.flags;
  const probes = probesOf(firstResource);
  if (probes.length === 0) return;
  const [then] = thens;
  if (flags === OrderFlag.ordered && thens.length === 1 && then !== undefined && isOptionalStopPseudo(then))
    optionalStops.push({ probes, then });
  else orderAfter(probes, thens, flags);
}

function isStop(action: Action | undefined, key: string | undefined): boolean {
  return action === undefined ? (key?.endsWith('_stop_0') ?? false) : action.task === 'stop';
}
