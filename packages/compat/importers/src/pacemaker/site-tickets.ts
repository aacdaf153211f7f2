import {
  BOOTH_AGENT,
  type ClusterStatus,
  type Configuration,
  isBoothTicket,
  isTrue,
  primitivesOf,
  type TicketState,
} from '@holdfast/model';
import type { Outcome } from '../import-result.ts';
import type { ReportChange } from './convert-resource.ts';
import { agentOf } from './replaced-agents.ts';

const GUIDE = 'docs/sites.md, "Migrate a site from Pacemaker"';

/**
 * Reports what the operator must do for booth and for each ticket constraint. No grant is imported: the CIB may be an
 * old copy, and another site may have the ticket by the time the configuration is loaded.
 */
export function reportTickets(
  configuration: Configuration,
  { tickets }: ClusterStatus,
  report: ReportChange,
): void {
  const booths = configuration.resources
    .flatMap(primitivesOf)
    .filter((each) => agentOf(each, configuration) === BOOTH_AGENT);
  for (const { id } of booths)
    report(
      id,
      'a booth daemon that Pacemaker has started reports tickets only to Pacemaker: restart it through Holdfast ' +
        `before you turn maintenance mode off (${GUIDE})`,
    );
  for (const constraint of configuration.constraints) {
    if (constraint.kind !== 'ticket') continue;
    const { id, ticket, resource = 'every resource in this constraint', lossPolicy } = constraint;
    const state = tickets.find((each) => each.id === ticket);
    const byBooth = booths.length > 0 && (state === undefined || isBoothTicket(state));
    const fencing = lossPolicy === 'fence' ? ', and its node is fenced' : '';
    report(
      id,
      `unless the ticket is granted when maintenance mode is turned off, ${resource} loses it${fencing}. ` +
        (byBooth
          ? `booth grants it again once it has been restarted (${GUIDE})`
          : `Only if no other site has the ticket, run: holdfast ticket grant ${ticket} --force`),
    );
  }
}

export function ticketStateOutcome({ id, granted, standby }: TicketState): Outcome {
  const state = `it is ${isTrue(granted) ? 'granted' : 'not granted'} in this CIB`;
  const advice = isTrue(standby)
    ? `. To keep it in standby, run first: holdfast ticket standby ${id} --wait 0`
    : '';
  return [
    'dropped',
    `the state of a ticket is not imported, because it may be out of date; ${state}${advice}`,
  ];
}
