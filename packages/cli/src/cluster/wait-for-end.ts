import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

const LOOK_AGAIN_MS = 300;
/** A daemon that exits after this long without a leader has given up; it was not released. Milliseconds. */
const CUT_OFF_MS = 10_000;

/** End of the whole cluster, as far as this machine's daemon could tell until it ended itself. */
export interface ClusterEnd {
  /** This machine's daemon has ended. */
  readonly ended: boolean;
  /** Present if it exited while out of contact with the cluster, so that the other nodes may still run services. */
  readonly cutOff?: true;
  /** Resources that were still active, and members that were still there, when it was asked last. */
  readonly active: readonly string[];
  readonly members: readonly string[];
}

/**
 * Waits until the daemon of this machine has ended, which it does together with the others, and tells what is still
 * active whenever that changes.
 */
export async function waitForEnd(
  client: Pick<ControlClient, 'status'>,
  options: { readonly withinMs: number; readonly say: (line: string) => void },
): Promise<ClusterEnd> {
  const untilMs = performance.now() + options.withinMs;
  let last: Omit<ClusterEnd, 'ended'> = { active: [], members: [] };
  let told = '';
  let ledAtMs = performance.now();
  while (performance.now() < untilMs) {
    try {
      const status = await client.status();
      last = whatIsLeft(status);
      if (status.leader !== null) ledAtMs = performance.now();
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      const isCutOff = performance.now() - ledAtMs > CUT_OFF_MS;
      if (error.code === 'NOT_CONNECTED')
        return { ended: true, ...(isCutOff ? { cutOff: true } : {}), ...last };
    }
    const text = last.active.join(', ');
    if (text !== told && text !== '') options.say(`still active: ${text}`);
    told = text;
    await sleep(LOOK_AGAIN_MS);
  }
  return { ended: false, ...last };
}

function whatIsLeft({ resources, nodes }: StatusReport): Omit<ClusterEnd, 'ended'> {
  return {
    active: resources.filter(({ role }) => role !== 'Stopped').map(({ id }) => id),
    members: nodes.filter(({ state }) => state === 'online').map(({ name }) => name),
  };
}
