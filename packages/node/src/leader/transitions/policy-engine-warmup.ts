import { findVoter } from '@holdfast/consensus';
import { NEVER } from '@holdfast/ports';
import { campaignRank } from '../../authority/leader-suspicion.ts';
import type { OperationExecutor } from '../../member/operation-executor.ts';
import type { NodeContext } from '../../node-context.ts';
import { ownView } from '../../status/own-resources.ts';
import type { TimedPart } from '../../timed-part.ts';

/** How long the configuration must stay unchanged before the warm-up is repeated with it, in milliseconds. */
const QUIET_MS = 5000;

/**
 * Warms up the policy engine on the node that is next in line for leadership, by starting its thread and loading the
 * configuration. On a busy host both take seconds, which would otherwise delay recovery after a failover. A new leader
 * that has had no warm-up has it while the nodes report.
 */
export class PolicyEngineWarmup implements TimedPart {
  readonly #context: NodeContext;
  readonly #operations: OperationExecutor;
  /** Log index of the configuration that this node has seen last; undefined before the first warm-up. */
  #configIndex: number | undefined;
  #dueMs = NEVER;

  constructor(context: NodeContext, operations: OperationExecutor) {
    this.#context = context;
    this.#operations = operations;
  }

  advance(): void {
    const { replica, outbox, nowMs } = this.#context;
    const { configIndex } = replica.state;
    if (this.#configIndex === undefined) {
      if (replica.facts.primitives.size === 0 || !(replica.isLeader || this.#isSuccessor())) return;
    } else {
      if (configIndex !== this.#configIndex) this.#dueMs = nowMs + QUIET_MS;
      this.#configIndex = configIndex;
      if (nowMs < this.#dueMs) return;
      this.#dueMs = NEVER;
      if (!this.#isSuccessor()) return;
    }
    this.#configIndex = configIndex;
    outbox.emit({ kind: 'prepare', input: ownView(this.#context, this.#operations) });
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  #isSuccessor(): boolean {
    const { leader, self, members } = this.#context.replica.consensus;
    if (leader === undefined || leader === self) return false;
    return findVoter(members.members, self)?.witness === false && campaignRank(this.#context) === 0;
  }
}
