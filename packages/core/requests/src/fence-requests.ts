import { isReachable, refusal } from '@holdfast/cluster-state';
import { authorshipOf, type Leadership, type NodeContext, type Respond, recordRequest } from '@holdfast/node';
import { type ApiRequest, type ApiResponse, encodeAuditAction, fencingFailure } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { commitResponse } from './commit-response.ts';

/** Fences or unfences a node at an operator's request. Responds once the fencing is confirmed or has failed. */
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
  if (action !== 'on') leadership.fencing.backOff.forget(node);
  else if (mayRegainFabric(context, node)) {
    const problem = `${node} may still run resources that were recovered elsewhere; it is unfenced when it rejoins`;
    respond(refusal('REQUEST_INVALID', { problem }));
    return;
  }
  recordRequest(context, { kind: 'fenceRequest', node, method: action }, request);
  leadership.fencing.order(node, action, origin, 'requested by an operator', (confirmed, reason) => {
    leadership.schedule.invalidateAndRetry(
      `the requested fencing of ${node} ${confirmed ? 'succeeded' : 'failed'}`,
    );
    if (confirmed) respond({ ok: true, value: { node, action } });
    else respond(refusal('FENCING_FAILED', fencingFailure(node, reason, isReachable(context, node))));
  });
}

/** Returns true if unfencing would give a lost node access to the fabric again, which voids its fencing (rule 18). */
function mayRegainFabric({ replica, fenceSetup }: NodeContext, node: string): boolean {
  const devices = fenceSetup.levelsOf(node, 'on').flat();
  return (
    replica.state.members.get(node)?.status !== 'admitted' &&
    devices.some(({ traits }) => traits.effect === 'fabric')
  );
}

/** Refuses an operator's confirmation that a node is off while any node reaches it. */
export function reachabilityProblem(
  { replica, membership }: NodeContext,
  node: string,
): ApiResponse | undefined {
  const state = membership.stateOf(node);
  // A node that is `unreachable` from here still responds to other nodes.
  const responds = state === 'alive' || state === 'suspected' || state === 'unreachable';
  return node === replica.consensus.self || responds
    ? refusal('FENCING_REFUSED', { node, problem: 'it is still reachable' })
    : undefined;
}

/** Records a named operator's confirmation that a node is off (S11). Refused while the node is reachable. */
export function confirmFenced(
  context: NodeContext,
  leadership: Leadership,
  request: Extract<ApiRequest, { kind: 'confirmFenced' }>,
  respond: Respond,
): void {
  const { replica, wallMs } = context;
  const { node, operator, reason } = request;
  const record = replica.state.members.get(node);
  if (!record) {
    respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
    return;
  }
  const reachable = reachabilityProblem(context, node);
  if (reachable) {
    respond(reachable);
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
      action: encodeAuditAction({ kind: 'confirmFenced', node }),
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
  leadership.planner.unannounced.remember(node, record.incarnation);
  replica.propose(commands, (outcomes) => {
    leadership.fencing.confirmed(node);
    leadership.schedule.invalidateAndRetry(`${operator} confirmed that ${node} is off`);
    respond(commitResponse(outcomes));
  });
}
