import type { Dependencies, Dependency } from '../obstacles/dependencies.ts';
import { describeLostProvider } from '../obstacles/unstartable.ts';
import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { blockAction } from './block-unsafe-starts.ts';
import type { OrderingResolver } from './ordering-resolver.ts';

/**
 * Blocks the starts and promotions that a restriction holds back, and those that are ordered after an instance on a
 * lost node. Nothing is known of that instance, so it permits no start (S7), and demands no stop either.
 * `obstacles/` has foreseen most of this. Safety rests on this check, which reads the actual assignment.
 */
export function blockHeldStarts(
  state: ClusterState,
  resolver: OrderingResolver,
  dependencies: Dependencies,
): void {
  const hasLost = state.nodes.some(({ lost, running }) => lost && running.length > 0);
  for (const action of hasLost ? state.actions : [])
    if (action.is(ActionFlag.minRunnable)) holdIfTooFew(action);
  for (const service of dependencies.services) {
    const { instance, isRole } = service;
    if (!instance.managed) continue;
    for (const each of hasLost ? dependencies.of(service) : []) holdIfLost(instance, each);
    if (isRole) block(resolver, instance, 'promote', instance.promoteHold);
    else block(resolver, instance, 'start', instance.startHold);
  }
}

function holdIfLost(instance: ResourceInstance, dependency: Dependency): void {
  const lost = dependency.kind === 'colocation' ? undefined : lostProvider(dependency);
  if (lost !== undefined) hold(instance, lost, dependency.isOfPromoted);
}

/** Holds what waits for `clone-min` or `require-all=false`, if only lost instances make up the number. */
function holdIfTooFew({ before, after, requiredRunnableBefore }: Action): void {
  const lost = before
    .filter(({ flags, first }) => (flags & OrderFlag.minRunnable) !== 0 && first.is(ActionFlag.runnable))
    .map(({ first: { resource, task } }) => {
      const needsPromoted = task.startsWith('promote');
      return resource && lostProvider({ provider: resource, kind: 'order', needsPromoted });
    });
  const cause = lost.find((each) => each !== undefined);
  if (cause === undefined || lost.filter((each) => each === undefined).length >= requiredRunnableBefore)
    return;
  for (const { resource, task } of after)
    if (task === 'start' || task === 'promote')
      for (const instance of resource?.primitives() ?? []) hold(instance, cause, task === 'promote');
}

function hold(instance: ResourceInstance, lost: ResourceInstance, isOfPromoted: boolean): void {
  const reason = describeLostProvider(lost);
  if (isOfPromoted) instance.promoteHold ??= reason;
  else instance.startHold ??= reason;
}

/** Returns the lost instance on which a dependency rests. A clone satisfies it with any other instance. */
function lostProvider({
  provider,
  kind,
  needsPromoted,
}: Pick<Dependency, 'provider' | 'kind' | 'needsPromoted'>): ResourceInstance | undefined {
  const serving = provider
    .primitives()
    .filter(({ nextRole }) => (needsPromoted ? nextRole === Role.promoted : nextRole > Role.stopped));
  const lost = serving.filter(({ isLost }) => isLost);
  const isSatisfied = kind !== 'after-end' && provider.isCollective && lost.length < serving.length;
  return isSatisfied ? undefined : lost[0];
}

function block(
  resolver: OrderingResolver,
  { actionsByTask }: ResourceInstance,
  task: string,
  reason: string | undefined,
): void {
  if (reason === undefined) return;
  for (const action of actionsByTask.get(task) ?? [])
    if (blockAction(resolver, action, action)) action.reason = reason;
}
