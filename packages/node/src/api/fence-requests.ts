import { type ReplicatedCommand, refusal } from '@holdfast/cluster-state';
import type { ApiRequest } from '@holdfast/protocol';
import type { Leadership } from '../leader/leadership.ts';
import type { NodeContext } from '../node-context.ts';
import { commitResponse, type Respond } from './commit-response.ts';
import { authorshipOf, recordRequest } from './request-author.ts';

/** Fences a node at an operator's request. Responds once the fencing is confirmed or has failed. */
export function fenceOnRequest(
  context: NodeContext,
  leadership: Leadership,
  request: Extract<ApiRequest, { kind: 'fence' }>,
  respond: Respond,
): void {
  const { node, action, origin } = request;
  if (!context.replica.state.members.has(node)) {
    respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
    return;
  }
  leadership.fencing.queue.clearFailures(node);
  recordRequest(context, `fence ${node} (${action})`, request);
  leadership.fencing.order(node, action, origin, 'requested by an operator', (proven, reason) => {
    leadership.schedule.invalidateAndRetry(
      `the requested fencing of ${node} ${proven ? 'succeeded' : 'failed'}`,
    );
    if (proven) respond({ ok: true, value: { node, action } });
    else respond(refusal('FENCING_FAILED', { node, problem: reason }));
  });
}

/** Records a named operator's confirmation that a node is off (S11). Refused while the node is reachable. */
export function confirmFenced(
  context: NodeContext,
  leadership: Leadership,
  request: Extract<ApiRequest, { kind: 'confirmFenced' }>,
  respond: Respond,
): void {
  const { replica, membership, wallMs } = context;
  const { node, operator, reason } = request;
  const record = replica.state.members.get(node);
  if (!record) {
    respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
    return;
  }
  const state = membership.stateOf(node);
  if (node === replica.consensus.self || state === 'alive' || state === 'suspected') {
    respond(refusal('FENCING_REFUSED', { node, problem: 'it is still reachable' }));
    return;
  }
  if (request.incarnation !== record.incarnation) {
    respond(
      refusal('FENCING_REFUSED', { node, problem: 'it has rejoined, or the incarnation does not match' }),
    );
    return;
  }
  const commands: ReplicatedCommand[] = [
    {
      kind: 'audit',
      action: `confirm-fenced ${node}`,
      who: operator,
      reason,
      ...authorshipOf(context, request),
    },
    {
      kind: 'proof',
      target: node,
      targetIncarnation: record.incarnation,
      method: 'operator',
      device: operator,
      atMs: wallMs,
    },
  ];
  replica.propose(commands, (outcomes) => {
    leadership.fencing.confirmed(node);
    leadership.schedule.invalidateAndRetry(`${operator} confirmed that ${node} is off`);
    respond(commitResponse(outcomes));
  });
}
