/** Maximum number of causes recorded per transition. */
const MOST = 8;

/** Records which events caused each transition, so that it can be explained later. */
export class PlanCauses {
  #news: string[] = [];
  #hasBegun = true;
  /** Causes of the newest transition, oldest first. */
  newest: readonly string[] = [];

  note(news: string): void {
    if (this.#news.length < MOST && !this.#news.includes(news)) this.#news.push(news);
  }

  /** Assigns the pending events to the transition being computed, with the causes of one that never started. */
  planning(): void {
    const before = this.#hasBegun ? [] : this.newest;
    this.newest = [...new Set([...before, ...this.#news])].slice(0, MOST);
    this.#news = [];
    this.#hasBegun = false;
  }

  /** Records that the newest transition has started. */
  begun(): void {
    this.#hasBegun = true;
  }
}
