import type { ChildProcess } from 'node:child_process';

/** Time without a response after which the client program is restarted. Milliseconds. */
const RESPONSE_TIMEOUT_MS = 1500;
/** Delay between the exit of a client program and the start of the next. Milliseconds. */
const RETRY_MS = 100;

export interface ReconnectingClientOptions {
  /** Starts a client program that reads statements and prints their results. */
  readonly start: () => ChildProcess;
  readonly statement: () => string;
  /** Number of output lines for each statement. */
  readonly answerLines: number;
  /**
   * Handles a response. `client` is the sequence number of the client program. Returns false if the response is
   * invalid, which restarts the program.
   */
  readonly onResponse: (answer: string, client: number) => boolean;
  /** Delay between a response and the next statement. Milliseconds. */
  readonly pauseMs: number;
  /** Timeout for the first response of a client program. Milliseconds. @default `timeoutMs` */
  readonly startMs?: number | undefined;
  /** Time without a response after which the client reconnects. Milliseconds. @default 1500 */
  readonly timeoutMs?: number | undefined;
}

/** A database client that sends one statement after another until stopped, and reconnects on failure. */
export class ReconnectingClient {
  readonly #options: ReconnectingClientOptions;
  #child: ChildProcess | undefined;
  #clients = 0;
  #stopped = false;

  constructor(options: ReconnectingClientOptions) {
    this.#options = options;
    this.#connect();
  }

  stop(): void {
    this.#stopped = true;
    this.#child?.kill('SIGKILL');
  }

  #connect(): void {
    if (this.#stopped) return;
    const again = () => setTimeout(() => this.#connect(), RETRY_MS);
    try {
      const { start, timeoutMs = RESPONSE_TIMEOUT_MS, startMs = timeoutMs } = this.#options;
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
    const { statement, answerLines, onResponse, pauseMs } = this.#options;
    const client = this.#clients;
    const sendStatement = () => child.stdin?.write(`${statement()}\n`);
    let text = '';
    child.stdout?.on('data', (data) => {
      text += data;
      const lines = text.split('\n');
      if (lines.length <= answerLines) return;
      text = '';
      onAnswer();
      if (onResponse(lines.slice(0, answerLines).join(' '), client)) setTimeout(sendStatement, pauseMs);
      else child.kill('SIGKILL');
    });
    sendStatement();
  }
}
