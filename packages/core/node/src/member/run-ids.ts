/** Generates ids for agent and fence runs, unique within one incarnation. */
export class RunIds {
  #last = 0;

  next(): number {
    this.#last++;
    return this.#last;
  }
}
