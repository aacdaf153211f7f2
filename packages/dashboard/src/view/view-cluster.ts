import {
  type FenceReport,
  headlineOf,
  levelOf,
  listed,
  lossOf,
  type NodeReport,
  type Problem,
  problemsOf,
  type ResourceReport,
  type StatusReport,
} from '@holdfast/client';
import { actionForCommand } from '../actions/operator-action.ts';
import type {
  ClusterView,
  FencingView,
  InstanceMark,
  MemberView,
  ProblemView,
  ResourceView,
} from './cluster-view.ts';

const MEMBER_STATES: Readonly<Record<NodeReport['state'], readonly [string, MemberView['level']]>> = {
  online: ['online', 'well'],
  pending: ['not ready yet', 'warning'],
  unclean: ['lost, not fenced', 'critical'],
  fenced: ['fenced', 'warning'],
  offline: ['offline', 'warning'],
  unknown: ['unreachable from this node', 'warning'],
};
const LAST_FENCINGS = 4;

/** Converts a status report into the dashboard's view, with the summary and problems of `holdfast status`. */
export function viewCluster(status: StatusReport): ClusterView {
  const problems = problemsOf(status);
  const { cluster, answeredBy, leader, quorate, ageMs, transition } = status;
  return {
    cluster: cluster.name,
    answeredBy,
    leader,
    quorate,
    ageMs,
    level: levelOf(problems),
    sentence: headlineOf(status),
    problems: problems.map(viewProblem),
    members: status.nodes.map((node) => viewMember(node, status)),
    resources: status.resources.map((resource) => viewResource(resource, quorate, problems)),
    fencing: viewFencing(status),
    ...(transition?.state === 'running'
      ? { underWay: `${transition.done} of ${transition.done + transition.pending} actions completed` }
      : {}),
  };
}

function viewProblem({ level, subjects, text, manyText, sinceMs, atMs, cause, help }: Problem): ProblemView {
  const what = subjects.length > 1 ? (manyText ?? text) : text;
  const deed = help === undefined ? undefined : actionForCommand(help, subjects);
  return {
    level,
    text: subjects.length === 0 ? text : `${listed(subjects)} ${what}`,
    ...(sinceMs === undefined ? {} : { sinceMs }),
    ...(atMs === undefined ? {} : { atMs }),
    ...(cause === undefined ? {} : { cause }),
    ...(help === undefined ? {} : { help }),
    ...(deed ? { deed } : {}),
  };
}

function viewMember(node: NodeReport, { leader, resources, forecast, quorate }: StatusReport): MemberView {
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
    runs: resources.filter((each) => isService(each) && each.nodes.includes(name)).length,
    ...(loss ? { loss: lossOf(loss) } : {}),
  };
}

function isService({ agent }: ResourceReport): boolean {
  return !agent.startsWith('stonith:');
}

function viewResource(
  resource: ResourceReport,
  quorate: boolean,
  problems: readonly Problem[],
): ResourceView {
  const { id, parents, agent, disabled, maintenance = false, reason } = resource;
  // Without quorum a node knows only its own resources. Any other resource may be running elsewhere.
  const isKnown = quorate || resource.nodes.length > 0;
  const [state, level] = isKnown ? stateOf(resource, problems) : (['not running here', 'note'] as const);
  return {
    id,
    parents,
    agent,
    level,
    state,
    ...(reason === null || !isKnown ? {} : { reason }),
    copies: instanceMarksOf(resource),
    disabled,
    maintenance,
  };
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
  if (maintenance) return ['maintenance mode', 'note'];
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

function viewFencing({ fencing }: StatusReport): FencingView {
  const { configured, unsafe, pending, history } = fencing;
  const last = [...history, ...pending].sort((a, b) => b.atMs - a.atMs).slice(0, LAST_FENCINGS);
  const [text, level]: [string, FencingView['level']] = unsafe
    ? ['UNSAFE: a lost node is assumed to be off without fencing, which risks split brain.', 'warning']
    : configured
      ? ['Configured: a lost node is fenced before its resources start on another node.', 'well']
      : ['Not configured: the resources of a lost node are not started on another node.', 'warning'];
  return { level, text, last: last.map(viewFence) };
}

function viewFence({ target, action, state, device, reason, error, atMs }: FenceReport) {
  const by = device ? ` using ${device}` : '';
  const outcome = { pending: 'in progress', done: 'succeeded', failed: 'FAILED' }[state];
  return {
    text: `${action} of ${target} ${outcome}${by}: ${error ?? reason}`,
    atMs,
    isBad: state === 'failed',
  };
}
