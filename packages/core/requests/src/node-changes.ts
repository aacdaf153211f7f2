import { refusal } from '@holdfast/cluster-state';
import { matchNodeName } from '@holdfast/model';
import type { Authorship, Leadership, NodeContext, Respond } from '@holdfast/node';
import type { ApiRequest, RemoveMemberAnswer } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

type Request = Extract<ApiRequest, { kind: 'removeMember' | 'memberAddresses' }>;

/** Handles operator requests to remove a node or to change its addresses. */
export class NodeChanges {
  readonly #context: NodeContext;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  handle(
    leadership: Pick<Leadership, 'admissions'>,
    request: Request,
    author: Authorship,
    respond: Respond,
  ): void {
    const { origin } = request;
    const { replica } = this.#context;
    const { members, removed } = replica.state;
    // Removed names count too, so that a repeated removal cannot affect a node whose name differs only in case.
    const node = matchNodeName([...members.keys(), ...removed.names], request.node) ?? request.node;
    const member = members.get(node);
    if (!member) {
      respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
      return;
    }
    const { incarnation, status } = member;
    if (request.kind === 'memberAddresses') {
      this.#write(
        { kind: 'addresses', node, addresses: request.addresses, origin, ...author },
        respond,
        null,
      );
    } else if (status === 'admitted') {
      leadership.admissions.departures.leave(node, incarnation, true);
      const answer: RemoveMemberAnswer = { state: 'leaving' };
      respond({ ok: true, value: answer });
    } else if (status === 'lost' || replica.state.mayBeInUse(node)) {
      const problem =
        status === 'lost' ? 'it is lost and has not been fenced' : 'resources may still be running on it';
      respond(refusal('MEMBER_STAYS', { node, problem }));
    } else {
      const answer: RemoveMemberAnswer = { state: 'removed' };
      this.#write({ kind: 'removeMember', node, origin, ...author }, respond, answer);
    }
  }

  #write(
    command: Extract<ReplicatedCommand, { kind: 'addresses' | 'removeMember' }>,
    respond: Respond,
    value: unknown,
  ): void {
    const { node } = command;
    this.#context.replica.propose([command], (outcomes) => {
      const outcome = outcomes?.[0];
      if (outcome === undefined) respond(refusal('NO_LEADER'));
      else if (!outcome.ok) respond(outcome);
      else if (outcome.value === 'void')
        respond(refusal('MEMBER_STAYS', { node, problem: 'it has rejoined the cluster' }));
      else respond({ ok: true, value });
    });
  }
}
