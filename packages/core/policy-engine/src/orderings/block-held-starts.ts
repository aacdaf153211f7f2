import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { blockAction } from './block-unsafe-starts.ts';
import type { Dependencies, Dependency } from './dependencies.ts';
import type { OrderingResolver } from './ordering-resolver.ts';

/**
 * Blocks the starts and promotions that a restriction holds back, and those that are ordered after an instance on a
 * lost node. Nothing is known of that instance, so it permits no start (S7), and demands no stop either.
 */
export function blockHeldStarts(
  state: ClusterState,
  resolver: OrderingResolver,
  dependencies: Dependencies,
): void {
  const hasLost = state.nodes.some(({ lost, running }) => lost && running.length > 0);
  for (const instance of state.allResources) {
    if (!instance.isPrimitive || !instance.managed) continue;
    for (const each of hasLost ? dependencies.of(instance) : []) holdIfLost(instance, each);
    block(resolver, instance, 'start', instance.startHold);
    block(resolver, instance, 'promote', instance.promoteHold);
  }
}

function holdIfLost(instance: ResourceInstance, dependency: Dependency): void {
  const lost = dependency.kind === 'colocation' ? undefined : lostProvider(dependency);
  if (lost === undefined) return;
  const reason = `it depends on ${lost.configured.id}, which waits for ${lost.runningOn.at(-1)?.name} to be fenced`;
  if (dependency.isOfPromoted) instance.promoteHold ??= reason;
  else instance.startHold ??= reason;
}

/** Returns the lost instance on which a dependency rests. A clone satisfies it with any other instance. */
function lostProvider({ provider, kind, needsPromoted }: Dependency): ResourceInstance | undefined {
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
