import { findVoter } from '@holdfast/consensus';
import { campaignRank } from '../../authority/leader-suspicion.ts';
import type { OperationExecutor } from '../../member/operation-executor.ts';
import type { NodeContext } from '../../node-context.ts';
import { ownView } from '../../status/own-resources.ts';
import type { TimedPart } from '../../timed-part.ts';

/**
 * Warms up the policy engine on the node that is next in line for leadership, by starting its thread and loading the
 * configuration. On a busy host both take seconds, which would otherwise delay recovery after a failover.
 */
export class PolicyEngineWarmup implements TimedPart {
  readonly #context: NodeContext;
  readonly #operations: OperationExecutor;
  #isPrepared = false;

  constructor(context: NodeContext, operations: OperationExecutor) {
    this.#context = context;
    this.#operations = operations;
  }

  advance(): void {
    if (this.#isPrepared) return;
    const { replica, outbox } = this.#context;
    const { leader, self, members } = replica.consensus;
    if (leader === undefined || leader === self || replica.facts.primitives.size === 0) return;
    if (findVoter(members.members, self)?.witness !== false || campaignRank(this.#context) > 0) return;
    this.#isPrepared = true;
    outbox.emit({ kind: 'prepare', input: ownView(this.#context, this.#operations) });
  }
}
