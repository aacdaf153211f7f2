/** Maximum number of causes recorded per transition. */
const MAX_CAUSES = 8;

/** Records which events caused each transition, so that it can be explained later. */
export class TransitionCauses {
  #pending: string[] = [];
  #hasStarted = true;
  /** Causes of the newest transition, oldest first. */
  newest: readonly string[] = [];

  note(cause: string): void {
    if (this.#pending.length < MAX_CAUSES && !this.#pending.includes(cause)) this.#pending.push(cause);
  }

  /** Assigns the pending events to the transition being computed, with the causes of one that never started. */
  planning(): void {
    const before = this.#hasStarted ? [] : this.newest;
    this.newest = [...new Set([...before, ...this.#pending])].slice(0, MAX_CAUSES);
    this.#pending = [];
    this.#hasStarted = false;
  }

  /** Records that the newest transition has started. */
  started(): void {
    this.#hasStarted = true;
  }
}
