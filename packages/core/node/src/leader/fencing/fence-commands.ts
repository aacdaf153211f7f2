import type { FenceAttempt } from '@holdfast/fencing';
import type { FenceCommand } from '@holdfast/protocol';
import { fenceCommand } from '../../fence-setup.ts';
import type { NodeContext } from '../../node-context.ts';

interface Sent {
  readonly host: string;
  readonly command: FenceCommand;
  resendAtMs: number;
}

/** Lowest feature level at which nodes recognize a retransmitted command and do not run its agent twice. */
const DEDUPLICATION_LEVEL = 2;

/** Fence commands in flight. Each is retransmitted until it has a result or the executing node is lost. */
export class FenceCommands {
  readonly #context: NodeContext;
  readonly #sent = new Map<number, Sent>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  send(attempt: FenceAttempt): void {
    const { outbox, replica, nowMs, timing } = this.#context;
    const { host } = attempt;
    const command = fenceCommand(attempt, replica.consensus.term);
    if (host !== replica.consensus.self)
      this.#sent.set(attempt.attemptId, { host, command, resendAtMs: nowMs + timing.repeatMs });
    outbox.send(host, command);
  }

  answered(attempt: number): void {
    this.#sent.delete(attempt);
  }

  /** Retransmits the commands that are due. Returns the attempts whose executing node is lost, with the reason. */
  advance(): { readonly attempt: number; readonly problem: string }[] {
    const lost: { attempt: number; problem: string }[] = [];
    const { outbox, replica, nowMs, timing } = this.#context;
    for (const [attempt, each] of this.#sent) {
      if (replica.state.members.get(each.host)?.status !== 'admitted') {
        this.#sent.delete(attempt);
        lost.push({ attempt, problem: `${each.host}, which ran the fence agent, is lost` });
      } else if (each.resendAtMs <= nowMs) {
        each.resendAtMs = nowMs + timing.repeatMs;
        if (replica.state.featureLevel >= DEDUPLICATION_LEVEL) outbox.send(each.host, each.command);
      }
    }
    return lost;
  }

  nextDeadlineMs(): number {
    let soonestMs = Number.POSITIVE_INFINITY;
    for (const { resendAtMs } of this.#sent.values()) soonestMs = Math.min(soonestMs, resendAtMs);
    return soonestMs;
  }
}
