import { STARTING } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { NodeOutput } from './io.ts';
import type { LocalNode } from './local/local-node.ts';
import type { Uses } from './node-context.ts';

type Parts = Uses<'replica' | 'timing' | 'fenceRuns' | 'nowMs'>;

/**
 * Asserts the safety invariants that one node can check, whichever of its parts acts. A violation ends the daemon
 * before any output of that step is carried out.
 */
export class StepInvariants {
  readonly #parts: Parts;
  readonly #member: LocalNode;
  readonly #tie: { readonly isOrdering: boolean };
  #last = { term: 0, commitIndex: 0, appliedIndex: 0 };

  constructor(parts: Parts, member: LocalNode, tie: { readonly isOrdering: boolean }) {
    this.#parts = parts;
    this.#member = member;
    this.#tie = tie;
  }

  /** Checks an output against the state in which it is emitted. */
  output(output: NodeOutput): void {
    const { replica, fenceRuns, nowMs } = this.#parts;
    const member = this.#member;
    if (output.kind === 'runFence' && fenceRuns.isFencing(output.run.runId)) {
      const isAllowed = member.lease.holds(nowMs) || this.#tie.isOrdering;
      assert(isAllowed, 'a node must fence only with a lease or in a tie (S8)', {
        target: output.run.nodeName,
      });
    }
    if (output.kind !== 'runAgent' || !STARTING.has(output.run.operation)) return;
    const { resource, operation } = output.run;
    if (replica.facts.prefersAvailability(resource)) return;
    // An address that is put back has never stopped, so it needs no new grant.
    const { job, restores } = member.operations.slots.get(resource)?.running ?? {};
    if (job?.request?.isForced) return;
    const isInPlace = job?.onRestartStep !== undefined || (restores && member.restartsInPlace(resource));
    const refusal = isInPlace
      ? member.restartRefused(resource)
      : (member.startsRefused(nowMs) ?? (job && !restores ? member.notGranted(job.action) : null));
    assert(refusal === null, 'a start must have authority and a grant (S2, S8, S9)', {
      resource,
      operation,
      refusal,
    });
  }

  /** Checks the state after a step. */
  state(): void {
    const { replica, timing, nowMs } = this.#parts;
    const { appliedIndex } = replica;
    const { term, commitIndex } = replica.consensus;
    const last = this.#last;
    assert(
      this.#member.lease.untilMs <= nowMs + timing.leaseMs,
      'a lease must not begin in the future (rule 5)',
    );
    if (term === last.term && commitIndex === last.commitIndex && appliedIndex === last.appliedIndex) return;
    this.#last = { term, commitIndex, appliedIndex };
    const isLater = term >= last.term && commitIndex >= last.commitIndex && appliedIndex >= last.appliedIndex;
    assert(isLater && appliedIndex <= commitIndex, 'the log must only advance (S3, S5)', {
      last,
      now: this.#last,
    });
  }
}
