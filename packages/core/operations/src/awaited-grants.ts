import { type ActionRefusal, NEVER } from '@holdfast/ports';
import { isGranted, whyNotActivated } from './action-permission.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Job, ResourceSlot } from './resource-slot.ts';

/** Far longer than a report and a commit take. A leader of 0.13.0 grants nothing for a pending start. */
const GRANT_WAIT_MS = 5000;

/**
 * Holds back the starts and promotions by hand until they have their ownership record (rule 28). Each occupies its slot
 * and is reported as pending, to which the leader responds with a grant. The log orders that grant among all others, so
 * a node that sees no rival beside its own grant is the only owner.
 */
export class AwaitedGrants {
  readonly #facts: MemberFacts;
  readonly #waiting = new Map<ResourceSlot, { readonly job: Job; readonly untilMs: number }>();

  constructor(facts: MemberFacts) {
    this.#facts = facts;
  }

  add(slot: ResourceSlot, job: Job, nowMs: number): void {
    this.#waiting.set(slot, { job, untilMs: nowMs + GRANT_WAIT_MS });
  }

  /** Yields the slots whose wait has ended, with the refusal if the agent must not run. */
  *takeDecided(nowMs: number): Generator<readonly [ResourceSlot, ActionRefusal | undefined]> {
    for (const [slot, { job, untilMs }] of this.#waiting) {
      const refusal = whyNotActivated(this.#facts, job.action, nowMs);
      const mayRun = refusal === undefined && isGranted(this.#facts, job.action);
      if (!mayRun && refusal === undefined && nowMs < untilMs) continue;
      this.#waiting.delete(slot);
      yield [slot, mayRun ? undefined : (refusal ?? 'notGranted')];
    }
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { untilMs } of this.#waiting.values()) soonestMs = Math.min(soonestMs, untilMs);
    return soonestMs;
  }
}
