import type { ReadOnlyNode, ReportRegistry } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { RestartBackoff } from '@holdfast/protocol';
import type { PolicyAnswer } from '../answer/policy-answer.ts';
import { restartWaits } from '../restart-rule.ts';

interface Wait {
  readonly node: string;
  readonly instance: string;
  readonly failures: number;
  /** On the monotonic clock. */
  readonly untilMs: number;
}

/** The waits that the newest input of the policy engine contains. A new transition is due when one ends. */
export class DelayedRestarts {
  readonly #context: ReadOnlyNode;
  readonly #reports: ReportRegistry;
  #waits: readonly Wait[] = [];
  /** The starts that the newest transition omits because of a wait. */
  #heldBack: NonNullable<PolicyAnswer['delayedStarts']> = [];

  constructor(context: ReadOnlyNode, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Called before each computation. */
  scan(): void {
    const { replica, nowMs, wallMs } = this.#context;
    this.#waits = [...replica.state.members.values()].flatMap(({ name: node, status, incarnation }) => {
      const entry = status === 'admitted' ? this.#reports.current(node, incarnation) : undefined;
      return restartWaits(replica.facts, entry?.attributes ?? {}, wallMs).map(({ remainingMs, ...wait }) => ({
        node,
        ...wait,
        untilMs: nowMs + remainingMs,
      }));
    });
  }

  update({ delayedStarts = [] }: PolicyAnswer): void {
    this.#heldBack = delayedStarts;
  }

  /** Returns the instances whose wait has ended since the last call. */
  takeDue(): string[] {
    const { nowMs } = this.#context;
    if (this.nextDeadlineMs() > nowMs) return [];
    const due = this.#waits.filter(({ untilMs }) => untilMs <= nowMs);
    this.#waits = this.#waits.filter((each) => !due.includes(each));
    return due.map(({ instance }) => instance);
  }

  nextDeadlineMs(): number {
    return this.#waits.reduce((soonestMs, { untilMs }) => Math.min(soonestMs, untilMs), NEVER);
  }

  /** Returns the waits that hold back a primitive's instances, soonest first. */
  waitsOf(resource: string): RestartBackoff[] {
    const { nowMs, wallMs } = this.#context;
    const isHeldBack = ({ node, instance }: Wait) =>
      this.#heldBack.some((each) => each.node === node && each.instance === instance);
    return this.#waits
      .filter((each) => ownershipSubject(each.instance).resource === resource && isHeldBack(each))
      .map(({ node, failures, untilMs }) => ({
        node,
        failures,
        untilMs: Math.round(wallMs + untilMs - nowMs),
      }))
      .sort((a, b) => a.untilMs - b.untilMs);
  }
}
