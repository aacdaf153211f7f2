import type { ChildProcess } from 'node:child_process';

/** A client that has heard nothing for so long is started anew. Milliseconds. */
const SILENCE_MS = 1500;
/** Between the end of a client and the next one. Milliseconds. */
const RETRY_MS = 100;

export interface ConversationOptions {
  /** Starts a client program that reads statements and prints their results. */
  readonly start: () => ChildProcess;
  readonly statement: () => string;
  /** Lines that one statement is answered with. */
  readonly answerLines: number;
  /**
   * Takes an answer; `client` counts the programs that were started. False: it makes no sense, and another client
   * begins.
   */
  readonly hear: (answer: string, client: number) => boolean;
  /** Between an answer and the next statement. Milliseconds. */
  readonly pauseMs: number;
  /** Time that a client program may take until its first answer. Milliseconds. @default as for each other answer */
  readonly startMs?: number | undefined;
  /** Time without an answer after which the client reconnects. Milliseconds. @default 1500 */
  readonly timeoutMs?: number | undefined;
}

/** Asks a server one thing after the other until it is stopped, as a client does that reconnects when it must. */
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
      // The machine it should run on has no power.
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
