import { isDiskStalled, type TimedPart } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import { warningsOf } from '@holdfast/protocol';
import type { NewestReport } from '@holdfast/status';
import type { NodeContext } from '../node-context.ts';
import type { ShutdownController } from '../shutdown-controller.ts';

/** How long a failed resource waits for this node's disk. It outlasts a multipath failover. Milliseconds. */
const PATIENCE_MS = 30_000;

/**
 * Makes one of two voters exit if its stalled disk is all that prevents the recovery of a failed resource. Neither
 * voter can commit without the other, unless it has won a tie (rule 9). An exit is always safe, so the status report is
 * evidence enough.
 */
export class StalledVoter implements TimedPart {
  readonly #context: NodeContext;
  readonly #newest: NewestReport;
  readonly #shutdown: ShutdownController;
  #exitAtMs = NEVER;
  #checkAtMs = NEVER;

  constructor(context: NodeContext, newest: NewestReport, shutdown: ShutdownController) {
    this.#context = context;
    this.#newest = newest;
    this.#shutdown = shutdown;
  }

  advance(): void {
    const { nowMs, timing, replica, options } = this.#context;
    const isWriting = replica.consensus.writeStalledSinceMs(options.name) !== undefined;
    this.#checkAtMs = isWriting && this.#peerCouldTakeOver ? nowMs + timing.detectionMs : NEVER;
    const blocked = this.#checkAtMs === NEVER ? undefined : this.#blockedResource();
    this.#exitAtMs = blocked === undefined ? NEVER : Math.min(this.#exitAtMs, nowMs + PATIENCE_MS);
    if (nowMs >= this.#exitAtMs)
      this.#shutdown.exit(
        false,
        `${blocked} has failed, and cannot be recovered while this node's disk is stalled`,
      );
  }

  nextDeadlineMs(): number {
    return this.#checkAtMs;
  }

  get #peerCouldTakeOver(): boolean {
    const { replica, fenceSetup, autonomy } = this.#context;
    const { voters, object } = replica.consensus.members.members;
    return voters.length === 2 && (fenceSetup.enabled || object !== undefined) && autonomy.maySelfFence;
  }

  #blockedResource(): string | undefined {
    const { report } = this.#newest;
    const { replica, options } = this.#context;
    if (!report || replica.consensus.leader === undefined || !isDiskStalled(this.#context, options.name))
      return undefined;
    const warnings = warningsOf(report);
    const stalled = warnings.flatMap(({ code, nodes }) => (code === 'DISK_STALLED' ? nodes : []));
    if (stalled.join() !== options.name || !warnings.some(({ code }) => code === 'COMMITS_STALLED'))
      return undefined;
    return report.transition?.state === 'idle'
      ? undefined
      : report.resources.find(({ failed, managed, blocked }) => failed && managed && !blocked)?.id;
  }
}
