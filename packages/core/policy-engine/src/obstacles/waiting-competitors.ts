import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { isAvailable } from '../steps/node-available.ts';
import { leaveUnplaced } from '../steps/obstacles.ts';
import type { Dependencies, Dependency } from './dependencies.ts';
import { fixpoint, hasStarted, isDisabled, type Service } from './services.ts';

/*
 * In Pacemaker an order does not affect the placement, so a resource takes its capacity and repels its anti-colocated
 * partners even if it cannot start. Here it gets no node while something that it starts after has none.
 *
 * A provider whose starts have failed counts as down until it runs. Its retry thus displaces nothing, and the dependent
 * claims its place in a later transition.
 */

/** Returns whether resources can exclude each other from a node. */
export function hasCompetition({ options, colocations }: ClusterState): boolean {
  return options.placementStrategy !== 'default' || colocations.some(({ score }) => score <= -INFINITY_SCORE);
}

export function unplaceWaitingCompetitors(state: ClusterState, dependencies: Dependencies): void {
  const unproven = new Set(
    state.nodes.flatMap(({ status }) =>
      (status?.restrictions ?? []).flatMap(({ kind, resource }) => (kind === 'unproven' ? resource : [])),
    ),
  );
  const free = dependencies.services.filter(({ instance }) => instance.managed && instance.pin === undefined);
  const isOnTrial = (service: Service) =>
    !service.isRole && !hasStarted(service.instance) && unproven.has(service.instance.configured.id);
  const isAmong = ({ provider, kind, needsPromoted }: Dependency, services: ReadonlyMap<Service, unknown>) =>
    (kind === 'order' || kind === 'colocation') &&
    (provider.isCollective ? provider.children : [provider]).every((each) =>
      dependencies.servicesOf(each, needsPromoted).some((part) => services.has(part)),
    );
  const down = fixpoint<true>(
    free,
    (service, found) =>
      hasNoNode(state, service) ||
      isOnTrial(service) ||
      dependencies.of(service).some((each) => isAmong(each, found)) ||
      undefined,
  );
  const onTrial = new Map(free.filter(isOnTrial).map((each) => [each, true]));
  // A colocation with a provider that has no node has the effect already.
  const waiting = fixpoint<Dependency>([...down.keys()], (service, found) => {
    const all = dependencies.of(service);
    const isColocated = ({ provider }: Dependency) =>
      all.some((each) => each.kind === 'colocation' && each.provider === provider);
    return all.find((each) => isAmong(each, isColocated(each) ? found : down) || isAmong(each, onTrial));
  });
  for (const [{ instance, isRole }, { provider }] of waiting) {
    if (isRole || instance.startHold !== undefined || !competes(state, instance)) continue;
    instance.awaited = provider;
    leaveUnplaced(state, instance, `it depends on ${provider.id}, which is not running`);
  }
}

/** Only a ban counts, because a colocation may still outweigh a negative score. A remote node may yet come up. */
function hasNoNode({ nodes }: ClusterState, service: Service): boolean {
  const { allowed } = service.instance;
  const isOpen = (node: NodeInstance) =>
    (isAvailable(node) || node.isRemoteKind) &&
    allowed.has(node.index) &&
    allowed.score(node.index) > -INFINITY_SCORE;
  return isDisabled(service) || !nodes.some(isOpen);
}

function competes({ options }: ClusterState, instance: ResourceInstance): boolean {
  if (options.placementStrategy !== 'default' && instance.utilization.size > 0) return true;
  return [instance, instance.top()].some(({ colocatedWithThis }) =>
    colocatedWithThis.some(({ score }) => score <= -INFINITY_SCORE),
  );
}
