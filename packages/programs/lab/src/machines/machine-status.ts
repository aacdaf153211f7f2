import type { DevRecord } from '@holdfast/admin';
import type { StatusReport } from '@holdfast/client';
import { isSettled } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import { clientOf } from '../dev-faults.ts';
import type { DevScenario } from './dev-scenario.ts';

/** Returns the status from the first node that responds and has quorum. */
export async function statusOf({ members }: DevRecord): Promise<StatusReport> {
  let last: unknown = new HoldfastError('NO_QUORUM', {});
  for (const member of members) {
    try {
      const status = await clientOf(member).status({ timeoutMs: 1_000 });
      if (status.quorate && status.leader) return status;
    } catch (error) {
      last = error;
    }
  }
  throw last;
}

/** Returns true if all nodes are online, all resources run, and no transition is in progress. */
export function isUp(status: StatusReport, count: number): boolean {
  const { nodes, resources } = status;
  const online = nodes.filter(({ state, voter }) => state === 'online' && voter).length;
  return online === count && isSettled(status) && resources.every(({ nodes: at }) => at.length > 0);
}

/** Returns the node that runs the client-facing service, or undefined if it is not started. */
export function activeMachine({ resources }: StatusReport, { active }: DevScenario): string | undefined {
  const service = resources.find(({ id }) => id === active);
  return service?.role === 'Started' ? service.nodes[0] : undefined;
}

/** Returns true if the service is forecast to survive a node's loss. A new database needs a replica first. */
export function canBeLost(
  { forecast = [] }: StatusReport,
  machine: string,
  { active }: DevScenario,
): boolean {
  const loss = forecast.find(({ member }) => member === machine);
  return loss?.stops.every(({ resource }) => resource !== active) ?? false;
}
