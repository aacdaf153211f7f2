import { type ChildProcess, spawn } from 'node:child_process';

/** Time between two questions. Milliseconds. */
const INTERVAL_MS = 50;
/** Questions without an answer yet. With more, a busy machine would answer none of them in time. */
const MOST_OPEN = 10;

/** Asks a service all the time, each question by a process of its own, whether the one before was answered or not. */
export class AskingClient {
  /** Times of good answers, in `performance.now()`. */
  readonly #answers: number[] = [];
  readonly #open = new Set<ChildProcess>();
  readonly #timer: NodeJS.Timeout;

  /** @param command its first word is the program; it succeeds when it has the answer */
  constructor([program = '', ...words]: readonly string[]) {
    this.#timer = setInterval(() => {
      if (this.#open.size >= MOST_OPEN) return;
      const question = spawn(program, words, { stdio: 'ignore' });
      this.#open.add(question);
      question.once('error', () => this.#open.delete(question));
      question.once('exit', (code) => {
        this.#open.delete(question);
        if (code === 0) this.#answers.push(performance.now());
      });
    }, INTERVAL_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const question of this.#open) question.kill('SIGKILL');
  }

  /** So many answers came since then. */
  answersSince(atMs: number): number {
    return this.#answers.filter((each) => each >= atMs).length;
  }

  /** The longest time without an answer since then, up to now. Milliseconds. */
  longestSilenceMs(sinceMs: number): number {
    const times = [sinceMs, ...this.#answers.filter((atMs) => atMs >= sinceMs), performance.now()];
    return Math.round(Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? atMs))));
  }
}
