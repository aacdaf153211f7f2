import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

const LOOK_AGAIN_MS = 300;
/** A daemon that exits after this long without a leader gave up instead of being released. Milliseconds. */
const CUT_OFF_MS = 10_000;

/** The outcome of a cluster shutdown, as far as the local daemon could observe it before exiting. */
export interface ClusterEnd {
  /** Whether the local daemon has exited. */
  readonly ended: boolean;
  /** Present if the daemon exited while cut off from the cluster, so other nodes may still run services. */
  readonly cutOff?: true;
  /** The resources that were active, and the nodes that were online, at the last poll. */
  readonly active: readonly string[];
  readonly members: readonly string[];
}

/**
 * Waits until the local daemon exits, which it does together with the other nodes. Logs the list of active resources
 * whenever it changes.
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
