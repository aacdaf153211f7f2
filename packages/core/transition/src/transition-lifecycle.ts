/**
 * The phase of a transition.
 *
 * `running` starts actions. `draining` starts nothing below the abort priority and waits for in-flight actions. The
 * others are final: `complete` executed every action, `stopped` skipped some after a failure, and `superseded` was
 * aborted because the cluster state changed.
 */
export type TransitionPhase = 'running' | 'draining' | 'complete' | 'stopped' | 'superseded';

type PhaseEvent = 'abort' | 'finished' | 'stuck';

const NEXT: Readonly<Partial<Record<TransitionPhase, Readonly<Record<PhaseEvent, TransitionPhase>>>>> = {
  running: { abort: 'draining', finished: 'complete', stuck: 'stopped' },
  draining: { abort: 'draining', finished: 'superseded', stuck: 'superseded' },
};

/** Tracks the phase of one transition. */
export class TransitionLifecycle {
  #current: TransitionPhase = 'running';

  get phase(): TransitionPhase {
    return this.#current;
  }

  get ended(): boolean {
    return NEXT[this.#current] === undefined;
  }

  send(event: PhaseEvent): void {
    this.#current = NEXT[this.#current]?.[event] ?? this.#current;
  }
}
