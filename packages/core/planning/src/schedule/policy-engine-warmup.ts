import { campaignRank, type OwnRecords, type ReadOnlyNode, type TimedPart } from '@holdfast/cluster-state';
import { findVoter } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import { assuming, type ViewedState } from '../engine-input/cluster-view.ts';
import { ownView } from '../engine-input/own-view.ts';
import type { Prepare } from './failover-preparation.ts';

/** Time from the first warm-up, or from the latest configuration change, to the next warm-up, in milliseconds. */
const QUIET_MS = 1000;

/**
 * Warms up the policy engine on the node that is next in line for leadership, by starting its thread and loading the
 * configuration. On a busy host both take seconds, which would otherwise delay recovery after a failover. A new leader
 * that has had no warm-up has it while the nodes report.
 */
export class PolicyEngineWarmup implements TimedPart {
  readonly #context: ReadOnlyNode;
  readonly #operations: OwnRecords;
  readonly #prepare: Prepare;
  /** Log index of the configuration that this node has seen last; undefined before the first warm-up. */
  #configIndex: number | undefined;
  #dueMs = NEVER;

  constructor(context: ReadOnlyNode, operations: OwnRecords, prepare: Prepare) {
    this.#prepare = prepare;
    this.#context = context;
    this.#operations = operations;
  }

  advance(): void {
    const { replica, nowMs } = this.#context;
    const { configIndex } = replica.state;
    if (this.#configIndex === undefined) {
      if (replica.facts.primitives.size === 0 || !(replica.isLeader || this.#isSuccessor())) return;
      // By then this node has the results of its probes, which make the input realistic.
      this.#dueMs = nowMs + QUIET_MS;
    } else {
      if (configIndex !== this.#configIndex) this.#dueMs = nowMs + QUIET_MS;
      this.#configIndex = configIndex;
      if (nowMs < this.#dueMs) return;
      this.#dueMs = NEVER;
      if (!this.#isSuccessor()) return;
    }
    this.#configIndex = configIndex;
    this.#prepare(ownView(this.#context, this.#operations, this.#withoutLeader()));
  }

  /** Returns the state after the loss of the leader, so that the warm-up also runs the code for recovery. */
  #withoutLeader(): ViewedState {
    const { state, consensus } = this.#context.replica;
    const members = new Map(state.members);
    const leader = members.get(consensus.leader ?? '');
    if (leader && leader.name !== consensus.self) members.set(leader.name, { ...leader, status: 'lost' });
    return assuming(state, { members });
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  #isSuccessor(): boolean {
    const { leader, self, members } = this.#context.replica.consensus;
    // After a start of the whole cluster, the first voter uses the wait for the election.
    if (leader === undefined) return members.members.voters.find(({ witness }) => !witness)?.name === self;
    if (leader === self) return false;
    return findVoter(members.members, self)?.witness === false && campaignRank(this.#context) === 0;
  }
}
