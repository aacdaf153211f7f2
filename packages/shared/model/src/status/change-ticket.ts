import { isTrue } from '../values/boolean.ts';
import type { TicketState } from './cluster-status.ts';

/** Ticket attributes to set, keyed by their CIB names. A null value removes the attribute. */
export type TicketChange = Readonly<Record<string, string | null>>;

/** Returns the attributes of a ticket under their CIB names, in CIB order. */
export function ticketAttributes({
  granted,
  lastGranted,
  standby,
  extra,
}: TicketState): Record<string, string> {
  const known = { granted, 'last-granted': lastGranted, standby, ...extra };
  return Object.fromEntries(
    Object.entries(known).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
}

/** Applies a change to a ticket, setting `last-granted` if it becomes granted. @param nowSeconds epoch seconds */
export function changeTicket(before: TicketState, change: TicketChange, nowSeconds: number): TicketState {
  const attributes = new Map(Object.entries(ticketAttributes(before)));
  for (const [name, value] of Object.entries(change))
    if (value === null) attributes.delete(name);
    else attributes.set(name, value);
  if (isTrue(change.granted ?? undefined) && !isTrue(before.granted))
    attributes.set('last-granted', String(nowSeconds));
  const take = (name: string): string | undefined => {
    const value = attributes.get(name);
    attributes.delete(name);
    return value;
  };
  const [granted, standby, lastGranted] = [take('granted'), take('standby'), take('last-granted')];
  return {
    id: before.id,
    ...(granted === undefined ? {} : { granted }),
    ...(standby === undefined ? {} : { standby }),
    ...(lastGranted === undefined ? {} : { lastGranted }),
    ...(attributes.size === 0 ? {} : { extra: Object.fromEntries(attributes) }),
  };
}
