import { addRouting, type RoutingEntry } from '../network/routing.ts';
import type { AddressSet } from './address-set.ts';
import { type SetRecord, writeRecord } from './set-record.ts';

/** Returns the entries of one list that another does not have. */
export function routingDifference(
  one: readonly RoutingEntry[],
  other: readonly RoutingEntry[],
): RoutingEntry[] {
  const known = new Set(other.map(({ object, text }) => `${object} ${text}`));
  return one.filter(({ object, text }) => !known.has(`${object} ${text}`));
}

/** Adds the missing routes and rules, and records them for the stop. @throws AgentError */
export async function ensureRouting(set: AddressSet, record: SetRecord): Promise<void> {
  const recordAdded = (added: readonly RoutingEntry[]) =>
    writeRecord(set, {
      ...record,
      routing: [...record.routing, ...routingDifference(added, record.routing)],
    });
  if (routingDifference(set.routing, record.routing).length === 0)
    return addRouting(set.context, set.routing);
  recordAdded(set.routing);
  await addRouting(set.context, set.routing, (addedCount) => recordAdded(set.routing.slice(0, addedCount)));
}
