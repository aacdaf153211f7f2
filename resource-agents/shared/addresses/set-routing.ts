import { addRouting, deleteRouting, type RoutingEntry } from '../network/routing.ts';
import type { AddressSet } from './address-set.ts';
import { type SetRecord, writeRecord } from './set-record.ts';
import { entryId } from './skipped-entries.ts';

/** Returns the entries of one list that another does not have. */
export function routingDifference(
  one: readonly RoutingEntry[],
  other: readonly RoutingEntry[],
): RoutingEntry[] {
  const known = new Set(other.map(entryId));
  return one.filter((each) => !known.has(entryId(each)));
}

/**
 * Adds the missing routes and rules, and returns the new record.
 * @param optional the entries that are skipped if the kernel refuses them
 * @throws AgentError
 */
export async function ensureRouting(
  set: AddressSet,
  record: SetRecord,
  optional: readonly RoutingEntry[] = [],
): Promise<SetRecord> {
  const required = routingDifference(set.routing, optional);
  const complete = withRouting(record, required);
  if (complete.routing.length === record.routing.length) await addRouting(set.context, required);
  else {
    writeRecord(set, complete);
    await addRouting(set.context, required, (count) =>
      writeRecord(set, withRouting(record, required.slice(0, count))),
    );
  }
  return optional.length === 0 ? complete : addOptional(set, complete, optional);
}

/** Deletes what an interrupted attempt may have added. An invalid entry cannot be deleted, and was never added. */
export async function deleteAttempted(
  { context }: AddressSet,
  entries: readonly RoutingEntry[],
): Promise<void> {
  for (const entry of entries)
    await deleteRouting(context, [entry]).catch((error: Error) => context.log('info', error.message));
}

async function addOptional(
  set: AddressSet,
  record: SetRecord,
  entries: readonly RoutingEntry[],
): Promise<SetRecord> {
  if (routingDifference(entries, record.attempted ?? []).length > 0)
    writeRecord(set, { ...record, attempted: entries });
  const refusalOf = (some: readonly RoutingEntry[]) =>
    addRouting(set.context, some).then(
      () => undefined,
      (error: Error) => error.message,
    );
  const isAnyRefused = entries.length === 1 || (await refusalOf(entries)) !== undefined;
  const skipped = { ...record.skipped };
  for (const entry of entries) {
    const refusal = isAnyRefused ? await refusalOf([entry]) : undefined;
    if (refusal === undefined) delete skipped[entryId(entry)];
    else skipped[entryId(entry)] = refusal;
  }
  const attempted = entries.filter((each) => entryId(each) in skipped);
  const after = { ...withRouting(record, routingDifference(entries, attempted)), skipped, attempted };
  if (JSON.stringify(after) !== JSON.stringify(record)) writeRecord(set, after);
  return after;
}

function withRouting(record: SetRecord, added: readonly RoutingEntry[]): SetRecord {
  return { ...record, routing: [...record.routing, ...routingDifference(added, record.routing)] };
}
