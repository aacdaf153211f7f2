import type { CopyReport, ResourceReport, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

const IN_TRANSIT: readonly CopyReport['role'][] = ['Starting', 'Stopping', 'Migrating'];

/** The reports of a resource: itself, its instances, or everything in it. */
export function reportsOf(status: StatusReport, id: string): ResourceReport[] {
  return status.resources.filter(
    (each) => each.id === id || each.id.startsWith(`${id}:`) || each.parents.includes(id),
  );
}

/** The copies of a resource. Members of before tell one role for all of them. */
export function copiesOf({ copies, id, nodes, role, failed }: ResourceReport): readonly CopyReport[] {
  return copies ?? nodes.map((node) => ({ id, node, role, failed }));
}

/** The nodes a resource runs on, each once. */
export function nodesOf(status: StatusReport, id: string): string[] {
  return [...new Set(reportsOf(status, id).flatMap((each) => each.nodes))];
}

/** True when everything of the resource runs. */
export function isRunning(status: StatusReport, id: string): boolean {
  const reports = reportsOf(status, id);
  return reports.length > 0 && reports.every((each) => isUp(each));
}

/** True when nothing of the resource runs or is about to. */
export function isStopped(status: StatusReport, id: string): boolean {
  return reportsOf(status, id).every(
    (each) => each.role === 'Stopped' && each.nodes.length === 0 && !isUnproven(each),
  );
}

/** True if the resource is reported nowhere, but may still run on a node that is lost or has left in maintenance. */
export function isUnproven({ nodes, blocked, failed }: ResourceReport): boolean {
  return nodes.length === 0 && blocked && !failed;
}

/** True if an instance of the resource is promoted. */
export function isPromoted(status: StatusReport, id: string): boolean {
  return reportsOf(status, id).some((each) => copiesOf(each).some(({ role }) => role === 'Promoted'));
}

function isUp(report: ResourceReport): boolean {
  const { role, nodes } = report;
  if (copiesOf(report).some((copy) => copy.failed || IN_TRANSIT.includes(copy.role))) return false;
  return nodes.length > 0 && ['Started', 'Promoted', 'Unpromoted'].includes(role);
}

/** Why a resource is not where it should be, in words. */
export function explainState(status: StatusReport | undefined, id: string): string {
  const report =
    status && reportsOf(status, id).find((each) => each.reason !== null || !isUp(each) || each.lacksPromoted);
  if (!report) return status ? `${id} runs on ${nodesOf(status, id).join(' ')}` : 'the cluster said nothing';
  const why = report.reason ? `: ${report.reason}` : '';
  const state = report.failed ? `FAILED (${report.role})` : report.role;
  return `${report.id} is ${state}${report.nodes.length > 0 ? ` on ${report.nodes.join(' ')}` : ''}${why}`;
}

/**
 * Nothing would ever move to a node that is not there. A file may name none at all.
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function refuseStranger(status: StatusReport, node: string): void {
  if (status.nodes.length > 0 && !status.nodes.some(({ name }) => name === node))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: node });
}

/** True if the member that answers has no quorum and does not hear others: elsewhere all that it misses may run. */
export function knowsItselfAlone({ quorate, nodes }: StatusReport): boolean {
  return !quorate && nodes.some(({ state }) => state === 'unknown');
}
