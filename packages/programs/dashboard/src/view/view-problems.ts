import {
  type FenceReport,
  type Incident,
  type NodeReport,
  type Remedy,
  type StatusReport,
  warningsOf,
} from '@holdfast/client';
import {
  commandOf,
  explanationOf,
  isCoveredBy,
  nodeProblems,
  type Problem,
  recoveryOf,
  resourceProblems,
  sentenceOf,
} from '@holdfast/health';
import { isFenceAgent, resourceIdOf } from '@holdfast/model';
import { type FindingCode, findingRow, reportedId } from '@holdfast/protocol';
import { actionForArguments } from '../actions/operator-action.ts';
import type { IncidentView, ProblemView, ResourceView } from './cluster-view.ts';

/** Converts the problems of a status, and marks those that the dashboard reports in another place. */
export function viewProblems(problems: readonly Problem[], status: StatusReport): ProblemView[] {
  return problems.map((problem) => {
    const { level, sinceMs, atMs, advice, help, remedy } = problem;
    const cause = explanationOf(problem);
    const reportedBy = status.incidents?.some((incident) => isCoveredBy(problem, incident))
      ? 'incident'
      : isFencingFailure(problem, status) && 'fencing';
    return {
      level,
      text: [sentenceOf(problem), advice].filter(Boolean).join(' '),
      sinceMs,
      atMs,
      cause,
      ...viewHelp(help, remedy),
      ...viewAction(problem.needsQuorum ? undefined : remedy, status),
      ...viewRunbook(problem.code),
      ...(reportedBy ? { reportedBy } : {}),
    };
  });
}

/** Returns the most urgent failure of each resource, by id. Merged problems would name another resource's remedy. */
export function viewFailures(status: StatusReport): Map<string, Pick<ResourceView, 'failure'>> {
  const found = new Map<string, Pick<ResourceView, 'failure'>>();
  for (const { code, subjects, cause, retry, help } of status.quorate ? resourceProblems(status) : []) {
    const id = reportedId(status.resources, subjects[0] ?? '');
    if (cause === undefined || code === 'DEVICE_UNREACHABLE' || found.has(id)) continue;
    found.set(id, { failure: { cause, ...(retry && { retry }), ...(help && { help }) } });
  }
  return found;
}

/** Returns the open incidents, most severe first. */
export function viewIncidents(status: StatusReport): IncidentView[] {
  return (status.incidents ?? [])
    .toSorted((one, other) => Number(other.severity === 'critical') - Number(one.severity === 'critical'))
    .map((incident) => viewIncident(incident, status));
}

function viewIncident(incident: Incident, status: StatusReport): IncidentView {
  const { id, code, severity, summary, cause, help, remedy, sinceMs, acknowledged } = incident;
  const common = {
    id,
    ...(acknowledged && { acknowledged }),
    level: severity,
    sinceMs,
    ...viewRunbook(code),
  };
  const recovery = recoveryOf(incident, status);
  if (recovery !== undefined)
    return { ...common, text: recovery, cause: `Before: ${[summary, cause].filter(Boolean).join(': ')}` };
  return {
    ...common,
    text: summary,
    ...(cause === null ? {} : { cause }),
    ...viewHelp(help ?? undefined, remedy),
    ...viewAction(remedy, status),
    ...(code === 'FENCING_FAILED' ? { reportedBy: 'fencing' } : {}),
  };
}

/** Returns the link to the runbook that the command line and the alerts name for a code. */
export function viewRunbook(code: FindingCode): Pick<ProblemView, 'runbook'> {
  const page = findingRow(code)?.runbook;
  return page === undefined ? {} : { runbook: `/manual/${page}` };
}

/** Separates the command of a remedy from the words before it, because only the command is to be copied. */
function viewHelp(help = '', remedy: Remedy | undefined): Pick<ProblemView, 'condition' | 'help'> {
  const command = remedy && help.endsWith(commandOf(remedy)) ? commandOf(remedy) : '';
  const condition = help.slice(0, help.length - command.length).trim();
  return { ...(condition && { condition }), ...(command && { help: command }) };
}

/**
 * A remedy with a precondition gets no button, because the operator must check something first. The confirmation of a
 * lost node is the exception: its form asks for that check.
 */
function viewAction(remedy: Remedy | undefined, status: StatusReport): Pick<ProblemView, 'action'> {
  const action = remedy && actionForArguments(remedy.arguments);
  // An incident keeps its remedy for a while after the node has been fenced, and when the quorum is lost.
  const isOffered =
    action?.kind === 'confirm'
      ? status.nodes.some((node) => node.name === action.name && awaitsConfirmation(node, status))
      : remedy?.precondition === undefined;
  return isOffered && action ? { action } : {};
}

/** Returns whether the status suggests `node confirm` for a node. Without quorum, only a tie of two can be ended so. */
export function awaitsConfirmation(node: NodeReport, status: StatusReport): boolean {
  return [...(status.quorate ? nodeProblems(node, status) : []), ...warningsOf(status)].some(({ remedy }) => {
    const action = remedy && actionForArguments(remedy.arguments);
    return action?.kind === 'confirm' && action.name === node.name;
  });
}

/** Returns whether a problem is a failed or unreachable fence device, or a lost node whose fencing has failed. */
function isFencingFailure({ code, subjects, level }: Problem, status: StatusReport): boolean {
  const { resources, failures, nodes } = status;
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
    (code === 'NODE_LOST' && subjects.some(isUnfenced)) ||
    code === 'DEVICE_UNREACHABLE'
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
