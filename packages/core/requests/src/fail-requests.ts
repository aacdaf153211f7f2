import { provesStopped, type ReportRegistry, refusal } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import { declarer } from '@holdfast/node';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';

/** A request to mark an instance on a node as failed. */
export type FailRequest = Extract<ApiRequest, { kind: 'fail' }>;

/** Returns the error response for a `fail` request about a resource that is not running on the node. */
export function notRunning({ resource, node }: FailRequest): ApiResponse {
  return refusal('NO_SUCH_OBJECT', { kind: 'running instance', id: `of ${resource} on ${node}` });
}

/** Orders a node to mark its instance as failed, if the leader's records show that it may run there. */
export function orderFailure(
  { replica, outbox }: NodeContext,
  reports: ReportRegistry,
  request: FailRequest,
): ApiResponse {
  const { resource, node } = request;
  const histories = reports.get(node)?.histories;
  const history = histories?.get(resource) ?? histories?.get(ownershipSubject(resource).resource);
  if (!history || provesStopped(history)) return notRunning(request);
  const { term } = replica.consensus;
  const order = { kind: 'records', term, order: 'fail', resource, operation: null } as const;
  outbox.send(node, { ...order, name: declarer(request) || null, value: null });
  return { ok: true, value: null };
}
