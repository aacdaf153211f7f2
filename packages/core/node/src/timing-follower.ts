import type { TimedPart } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import { isSameTiming, type MemberTiming, timingFor } from '@holdfast/protocol';
import type { LocalNode } from './local/local-node.ts';
import type { Uses } from './node-context.ts';
import { consensusOptions, deriveTiming, toleranceOf } from './timing.ts';

type Context = Uses<
  'options' | 'timing' | 'timers' | 'outbox' | 'replica' | 'membership' | 'dirtyFlags' | 'nowMs'
>;

/**
 * Keeps a running node's timing at what the log prescribes. The nodes apply a change at different times, so it takes
 * two steps. A longer timeout and faster heartbeats harm no peer, and apply at once. A shorter timeout and slower
 * heartbeats follow when the peers have had time for the first step.
 */
export class TimingFollower implements TimedPart {
  readonly #context: Context;
  readonly #member: LocalNode;
  #inForce: MemberTiming;
  #toleranceMs = 0;
  #hasS3Tiebreaker = false;
  #secondStepMs = NEVER;

  constructor(context: Context, member: LocalNode) {
    this.#context = context;
    this.#member = member;
    this.#inForce = context.options;
  }

  advance(): void {
    const { replica, timing, membership, options, outbox, nowMs, dirtyFlags } = this.#context;
    const next = this.#nextStep();
    const toleranceMs = toleranceOf(replica);
    const hasS3Tiebreaker =
      Boolean(replica.facts.option('witness-object')) && !replica.facts.value('unsafe-recovery');
    const isSame = toleranceMs === this.#toleranceMs && hasS3Tiebreaker === this.#hasS3Tiebreaker;
    if (isSame && isSameTiming(next, this.#inForce)) return;
    this.#hasS3Tiebreaker = hasS3Tiebreaker;
    this.#toleranceMs = toleranceMs;
    this.#inForce = next;
    Object.assign(timing, deriveTiming(next, toleranceMs, hasS3Tiebreaker));
    const { heartbeatMs, detectionMs, toleratedMs, leaseMs } = timing;
    membership.retime({ intervalMs: heartbeatMs, timeoutMs: detectionMs, toleranceMs: toleratedMs }, nowMs);
    replica.consensus.reconfigure(consensusOptions(options.name, timing));
    this.#member.lease.setLength(leaseMs);
    dirtyFlags.dirty = true;
    const text = `the detection timeout is ${detectionMs} ms, and the tolerance ${toleranceMs} ms`;
    outbox.log('info', 'timing-changed', text, { heartbeatMs, detectionMs, toleranceMs });
  }

  #nextStep(): MemberTiming {
    const { replica, options, nowMs, timers } = this.#context;
    const { detection } = replica.state.timing;
    const wanted = detection ? timingFor(detection.timeoutMs) : options;
    const now = this.#inForce;
    // A node that is not admitted is catching up with a change that the others have completed.
    if (isSameTiming(wanted, now) || !this.#member.admitted || nowMs >= this.#secondStepMs) {
      this.#secondStepMs = NEVER;
      return wanted;
    }
    const detectionTimeoutMs = Math.max(now.detectionTimeoutMs, wanted.detectionTimeoutMs);
    const dueMs = Math.min(this.#secondStepMs, nowMs + Math.max(1000, now.detectionTimeoutMs));
    this.#secondStepMs = timers.set('second step of a timing change', dueMs);
    return {
      detectionTimeoutMs,
      heartbeatIntervalMs: Math.min(now.heartbeatIntervalMs, wanted.heartbeatIntervalMs),
    };
  }
}
