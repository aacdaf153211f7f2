import type { DevRecord } from '@holdfast/admin';
import type { StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { clientOf } from '../dev-faults.ts';
import type { Trial } from './read-trial.ts';

/** Status as the first member that answers and has a quorum sees it. */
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

/** True if all machines are there, everything runs, and nothing is under way. */
export function isSettled({ nodes, resources, transition }: StatusReport, count: number): boolean {
  const online = nodes.filter(({ state, voter }) => state === 'online' && voter).length;
  const isIdle = !transition || transition.state === 'idle';
  return online === count && isIdle && resources.every(({ nodes: at }) => at.length > 0);
}

/** The machine whose loss clients would notice; undefined while there is none. */
export function activeMachine({ resources }: StatusReport, { active }: Trial): string | undefined {
  const service = resources.find(({ id }) => id === active);
  return service?.role === 'Started' ? service.nodes[0] : undefined;
}

/**
 * True if the active service would go on elsewhere without a machine, as the cluster foresees it. A database that has
 * just begun has no replica yet that can be promoted.
 */
export function canBeLost({ forecast = [] }: StatusReport, machine: string, { active }: Trial): boolean {
  const loss = forecast.find(({ member }) => member === machine);
  return loss?.stops.every(({ resource }) => resource !== active) ?? false;
}
