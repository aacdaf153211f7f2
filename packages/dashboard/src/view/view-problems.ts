import {
  type FenceReport,
  type Incident,
  listed,
  type NodeReport,
  type Problem,
  type StatusReport,
  warningsOf,
} from '@holdfast/client';
import { isFenceAgent, resourceIdOf } from '@holdfast/model';
import { actionForCommand } from '../actions/operator-action.ts';
import type { IncidentView, ProblemView } from './cluster-view.ts';

/** The warnings whose incident has another code. */
const INCIDENT_OF_WARNING: Readonly<Record<string, Incident['code']>> = {
  NO_LEADER: 'NO_QUORUM',
  QUORUM_AT_RISK: 'NO_REDUNDANCY',
  CLUSTER_MAINTENANCE: 'MAINTENANCE_LEFT_ON',
  ALL_RESOURCES_STOPPED: 'RESOURCE_DOWN',
};

/** Converts the problems of a status, and marks those that the dashboard reports in another place. */
export function viewProblems(problems: readonly Problem[], status: StatusReport): ProblemView[] {
  return problems.map((problem) => {
    const { level, subjects, text, manyText, sinceMs, atMs, cause, help } = problem;
    const what = subjects.length > 1 ? (manyText ?? text) : text;
    const reportedBy = status.incidents?.some((incident) => covers(incident, problem, status))
      ? 'incident'
      : isFencingFailure(problem, status) && 'fencing';
    return {
      level,
      text: subjects.length === 0 ? text : `${listed(subjects)} ${what}`,
      ...(sinceMs === undefined ? {} : { sinceMs }),
      ...(atMs === undefined ? {} : { atMs }),
      ...(cause === undefined ? {} : { cause }),
      ...remedy(help, subjects),
      ...(reportedBy ? { reportedBy } : {}),
    };
  });
}

/** Returns the open incidents, most severe first. */
export function viewIncidents({ incidents = [] }: StatusReport): IncidentView[] {
  return incidents
    .toSorted((one, other) => Number(other.severity === 'critical') - Number(one.severity === 'critical'))
    .map(({ id, code, severity, summary, cause, help, sinceMs, nodes, resources, acknowledged }) => ({
      id,
      ...(acknowledged && { acknowledged }),
      level: severity,
      text: summary,
      sinceMs,
      ...(cause === null ? {} : { cause }),
      ...remedy(help ?? undefined, [...resources, ...nodes]),
      ...(code === 'FENCING_FAILED' ? { reportedBy: 'fencing' } : {}),
    }));
}

function remedy(help: string | undefined, names: readonly string[]): Pick<ProblemView, 'help' | 'deed'> {
  if (help === undefined) return {};
  const deed = actionForCommand(
    help,
    names.filter((name) => help.includes(name)),
  );
  return { help, ...(deed ? { deed } : {}) };
}

/** Returns whether an incident reports all of a problem. If in doubt it does not, so that no problem is hidden. */
function covers(incident: Incident, problem: Problem, status: StatusReport): boolean {
  const { subjects, level, help = '' } = problem;
  if (subjects.length === 0) return coversSentence(incident, problem, status);
  const areResources = subjects.every((id) =>
    incident.resources.some((each) => each === id || each === resourceIdOf(id)),
  );
  const areNodes = subjects.every((name) => incident.nodes.includes(name));
  const areOnline = status.nodes.some(({ name, state }) => subjects.includes(name) && state === 'online');
  switch (incident.code) {
    case 'RESOURCE_DOWN':
      return areResources && level !== 'note';
    case 'FENCING_FAILED':
      return (areResources && level !== 'note') || (areNodes && level === 'critical');
    case 'NODE_DOWN':
      return areNodes && !areOnline && level === 'warning' && help === '';
    case 'LINK_DOWN':
      return areNodes && areOnline && level === 'warning' && help === '';
    case 'MAINTENANCE_LEFT_ON':
      return (
        (areNodes || areResources) &&
        ['node ready', 'resource maintenance'].some((each) => help.includes(each))
      );
    default:
      return false;
  }
}

/** Works like `covers` for a problem without subjects, which is a status warning or the loss of quorum. */
function coversSentence(incident: Incident, { text, level }: Problem, status: StatusReport): boolean {
  const warning = warningsOf(status).find((each) => each.text.startsWith(text));
  if (!warning) return incident.code === 'NO_QUORUM' && level === 'critical';
  if (incident.code !== (INCIDENT_OF_WARNING[warning.code] ?? warning.code)) return false;
  const isClusterWide = incident.code === 'NO_QUORUM' || incident.code === 'NO_REDUNDANCY';
  const names = [...incident.nodes, ...incident.resources];
  return isClusterWide || [...warning.nodes, ...warning.resources].every((name) => names.includes(name));
}

/** Returns whether a problem is a failed or unreachable fence device, or a lost node whose fencing has failed. */
function isFencingFailure({ subjects, level, cause }: Problem, status: StatusReport): boolean {
  const { fencing, resources, failures, nodes } = status;
  const isFailedDevice = (id: string) =>
    resources.some(
      (each) =>
        each.id === resourceIdOf(id) &&
        isFenceAgent(each.agent) &&
        (each.failed || each.blocked || failures.some(({ resource }) => resourceIdOf(resource) === each.id)),
    );
  const isUnfenced = (name: string) =>
    nodes.some((node) => node.name === name && node.state === 'unclean' && lastFailedFencing(node, status));
  return (
    (level === 'warning' && subjects.some(isFailedDevice)) ||
    (level === 'critical' && subjects.some(isUnfenced)) ||
    (fencing.unreached ?? []).some(({ member, problem }) => subjects.includes(member) && problem === cause)
  );
}

/** Returns the last finished fencing of a node's present incarnation, if it failed. */
export function lastFailedFencing(
  { name, incarnation }: NodeReport,
  { fencing }: StatusReport,
): FenceReport | undefined {
  const [last] = fencing.history
    .filter(
      ({ target, targetIncarnation, state }) =>
        target === name && targetIncarnation >= incarnation && state !== 'pending',
    )
    .sort((one, other) => other.atMs - one.atMs);
  return last?.state === 'failed' ? last : undefined;
}
