import { bundleOfPart, resourceIdOf } from '@holdfast/model';
import type { HistoryEvent, Incident, Outage } from '@holdfast/protocol';
import { groupEvents } from './event-groups.ts';
import { NODE_EVENTS } from './event-kinds.ts';
import { oneElectionPerTerm, primaryEvents } from './event-order.ts';
import { QuorumLosses } from './quorum-losses.ts';

/** How far the times that the leader gives to an outage and to its incident may differ. Milliseconds. */
const MARGIN_MS = 5_000;

/**
 * Returns a test for whether an outage during an incident belongs to it. The incident of a node can stay open for days.
 * It has the outages with which it began, and those that were handled in the entries of that node's loss or return.
 */
export function outageTestOf(
  events: readonly HistoryEvent[],
  incident: Incident,
): (outage: Outage) => boolean {
  const { resources, nodes, code, sinceMs } = incident;
  if (resources.length > 0) return ({ resource }) => resources.includes(resource);
  if (nodes.length === 0 || code === 'NO_QUORUM') return () => true;
  const sorted = primaryEvents(events);
  const isOfNode = ({ event, fields }: HistoryEvent) =>
    nodes.includes(String(NODE_EVENTS.has(event) ? fields.node : fields.target));
  const entries = groupEvents(oneElectionPerTerm(sorted), new QuorumLosses(sorted));
  const handled = entries.filter((entry) => entry.some(isOfNode)).flat();
  return (outage) =>
    outage.sinceMs <= sinceMs + MARGIN_MS ||
    handled.some(
      ({ atMs, fields: { resource } }) =>
        typeof resource === 'string' &&
        [resourceIdOf(resource), bundleOfPart(resource)].includes(outage.resource) &&
        atMs >= outage.sinceMs - MARGIN_MS &&
        atMs <= outage.untilMs + MARGIN_MS,
    );
}
