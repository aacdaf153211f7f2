import { type ChildProcess, spawn } from 'node:child_process';

/** Interval between probes. Milliseconds. */
const INTERVAL_MS = 50;
/** Maximum number of probes in flight. With more, a busy host would complete none of them in time. */
const MOST_OPEN = 10;

/** Probes a service at a fixed interval, with one process per probe, without waiting for earlier probes. */
export class AskingClient {
  /** Completion times of the successful probes, from `performance.now()`. */
  readonly #answers: number[] = [];
  readonly #open = new Set<ChildProcess>();
  readonly #timer: NodeJS.Timeout;

  /** @param command the program and its arguments; it must exit with 0 if the service responded */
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

  /** Returns the number of successful probes since a given time. */
  answersSince(atMs: number): number {
    return this.#answers.filter((each) => each >= atMs).length;
  }

  /** Returns the longest gap between successful probes from `sinceMs` until now. Milliseconds. */
  longestSilenceMs(sinceMs: number): number {
    const times = [sinceMs, ...this.#answers.filter((atMs) => atMs >= sinceMs), performance.now()];
    return Math.round(Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? atMs))));
  }
}
