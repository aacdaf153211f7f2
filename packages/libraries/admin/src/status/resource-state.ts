import type { ResourceReport, StatusReport } from '@holdfast/client';
import {
  afterFailedStarts,
  assessResource,
  drillNodeOf,
  instancesOf,
  isServing,
  mayRunUnseen,
  problemsOf,
  sentenceOf,
} from '@holdfast/health';
import { HoldfastError, resolveNodeName, resourceIdOf } from '@holdfast/model';

export { drillNodeOf, instancesOf };

/** Returns the reports of a resource, its clone instances and its descendants, or of one part of a bundle. */
export function reportsOf(status: StatusReport, id: string): ResourceReport[] {
  return status.resources.flatMap((each) =>
    each.id === id || each.id.startsWith(`${id}:`) || each.parents.includes(id)
      ? [each]
      : (each.parts ?? []).filter((part) => part.id === id),
  );
}

/** Returns the distinct nodes on which a resource runs. */
export function nodesOf(status: StatusReport, id: string): string[] {
  return [...new Set(reportsOf(status, id).flatMap((each) => each.nodes))];
}

/** Returns the nodes that may run a resource and do not report its state. */
export function unconfirmedNodesOf(status: StatusReport, id: string): string[] {
  return [...new Set(reportsOf(status, id).flatMap(({ mayRunOn = [] }) => mayRunOn))];
}

/** Returns true if every part of the resource is running. */
export function isRunning(status: StatusReport, id: string): boolean {
  const reports = reportsOf(status, id);
  return reports.length > 0 && reports.every((each) => isActive(each, status));
}

/** Returns true if the resource is running, and failures keep none of its instances from running. */
export function isFullyRunning(status: StatusReport, id: string): boolean {
  const isDegraded = (each: ResourceReport) => assessResource(each, status).state === 'degraded';
  return isRunning(status, id) && !reportsOf(status, id).some(isDegraded);
}

/** Returns true if no part of the resource is running, starting, or possibly still active. */
export function isStopped(status: StatusReport, id: string): boolean {
  return reportsOf(status, id).every(
    (each) => each.role === 'Stopped' && each.nodes.length === 0 && !mayStillRun(each),
  );
}

/** Like `isStopped`, but does not wait for lost nodes where the resource may run twice anyway. */
export function mayStartAgain(status: StatusReport, id: string): boolean {
  const reports = reportsOf(status, id);
  if (reports.some(({ guarantee }) => guarantee !== 'availability')) return isStopped(status, id);
  return reports.every(({ role, nodes }) => role === 'Stopped' && nodes.length === 0);
}

/** Returns true if a resource shown nowhere may still run on a node that was lost or left in maintenance. */
export const mayStillRun = mayRunUnseen;

/** Returns true if an instance of the resource is promoted. */
export function isPromoted(status: StatusReport, id: string): boolean {
  return reportsOf(status, id).some(
    (each) =>
      assessResource(each, status).service !== 'unknown' &&
      instancesOf(each).some((instance) => instance.role === 'Promoted' && isServing(instance, each)),
  );
}

/** Returns true if the instances that a resource has are started. It need not be promoted or enabled. */
function isActive(report: ResourceReport, status: StatusReport): boolean {
  const instances = instancesOf(report);
  const { state } = assessResource(report, status);
  const isComplete = state !== 'unknown' && state !== 'incomplete';
  return isComplete && instances.length > 0 && instances.every((each) => isServing(each, report));
}

/** Describes a resource's state and, if it is not running properly, the reason. */
export function explainState(status: StatusReport | undefined, id: string): string {
  const unconfirmed = status ? unconfirmedNodesOf(status, id) : [];
  const doubt = unconfirmed.length > 0 ? ` (not confirmed stopped on ${unconfirmed.join(', ')})` : '';
  return `${explainReported(status, id)}${doubt}`;
}

function explainReported(status: StatusReport | undefined, id: string): string {
  const report =
    status &&
    reportsOf(status, id).find(
      (each) => each.reason !== null || !isActive(each, status) || each.lacksPromoted,
    );
  const partial = status && reportsOf(status, id).find((each) => each.lacking && isActive(each, status));
  const problem = partial && problemsOf(status).find(({ subjects }) => subjects.includes(partial.id));
  if (problem && !report) return [sentenceOf(problem), problem.cause].filter(Boolean).join(': ');
  if (!report)
    return status ? `${id} is running on ${nodesOf(status, id).join(' ')}` : 'no status was received';
  const [missing] = report.missing ?? [];
  if (missing) return `${missing.resource} is not running${missing.reason ? `: ${missing.reason}` : ''}`;
  const why = report.reason ? `: ${report.reason}` : '';
  if (report.exitedOn && !report.failed) return `${report.id} is not known to be running${why}`;
  const role = mayRunUnseen(report) ? 'Unknown' : report.role;
  const state = report.failed ? `FAILED (${report.role})` : role;
  const where = report.nodes.length > 0 ? ` on ${report.nodes.join(' ')}` : '';
  const failures = status?.failures.filter(({ resource }) => resourceIdOf(resource) === report.id) ?? [];
  const attempt = state === 'Starting' ? afterFailedStarts(report, failures) : '';
  return `${report.id} is ${state}${where}${attempt}${why}`;
}

/** Rejects an unknown node name, unless a CIB file lists no nodes at all. @throws HoldfastError NO_SUCH_OBJECT */
export function requireKnownNode(status: StatusReport, node: string): void {
  if (status.nodes.length > 0 && !status.nodes.some(({ name }) => name === node))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: node });
}

/** Returns the cluster's spelling of a node name given in any case. @throws HoldfastError NO_SUCH_OBJECT */
export function knownNodeName(status: StatusReport, written: string): string {
  const names = status.nodes.map(({ name }) => name);
  const node = resolveNodeName(names, written) ?? written;
  requireKnownNode(status, node);
  return node;
}

/** Returns true if the responding node lacks quorum and does not know what some other nodes are running. */
export function isIsolated({ quorate, nodes }: StatusReport): boolean {
  return !quorate && nodes.some(({ state }) => state === 'unknown');
}
