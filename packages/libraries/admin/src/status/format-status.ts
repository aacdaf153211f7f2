import type { FailureReport, FenceReport, NodeReport, StatusReport, TicketReport } from '@holdfast/client';
import { countServices, disabledFenceDevices, retryAfter, ticketStateText } from '@holdfast/health';
import { formatAge, INFINITY_SCORE, ocfCodeText } from '@holdfast/model';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { foldNodes } from './fold-nodes.ts';
import { formatLinks } from './format-links.ts';
import { formatResources } from './format-resources.ts';
import { isIsolated } from './resource-state.ts';
import type { Paint } from './terminal-colours.ts';

export interface StatusFormat {
  readonly paint: Paint;
  /** The current time in epoch milliseconds, used to compute ages. */
  readonly nowMs: number;
}

/** Formats a status report in the sections that `crm_mon` uses. */
export function formatStatus(report: StatusReport, format: StatusFormat): string[] {
  // Escape control characters in text from agents and users before adding colour codes.
  const status = escapeControlCharactersDeep(report);
  const isAlone = isIsolated(status);
  const known = status.resources.filter(({ nodes }) => !isAlone || nodes.includes(status.answeredBy));
  return [
    ...formatSummary(status, format),
    '',
    format.paint.bold('Node List:'),
    ...formatNodeList(status, format.paint),
    '',
    format.paint.bold(isAlone ? `Resources on ${status.answeredBy}:` : 'Full List of Resources:'),
    // A node that has booted alone may run resources that need no leader.
    ...(status.ageMs === null &&
    !known.some(({ guarantee, nodes }) => guarantee === 'availability' && nodes.length > 0)
      ? [
          `  * ${format.paint.warn('unknown')}: ${status.answeredBy} has no status ` +
            `from a leader of term ${status.term} yet`,
        ]
      : formatResources(known, format.paint)),
    ...section(
      'Failed Resource Actions:',
      status.failures.map((each) => formatFailure(each, format)),
      format,
    ),
    ...section('Tickets:', (status.tickets ?? []).map(formatTicket), format),
    ...section(`Links of ${status.answeredBy}:`, formatLinks(status.linkQuality ?? [], format.paint), format),
    ...section('Fencing:', formatFencing(status, format), format),
    ...section('Waiting:', formatWaits(status, format), format),
    ...section(
      'Warnings:',
      status.warnings.map((each) => `  ${format.paint.warn('!')} ${each}`),
      format,
    ),
  ];
}

function formatWaits({ waits = [] }: StatusReport, { nowMs }: StatusFormat): string[] {
  return waits.map(({ awaited, reason, untilMs }) => {
    const limit = untilMs === undefined ? '' : `up to ${formatAge(untilMs - nowMs)} `;
    return `  * ${limit}for ${awaited}, because ${reason}`;
  });
}

function formatTicket(ticket: TicketReport): string {
  return `  * ${ticket.id}: ${ticketStateText(ticket)}`;
}

function section(title: string, lines: readonly string[], { paint }: StatusFormat): string[] {
  return lines.length === 0 ? [] : ['', paint.bold(title), ...lines];
}

function formatSummary(status: StatusReport, { paint }: StatusFormat): string[] {
  const { votes, transition } = status;
  const leader = status.leader ?? paint.bad('NONE');
  const quorum = status.quorate ? 'partition with quorum' : paint.bad('partition WITHOUT quorum');
  const { services } = countServices(status);
  const devices = status.resources.filter((each) => !each.removed).length - services.length;
  const running = services.filter(({ nodes }) =>
    isIsolated(status) ? nodes.includes(status.answeredBy) : nodes.length > 0,
  ).length;
  const disabled = services.filter((each) => each.disabled).length;
  const blocked = services.filter((each) => each.blocked).length;
  const special = [
    disabled > 0 ? `${disabled} DISABLED` : '',
    blocked > 0 ? `${blocked} BLOCKED` : '',
  ].filter(Boolean);
  return [
    paint.bold('Cluster Summary:'),
    `  * Cluster: ${status.cluster.name} ${paint.dim(status.cluster.uuid)}`,
    ...formatRecovery(status, paint),
    `  * Leader: ${leader} (term ${status.term}) - ${quorum} (${votes.present} of ${votes.total} votes, ${votes.needed} needed)`,
    `  * Reported by ${status.answeredBy}, ${freshness(status, paint)}`,
    `  * ${count(status.nodes.length, 'node')} configured`,
    ...(status.ageMs === null
      ? []
      : [
          `  * ${count(services.length, 'resource')} configured, ${running} running` +
            (isIsolated(status) ? ' here' : '') +
            (special.length > 0 ? ` (${special.join(', ')})` : ''),
          ...(devices > 0 ? [`  * ${count(devices, 'fence device')} configured`] : []),
        ]),
    ...(transition && transition.state !== 'idle'
      ? [
          `  * Transition ${transition.id}: ${transition.state}, ` +
            `${transition.done} done, ${transition.pending} pending`,
        ]
      : []),
  ];
}

/** Formats the notice of a forced recovery (rule 10): who ordered it, and that changes may have been lost. */
function formatRecovery({ cluster }: StatusReport, paint: Paint): string[] {
  if (!cluster.recovery) return [];
  const { epoch, survivor, operator, reason, atMs } = cluster.recovery;
  const when = new Date(atMs).toISOString();
  return [
    `  * ${paint.warn('Forced recovery')} from ${survivor} (epoch ${epoch}) by ${operator} at ${when}: ${reason}`,
    '    changes acknowledged before the recovery may be lost',
  ];
}

function freshness({ ageMs }: StatusReport, paint: Paint): string {
  if (ageMs === null) return paint.bad('which has no status from a leader of this term yet');
  return ageMs < 5000 ? 'up to date' : paint.warn(`as of ${formatAge(ageMs)} ago`);
}

function formatNodeList({ nodes, leader }: StatusReport, paint: Paint): string[] {
  const { shown, folded } = foldNodes(nodes);
  if (folded.length === 0) return formatNodes(shown, leader, paint);
  const rest = `  * ${count(folded.length, 'non-voting node')} ${paint.good('online')} (holdfast node list shows all)`;
  return [...(shown.length > 0 ? formatNodes(shown, leader, paint) : []), rest];
}

/** Formats one line per node with its state, flags and failed links. */
export function formatNodes(
  nodes: readonly NodeReport[],
  leader: string | null,
  paint: Paint,
  { withAddresses = false } = {},
): string[] {
  if (nodes.length === 0) return ['  * No nodes'];
  return nodes.map((node) => {
    const down = node.links.filter((link) => !link.up).map((link) => `link ${link.link} down`);
    const facts = [
      node.name === leader ? 'leader' : '',
      node.witness ? 'witness' : node.voter ? '' : 'non-voting',
      node.standby ? 'standby' : node.standbyOnFail ? 'standby after a failure' : '',
      node.maintenance ? 'maintenance' : '',
      ...(node.state === 'online' ? down : []),
    ].filter(Boolean);
    const about = facts.length > 0 ? ` (${facts.join(', ')})` : '';
    return `  * Node ${node.name}: ${nodeState(node, paint)}${about}${withAddresses ? addressText(node) : ''}`;
  });
}

function addressText({ addresses = [], pendingAddresses }: NodeReport): string {
  if (pendingAddresses)
    return ` at ${pendingAddresses.join(', ')} (pending; recorded: ${addresses.join(', ')})`;
  return addresses.length > 0 ? ` at ${addresses.join(', ')}` : '';
}

function nodeState({ state }: NodeReport, paint: Paint): string {
  switch (state) {
    case 'online':
      return paint.good('online');
    case 'pending':
      return paint.warn('pending');
    case 'unclean':
      return paint.bad('UNCLEAN (offline)');
    case 'fenced':
      return paint.warn('OFFLINE (fenced)');
    case 'offline':
      return 'OFFLINE';
    case 'unknown':
      return paint.bad('UNKNOWN (unreachable from this node)');
  }
}

function formatFailure(failure: FailureReport, { paint, nowMs }: StatusFormat): string {
  const { resource, node, operation, rcCode, exitReason, failCount, atMs } = failure;
  const text = exitReason ?? ocfCodeText(rcCode);
  const why = text ? ` (${text})` : '';
  const count = failCount > 1 && failCount < INFINITY_SCORE ? `fail count ${failCount}` : undefined;
  const times = [count, retryAfter(failure)].map((each) => (each ? `, ${each}` : '')).join('');
  return `  * ${paint.bad(resource)} ${operation} on ${node} returned ${rcCode}${why} ${formatAge(nowMs - atMs)} ago${times}`;
}

const SHOWN_FENCINGS = 5;

function formatFencing(status: StatusReport, format: StatusFormat): string[] {
  const { paint } = format;
  const { fencing } = status;
  const isMixed = status.resources.some(({ guarantee }) => guarantee === 'availability');
  const disabled = disabledFenceDevices(status);
  const lack = disabled.length > 0 ? `DISABLED (${disabled.join(', ')})` : 'NOT CONFIGURED';
  const state = fencing.unsafe
    ? paint.bad('UNSAFE: lost nodes are assumed to be down without fencing')
    : fencing.configured
      ? 'configured'
      : fencing.unneeded
        ? 'not needed: all resources have guarantee=availability'
        : paint.warn(`${lack}: ${isMixed ? 'exclusive ' : ''}resources of a lost node are not recovered`);
  return [
    `  * State: ${state}`,
    ...[describeLongestFailover(status) ?? []].flat().map((text) => `  * Longest failover: ${text}`),
    ...fencing.pending.map((each) => formatFence(each, format)),
    ...fencing.history.slice(0, SHOWN_FENCINGS).map((each) => formatFence(each, format)),
  ];
}

/** Describes how long the resources of a hung node wait at most, if that is known. */
export function describeLongestFailover({ timing }: StatusReport): string | undefined {
  if (!timing?.longestFailover) return undefined;
  const { totalMs, detectionMs, waitMs, fencingMs } = timing.longestFailover;
  const seconds = (ms: number) => `${Math.ceil(ms / 1000)} s`;
  const wait = waitMs > 0 ? `, wait before fencing ${seconds(waitMs)}` : '';
  return `${seconds(totalMs)} until resources start (detection ${seconds(detectionMs)}${wait}, fencing ${seconds(fencingMs)})`;
}

function formatFence(fence: FenceReport, { paint, nowMs }: StatusFormat): string {
  const { target, action, device, state, requestedBy, reason, error, atMs } = fence;
  const why = error === undefined ? reason : `${error} (reason for fencing: ${reason})`;
  const shown =
    state === 'done' ? paint.good(state) : state === 'failed' ? paint.bad(state) : paint.warn(state);
  const by = device ? ` by ${device}` : '';
  return `  * ${action} of ${target} ${shown}${by} ${formatAge(nowMs - atMs)} ago, requested by ${requestedBy}: ${why}`;
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
