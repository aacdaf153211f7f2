import { linkRows } from '@holdfast/admin';
import type { NodeReport, ResourceReport, StatusReport } from '@holdfast/client';
import {
  assess,
  headlineOf,
  levelOf,
  lossOf,
  type NodeHealth,
  type Problem,
  type ResourceHealth,
  ticketStateText,
} from '@holdfast/health';
import { isFenceAgent, resourceIdOf } from '@holdfast/model';
import { replicasOf, reportedId } from '@holdfast/protocol';
import type { ClusterView, InstanceMark, NodeView, ResourceView } from './cluster-view.ts';
import { viewFencing } from './view-fencing.ts';
import { awaitsConfirmation, viewFailures, viewIncidents, viewProblems } from './view-problems.ts';

const MEMBER_STATES: Readonly<Record<NodeReport['state'], string>> = {
  online: 'online',
  pending: 'not ready yet',
  unclean: 'lost, not fenced',
  fenced: 'fenced',
  offline: 'offline',
  unknown: 'no contact',
};

/** The labels of the resource states that are not shown under their own name. */
const RESOURCE_STATES: Readonly<Partial<Record<ResourceHealth['state'], string>>> = {
  removed: 'being removed',
  suspended: 'I/O suspended',
  'stop-pending': 'stop pending',
  disabled: 'stopped (disabled)',
  stopped: 'not running',
  unpromoted: 'not promoted',
};

/** Converts a status report into the dashboard's view, with the summary and problems of `holdfast status`. */
export function viewCluster(status: StatusReport, nowMs = Date.now()): ClusterView {
  const { problems, level, nodes, resources } = assess(status);
  const unheard = new Set(nodes.flatMap(({ report, isKnown }) => (isKnown ? [] : report.name)));
  const about = new Map<string, Problem[]>();
  for (const problem of problems)
    for (const id of problem.subjects)
      about.set(resourceIdOf(id), [...(about.get(resourceIdOf(id)) ?? []), problem]);
  const failures = viewFailures(status);
  const problemViews = viewProblems(problems, status);
  const incidents = viewIncidents(status);
  const { cluster, answeredBy, leader, quorate, appliedIndex, ageMs, transition } = status;
  return {
    cluster: cluster.name,
    answeredBy,
    leader,
    quorate,
    appliedIndex,
    ageMs,
    level,
    sentence: headlineOf(status),
    problems: problemViews,
    incidents,
    members: nodes.map((node) => viewNode(node, status)),
    resources: resources.map((each) => ({
      ...viewResource(each, status, about.get(each.report.id) ?? [], unheard),
      ...failures.get(each.report.id),
    })),
    fencing: viewFencing(status, { problems: problemViews, incidents }, nowMs),
    links: linkRows(status.linkQuality ?? []),
    ...viewTickets(status),
    ...(transition?.state === 'running'
      ? { underWay: `${transition.done} of ${transition.done + transition.pending} actions completed` }
      : {}),
  };
}

function viewNode({ report: node, level, isKnown }: NodeHealth, status: StatusReport): NodeView {
  const { leader, resources, forecast, quorate } = status;
  const { name, voter, witness, standby, standbyOnFail = false, maintenance, links } = node;
  const down = node.state === 'online' ? links.filter(({ up }) => !up).map(({ link }) => link) : [];
  const loss = quorate ? forecast?.find(({ member }) => member === name) : undefined;
  const marks = [
    name === leader ? 'leader' : '',
    witness ? 'witness' : voter ? '' : 'non-voting',
    standby || standbyOnFail ? 'standby' : '',
    maintenance ? 'maintenance' : '',
    down.length > 0 ? `link ${down.join(', ')} down` : '',
  ];
  return {
    name,
    level,
    state: MEMBER_STATES[node.state],
    marks: marks.filter((each) => each !== ''),
    standby: standby || standbyOnFail,
    maintenance,
    ...(node.addresses && { addresses: node.addresses }),
    runs: resources.filter((each) => !isFenceAgent(each.agent) && each.nodes.includes(name)).length,
    ...(isKnown ? {} : { unknown: true }),
    ...(awaitsConfirmation(node, status) && { awaitsConfirmation: true }),
    ...(loss ? { loss: lossOf(loss) } : {}),
  };
}

function viewResource(
  health: ResourceHealth,
  status: StatusReport,
  problems: readonly Problem[],
  unheard: ReadonlySet<string>,
): ResourceView {
  const resource = health.report;
  const { id, parents, agent, disabled, maintenance = false, reason, nodes } = resource;
  const lost = [...nodes, ...(resource.mayRunOn ?? [])].filter((name) => unheard.has(name));
  const lastSeen = [...new Set([...lost, ...(resource.lastSeen ?? []).map(({ node }) => node)])];
  const failedOn = status.failures
    .filter((each) => reportedId([resource], each.resource) === id)
    .map(({ node }) => node);
  const [state, level] = status.quorate ? stateOf(health, problems) : localStateOf(health);
  return {
    id,
    parents,
    agent,
    ...(resource.guarantee === 'availability' && { prefersAvailability: true }),
    level,
    state,
    ...(reason === null || (!status.quorate && nodes.length === 0) ? {} : { reason }),
    copies: instanceMarksOf(resource),
    ...(lastSeen.length > 0 ? { lastSeen } : {}),
    ...(failedOn.length > 0 ? { failedOn } : {}),
    disabled,
    maintenance,
  };
}

/** Without quorum a node knows only its own instances. Any resource may be running elsewhere. */
function localStateOf({ report, state }: ResourceHealth): readonly [string, ResourceView['level']] {
  if (report.nodes.length === 0) return ['unknown', 'note'];
  return state === 'blocked' || report.failed ? ['failed here', 'critical'] : ['running here', 'note'];
}

/** @param problems the problems of this resource, whose level the row takes unless the resource works */
function stateOf(
  { report, state, service }: ResourceHealth,
  problems: readonly Problem[],
): readonly [string, ResourceView['level']] {
  const label = RESOURCE_STATES[state] ?? state;
  if (state === 'awaiting-ticket') return [`waiting for ticket ${report.awaitsTicket}`, 'note'];
  if (service === 'off') return [label, 'note'];
  if (service !== 'up') {
    const current = problems.filter(({ code }) => code === 'RESOURCE_DOWN');
    const level = current.length === 0 ? 'critical' : levelOf(current);
    const text = state === 'incomplete' ? `${report.missing?.length} missing` : label;
    return [text, level === 'well' ? 'note' : level];
  }
  const replicas = replicasOf(report);
  const running = replicas.filter((each) => each.nodes.length > 0).length;
  if (running < replicas.length) return [`${running} of ${replicas.length} replicas`, 'warning'];
  if (state !== 'running') return [label, state === 'degraded' ? 'warning' : 'note'];
  if (report.maintenance) return ['maintenance mode', 'note'];
  if (report.promotionAwaitsTicket !== undefined)
    return [`unpromoted, waiting for ticket ${report.promotionAwaitsTicket}`, 'note'];
  return report.managed ? ['running', 'well'] : ['unmanaged', 'note'];
}

function instanceMarksOf({ nodes, copies, role }: ResourceReport): Record<string, InstanceMark> {
  const marks: Record<string, InstanceMark> = {};
  for (const node of nodes) marks[node] = markOf(role);
  for (const { node, role: own, failed, blocked } of copies ?? [])
    marks[node] = failed || blocked ? '!' : markOf(own);
  return marks;
}

function markOf(role: string): InstanceMark {
  if (role === 'Promoted') return 'P';
  if (role === 'Unpromoted') return 'U';
  return /ing$/.test(role) ? '~' : 'S';
}

/** Returns the tickets for the dashboard. Without quorum their last known state may be wrong. */
function viewTickets({ tickets = [], quorate }: StatusReport): Pick<ClusterView, 'tickets'> {
  if (tickets.length === 0) return {};
  return {
    tickets: tickets.map((ticket) => ({
      id: ticket.id,
      state: quorate ? ticketStateText(ticket) : 'unknown',
      isLapsed: quorate && ticket.lapsed !== undefined,
    })),
  };
}
