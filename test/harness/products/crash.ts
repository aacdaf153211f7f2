import { whilePinging } from '../clients/pinger.ts';
import type { Machine } from '../namespaces/machine.ts';
import type { ProductCluster } from './product-cluster.ts';

/** A failover as seen from outside. Times are epoch milliseconds. */
export interface Failover {
  readonly successor: Machine;
  readonly crashedMs: number;
  /** The successor has added the virtual IP. */
  readonly addedMs: number;
  /** The client has received a reply again. */
  readonly repliedMs: number;
}

/** The watcher may learn of a new address later than the client does. */
const WATCHER_DELAY_MS = 50;

/** Cuts the power of the node that has the virtual IP, or hangs it, and waits until another node replies for it. */
export function crash(
  cluster: ProductCluster,
  victim: Machine,
  fault: 'powerOff' | 'hang' = 'powerOff',
): Promise<Failover> {
  return whilePinging(cluster.network, async (pinger) => {
    const crashedMs = Date.now();
    await cluster[fault](victim);
    const { node: successor, atMs: addedMs } = await cluster.watcher.takeover(victim, crashedMs);
    const repliedMs = await pinger.firstReply(Math.max(crashedMs + 1, addedMs - WATCHER_DELAY_MS));
    return { successor, crashedMs, addedMs, repliedMs };
  });
}
