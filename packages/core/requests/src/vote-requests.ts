import { type NodeRecord, refusal } from '@holdfast/cluster-state';
import { findVoter } from '@holdfast/consensus';
import { matchNodeName } from '@holdfast/model';
import { authorshipOf, demotionProblem, type NodeContext, type Respond } from '@holdfast/node';
import type { ApiRequest, MemberVoteAnswer } from '@holdfast/protocol';
import { commitResponse } from './commit-response.ts';

type Request = Extract<ApiRequest, { kind: 'memberVote' }>;

/** Handles requests to give or take a vote. It records the decision, which `VoterReconciler` then carries out. */
export class VoteRequests {
  readonly #context: NodeContext;
  /** Whether a decision is in flight. The next one waits for it, because it must be checked against the result. */
  #isProposing = false;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  handle(request: Request, respond: Respond): void {
    // Read barrier: a leader that has been deposed must not report its old voter list as the one in force.
    this.#context.replica.read((index) => {
      if (index === undefined) respond(refusal('NO_LEADER'));
      else this.#decide(request, respond);
    }, this.#context.nowMs);
  }

  #decide(request: Request, respond: Respond): void {
    const { replica } = this.#context;
    const { consensus, state } = replica;
    const { voter, origin } = request;
    const node = matchNodeName(state.members.keys(), request.node) ?? request.node;
    const record = state.members.get(node);
    if (!record || typeof voter !== 'boolean') {
      respond(refusal('NO_SUCH_OBJECT', { kind: 'node', id: node }));
      return;
    }
    const { members, index } = consensus.committedMembers;
    const voters = members.voters.map(({ name }) => name);
    const votes = voters.includes(node);
    const isRecorded = voter ? record.voter : !record.voter && (!votes || record.isVoteTaken === true);
    const isSettled = index === consensus.members.index && !this.#isProposing;
    const changing: MemberVoteAnswer = { state: 'changing', voters };
    if (!isSettled || (isRecorded && votes === voter)) {
      respond({ ok: true, value: isSettled ? { ...changing, state: 'done' } : changing });
      return;
    }
    const problem = this.#problem(record, voter);
    if (problem !== undefined && !isRecorded) {
      const what = voter ? `cannot give ${node} a vote` : `cannot take the vote of ${node}`;
      respond(refusal('CONFIG_UNSUPPORTED', { problem: `${what}: ${problem}` }));
    } else if (isRecorded) {
      respond({ ok: true, value: problem === undefined ? changing : { ...changing, problem } });
    } else {
      this.#isProposing = true;
      const command = { kind: 'vote', node, voter, origin, ...authorshipOf(this.#context, request) } as const;
      replica.propose([command], (outcomes) => {
        this.#isProposing = false;
        respond(commitResponse(outcomes, () => changing));
      });
    }
  }

  #problem(record: NodeRecord, voter: boolean): string | undefined {
    const { consensus, state } = this.#context.replica;
    const { name, status, witness, outdated, leaving } = record;
    if (state.stopAll) return 'the whole cluster is being stopped';
    const votes = findVoter(consensus.members.members, name) !== undefined;
    if (!voter && witness)
      return `a witness exists only to vote; to remove it: holdfast cluster remove ${name}`;
    if (!voter) return votes ? demotionProblem(this.#context, record) : undefined;
    if (votes) return undefined;
    if (outdated) return 'its store is outdated; wipe its state directory and join it again';
    return status === 'admitted' && !leaving ? undefined : 'it is not online; start its daemon first';
  }
}
