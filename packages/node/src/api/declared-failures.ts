import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import type { MemberBoard } from '../leader/members/member-board.ts';
import { declarer } from '../member/declared-failure.ts';
import { provesStopped } from '../member/operation-history.ts';
import type { NodeContext } from '../node-context.ts';
import { holdingSubject } from '../replicated/configuration-facts.ts';
import { refusal } from './refusal.ts';

/** Says that a copy on a node has failed. */
export type FailRequest = Extract<ApiRequest, { kind: 'fail' }>;

/** From this feature level on every member can read the order for it. */
const KNOWS_ORDER = 4;

/** Why another node cannot be told of its failure; undefined: it can. */
export function orderProblem({ replica }: NodeContext, { node }: FailRequest): ApiResponse | undefined {
  if (replica.state.featureLevel >= KNOWS_ORDER) return undefined;
  const problem = `some members have an older version: say it on ${node} itself, or upgrade them first`;
  return refusal('REQUEST_INVALID', { problem });
}

/** The answer where there is nothing that could have failed. */
export function notRunning({ resource, node }: FailRequest): ApiResponse {
  return refusal('NO_SUCH_OBJECT', { kind: 'running copy on', id: `${node} of ${resource}` });
}

/** Tells a member that what it runs has failed, if it runs there as far as the leader knows. */
export function orderFailure(
  { replica, outbox }: NodeContext,
  board: MemberBoard,
  request: FailRequest,
): ApiResponse {
  const { resource, node } = request;
  const histories = board.get(node)?.histories;
  const history = histories?.get(resource) ?? histories?.get(holdingSubject(resource).resource);
  if (!history || provesStopped(history)) return notRunning(request);
  const { term } = replica.consensus;
  const order = { kind: 'records', term, order: 'fail', resource, operation: null } as const;
  // Members of 0.5.0 do not look at the name.
  outbox.send(node, { ...order, name: declarer(request) || null, value: null });
  return { ok: true, value: null };
}
