/** News that are told with one plan. */
const MOST = 8;

/** Says of each plan which news have made it necessary, for those who ask later why it was. */
export class PlanCauses {
  #news: string[] = [];
  #hasBegun = true;
  /** Of the newest plan, oldest first. */
  newest: readonly string[] = [];

  note(news: string): void {
    if (this.#news.length < MOST && !this.#news.includes(news)) this.#news.push(news);
  }

  /** A plan is computed for all news so far. Those of one that was never carried out are causes of the next. */
  planning(): void {
    const before = this.#hasBegun ? [] : this.newest;
    this.newest = [...new Set([...before, ...this.#news])].slice(0, MOST);
    this.#news = [];
    this.#hasBegun = false;
  }

  /** The newest plan is carried out. */
  begun(): void {
    this.#hasBegun = true;
  }
}
