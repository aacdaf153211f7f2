import {
  headlineOf,
  levelOf,
  linkRows,
  lossOf,
  type NodeReport,
  type Problem,
  problemsOf,
  type ResourceReport,
  replicasOf,
  reportedId,
  type StatusReport,
} from '@holdfast/client';
import { isFenceAgent } from '@holdfast/model';
import type { ClusterView, InstanceMark, MemberView, ResourceView } from './cluster-view.ts';
import { viewFencing } from './view-fencing.ts';
import { viewIncidents, viewProblems } from './view-problems.ts';
import { viewTickets } from './view-tickets.ts';

const MEMBER_STATES: Readonly<Record<NodeReport['state'], readonly [string, MemberView['level']]>> = {
  online: ['online', 'well'],
  pending: ['not ready yet', 'warning'],
  unclean: ['lost, not fenced', 'critical'],
  fenced: ['fenced', 'warning'],
  offline: ['offline', 'warning'],
  unknown: ['no contact', 'warning'],
};

/** Converts a status report into the dashboard's view, with the summary and problems of `holdfast status`. */
export function viewCluster(status: StatusReport, nowMs = Date.now()): ClusterView {
  const problems = problemsOf(status);
  const problemViews = viewProblems(problems, status);
  const incidents = viewIncidents(status);
  const { cluster, answeredBy, leader, quorate, ageMs, transition } = status;
  return {
    cluster: cluster.name,
    answeredBy,
    leader,
    quorate,
    ageMs,
    level: levelOf(problems),
    sentence: headlineOf(status),
    problems: problemViews,
    incidents,
    members: status.nodes.map((node) => viewMember(node, status)),
    resources: status.resources.map((resource) => viewResource(resource, status, problems)),
    fencing: viewFencing(status, { problems: problemViews, incidents }, nowMs),
    links: linkRows(status.linkQuality ?? []),
    ...viewTickets(status),
    ...(transition?.state === 'running'
      ? { underWay: `${transition.done} of ${transition.done + transition.pending} actions completed` }
      : {}),
  };
}

function viewMember(node: NodeReport, status: StatusReport): MemberView {
  const { leader, resources, forecast, quorate } = status;
  const { name, voter, witness, standby, standbyOnFail = false, maintenance, links } = node;
  const [state, level] = MEMBER_STATES[node.state];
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
    level: level === 'well' && (standbyOnFail || down.length > 0) ? 'warning' : level,
    state,
    marks: marks.filter((each) => each !== ''),
    standby: standby || standbyOnFail,
    maintenance,
    runs: resources.filter((each) => !isFenceAgent(each.agent) && each.nodes.includes(name)).length,
    ...(isUnknown(node, status) ? { unknown: true } : {}),
    ...(loss ? { loss: lossOf(loss) } : {}),
  };
}

function isUnknown({ name, state }: NodeReport, { quorate, answeredBy }: StatusReport): boolean {
  if (quorate) return state === 'unclean' || state === 'unknown';
  return name !== answeredBy && state !== 'fenced' && state !== 'offline';
}

function viewResource(
  resource: ResourceReport,
  status: StatusReport,
  problems: readonly Problem[],
): ResourceView {
  const { id, parents, agent, disabled, maintenance = false, reason, nodes } = resource;
  const lost = nodes.filter((name) =>
    status.nodes.some((node) => node.name === name && isUnknown(node, status)),
  );
  const lastSeen = [...new Set([...lost, ...(resource.lastSeen ?? []).map(({ node }) => node)])];
  const failedOn = status.failures
    .filter((each) => reportedId([resource], each.resource) === id)
    .map(({ node }) => node);
  const isOnlyOnLost = lost.length > 0 && lost.length === nodes.length && !resource.blocked;
  const [state, level] = !status.quorate
    ? localStateOf(resource)
    : isOnlyOnLost
      ? (['unknown', 'critical'] as const)
      : stateOf(resource, problems);
  return {
    id,
    parents,
    agent,
    // A fence device is not a service. It is often stopped only because no permitted node is online.
    level: isFenceAgent(resource.agent) && level === 'critical' ? deviceLevel(id, problems) : level,
    state,
    ...(reason === null || (!status.quorate && nodes.length === 0) ? {} : { reason }),
    copies: instanceMarksOf(resource),
    ...(lastSeen.length > 0 ? { lastSeen } : {}),
    ...(failedOn.length > 0 ? { failedOn } : {}),
    disabled,
    maintenance,
  };
}

function deviceLevel(id: string, problems: readonly Problem[]): ResourceView['level'] {
  return problems.find(({ subjects }) => subjects.includes(id))?.level ?? 'warning';
}

/** Without quorum a node knows only its own instances. Any resource may be running elsewhere. */
function localStateOf({ nodes, failed, blocked }: ResourceReport): readonly [string, ResourceView['level']] {
  if (nodes.length === 0) return ['unknown', 'note'];
  return failed || blocked ? ['failed here', 'critical'] : ['running here', 'note'];
}

function stateOf(
  resource: ResourceReport,
  problems: readonly Problem[],
): readonly [string, ResourceView['level']] {
  const { role, nodes, disabled, failed, blocked, removed, maintenance, managed, lacksPromoted } = resource;
  const missing = (resource.missing ?? []).map((each) => each.resource);
  if (removed) return ['being removed', 'note'];
  if (blocked) return ['blocked', 'critical'];
  if (failed) return ['failed', 'critical'];
  if (resource.suspended) return ['I/O suspended', 'critical'];
  if (role === 'Starting' || role === 'Stopping') return [role.toLowerCase(), 'warning'];
  if (disabled) return [nodes.length > 0 ? 'stop pending' : 'stopped (disabled)', 'note'];
  if (resource.awaitsTicket !== undefined) return [`waiting for ticket ${resource.awaitsTicket}`, 'note'];
  if (nodes.length === 0) return ['not running', 'critical'];
  if (lacksPromoted) return ['not promoted', 'critical'];
  if (missing.length > 0) {
    const about = problems.filter(({ subjects }) => subjects.some((each) => missing.includes(each)));
    return [`${missing.length} missing`, levelOf(about)];
  }
  const replicas = replicasOf(resource);
  const running = replicas.filter((each) => each.nodes.length > 0).length;
  if (running < replicas.length) return [`${running} of ${replicas.length} replicas`, 'warning'];
  if (maintenance) return ['maintenance mode', 'note'];
  if (resource.promotionAwaitsTicket !== undefined)
    return [`unpromoted, waiting for ticket ${resource.promotionAwaitsTicket}`, 'note'];
  return managed ? ['running', 'well'] : ['unmanaged', 'note'];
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
