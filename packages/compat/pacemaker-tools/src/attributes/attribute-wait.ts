import { setTimeout } from 'node:timers/promises';
import { pendingAttribute } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import type { LeaderWait } from '../leader-wait.ts';

const POLL_MS = 20;

/** Returns a transient attribute's newest value, even if it is still dampened. */
export function newestValue(attributes: Readonly<Record<string, string>>, key: string): string | undefined {
  const pending = attributes[pendingAttribute(key)];
  return pending === undefined ? attributes[key] : (JSON.parse(pending) ?? undefined);
}

/** An update of a transient attribute, with the values before and after it. */
export interface AttributeUpdate {
  readonly node: string;
  readonly key: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/** Waits until the log has the value of an update, or of a later one. @throws CommandFailure at the timeout */
export async function awaitReplication(
  cluster: Cluster,
  wait: LeaderWait,
  update: AttributeUpdate,
): Promise<void> {
  const { node, key, before, after } = update;
  for (;;) {
    await wait.readBarrier();
    const newest = newestValue(cluster.attributesOf(node), key);
    // The daemon knows its own newest value. For another node, any other value shows that the update has arrived.
    const isArrived =
      node === cluster.self && cluster.replicatedAttributes
        ? newestValue(cluster.replicatedAttributes(), key) === newest
        : newest === after || newest !== before;
    if (isArrived) return;
    await setTimeout(POLL_MS);
  }
}
