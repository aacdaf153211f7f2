import type { ChildProcess } from 'node:child_process';

/** Time without a response after which the client program is restarted. Milliseconds. */
const SILENCE_MS = 1500;
/** Delay between the exit of a client program and the start of the next. Milliseconds. */
const RETRY_MS = 100;

export interface ConversationOptions {
  /** Starts a client program that reads statements and prints their results. */
  readonly start: () => ChildProcess;
  readonly statement: () => string;
  /** Number of output lines for each statement. */
  readonly answerLines: number;
  /**
   * Handles a response. `client` is the sequence number of the client program. Returns false if the response is
   * invalid, which restarts the program.
   */
  readonly hear: (answer: string, client: number) => boolean;
  /** Delay between a response and the next statement. Milliseconds. */
  readonly pauseMs: number;
  /** Timeout for the first response of a client program. Milliseconds. @default `timeoutMs` */
  readonly startMs?: number | undefined;
  /** Time without a response after which the client reconnects. Milliseconds. @default 1500 */
  readonly timeoutMs?: number | undefined;
}

/** A database client that sends one statement after another until stopped, and reconnects on failure. */
export class Conversation {
  readonly #options: ConversationOptions;
  #child: ChildProcess | undefined;
  #clients = 0;
  #stopped = false;

  constructor(options: ConversationOptions) {
    this.#options = options;
    this.#begin();
  }

  stop(): void {
    this.#stopped = true;
    this.#child?.kill('SIGKILL');
  }

  #begin(): void {
    if (this.#stopped) return;
    const again = () => setTimeout(() => this.#begin(), RETRY_MS);
    try {
      const { start, timeoutMs = SILENCE_MS, startMs = timeoutMs } = this.#options;
      const child = start();
      this.#child = child;
      this.#clients++;
      const end = () => child.kill('SIGKILL');
      let silence = setTimeout(end, startMs);
      child.once('close', () => {
        clearTimeout(silence);
        again();
      });
      this.#listen(child, () => {
        clearTimeout(silence);
        silence = setTimeout(end, timeoutMs);
      });
    } catch {
      // The host on which the client should run is powered off.
      again();
    }
  }

  #listen(child: ChildProcess, onAnswer: () => void): void {
    const { statement, answerLines, hear, pauseMs } = this.#options;
    const client = this.#clients;
    const ask = () => child.stdin?.write(`${statement()}\n`);
    let text = '';
    child.stdout?.on('data', (data) => {
      text += data;
      const lines = text.split('\n');
      if (lines.length <= answerLines) return;
      text = '';
      onAnswer();
      if (hear(lines.slice(0, answerLines).join(' '), client)) setTimeout(ask, pauseMs);
      else child.kill('SIGKILL');
    });
    ask();
  }
}
