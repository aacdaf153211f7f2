import type { ClusterState } from '../state/cluster-state.ts';
import type { TicketDependency } from '../state/constraints.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { canFence } from '../steps/fence-action.ts';
import { fenceNode } from '../steps/fence-node.ts';
import type { Dependencies } from './dependencies.ts';
import { isActive, workingNode } from './services.ts';

// Another site may take a ticket at any time, so no obstacle may keep a resource running without it (rule 27).

/** Returns the ids of the instances whose broken agent keeps them, or a provider, from giving up a ticket. */
export function stuckWithoutTicket(state: ClusterState, dependencies: Dependencies): string[] {
  // Without an obstacle, it is the operator who has unmanaged the resource. A ticket on standby never fences.
  return state.allResources
    .filter(({ hasBrokenAgent, obstacle }) => hasBrokenAgent && obstacle !== undefined)
    .filter(({ runningOn }) => runningOn.some((node) => !node.unclean && canFence(state, node)))
    .filter((stuck) =>
      [
        ...dependencies.closureOf([
          ...dependencies.servicesOf(stuck),
          ...dependencies.servicesOf(stuck, true).filter(isActive),
        ]),
      ].some(
        ({ instance: each }) =>
          (each.managed || each.obstacle) && evictions(each).some(({ ticket }) => !ticket.granted),
      ),
    )
    .map(({ id }) => id);
}

export function fenceStuck(state: ClusterState, stuck: ReadonlySet<string>): void {
  for (const { id, runningOn } of state.allResources.filter((each) => stuck.has(each.id)))
    for (const node of runningOn.filter((each) => canFence(state, each)))
      fenceNode({ state }, node, `${id} has lost its ticket, and its agent cannot stop it`, false);
}

/** Yields the dependents of lost instances that lack their ticket. Those have no stop that would take them along. */
export function* dependentsOfEvicted(
  dependencies: Dependencies,
): Generator<[ResourceInstance, reason: string]> {
  for (const service of dependencies.services) {
    if (!service.instance.managed || workingNode(service) === undefined) continue;
    const provider = dependencies
      .needsOf(service)
      .map((need) => need.provider.instance)
      .find((each) => each.isLost && evictions(each).length > 0);
    if (provider) yield [service.instance, `it depends on ${provider.configured.id}, which lacks its ticket`];
  }
}

export function lacksTicket(instance: ResourceInstance): boolean {
  return missingTickets(instance).length > 0;
}

/** Returns the dependencies on tickets because of which an active instance must give up its present role. */
function evictions(instance: ResourceInstance): TicketDependency[] {
  const isConcerned = ({ lossPolicy, role }: TicketDependency) =>
    lossPolicy === 'stop' || (lossPolicy !== 'freeze' && (role === Role.unknown || role === instance.role));
  return instance.runningOn.length > 0 ? missingTickets(instance).filter(isConcerned) : [];
}

function missingTickets({ tickets, parent }: ResourceInstance): TicketDependency[] {
  const own = tickets.filter(({ ticket }) => !ticket.granted || ticket.standby);
  return parent === undefined ? own : [...own, ...missingTickets(parent)];
}
