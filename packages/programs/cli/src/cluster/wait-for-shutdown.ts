import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

const POLL_MS = 300;
/** If the daemon exits after this long without a leader, it was cut off and missed the end of the shutdown. */
const CUT_OFF_MS = 10_000;

/** The outcome of a cluster shutdown, as far as the local daemon could observe it before exiting. */
export interface ShutdownOutcome {
  /** Whether the local daemon has exited. */
  readonly ended: boolean;
  /** Present if the daemon exited while cut off from the cluster, so other nodes may still run services. */
  readonly cutOff?: true;
  /** The resources that were active, and the nodes that were online and lost, at the last poll. */
  readonly active: readonly string[];
  readonly members: readonly string[];
  readonly lost: readonly string[];
  /** The nodes of the active resources. */
  readonly activeOn: readonly string[];
}

/** Waits until the local daemon exits in a cluster shutdown. Logs the active resources whenever they change. */
export async function waitForShutdown(
  client: Pick<ControlClient, 'status'>,
  options: { readonly withinMs: number; readonly log: (line: string) => void },
): Promise<ShutdownOutcome> {
  const untilMs = performance.now() + options.withinMs;
  let last: Omit<ShutdownOutcome, 'ended'> = { active: [], members: [], lost: [], activeOn: [] };
  let lastLogged = '';
  let leaderSeenAtMs = performance.now();
  while (performance.now() < untilMs) {
    try {
      const status = await client.status();
      last = stillActive(status);
      if (status.leader !== null) leaderSeenAtMs = performance.now();
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      const isCutOff = performance.now() - leaderSeenAtMs > CUT_OFF_MS;
      if (error.code === 'NOT_CONNECTED')
        return { ended: true, ...(isCutOff ? { cutOff: true } : {}), ...last };
    }
    const text = last.active.join(', ');
    if (text !== lastLogged && text !== '') options.log(`still active: ${text}`);
    lastLogged = text;
    await sleep(POLL_MS);
  }
  return { ended: false, ...last };
}

function stillActive({ resources, nodes }: StatusReport): Omit<ShutdownOutcome, 'ended'> {
  return {
    active: resources.filter(({ role }) => role !== 'Stopped').map(({ id }) => id),
    activeOn: [...new Set(resources.flatMap((each) => [...each.nodes, ...(each.mayRunOn ?? [])]))],
    members: nodes.filter(({ state }) => state === 'online').map(({ name }) => name),
    lost: nodes.filter(({ state, witness }) => state === 'unclean' && !witness).map(({ name }) => name),
  };
}
