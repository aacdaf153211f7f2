import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { HOST_ACTION, type HostedAnswer, type HostedQuestion } from '@holdfast/model';
import { LineSplitter } from './line-splitter.ts';
import { killMarked } from './process-control.ts';

const MAX_ANSWER_LENGTH = 4 * 1024 * 1024;
/** Idle time after which the process is killed. Monitor intervals are rarely longer. */
const IDLE_MS = 5 * 60_000;

/** A long-lived agent process that serves monitor requests for all resources of that agent. */
export class AgentHost {
  /** The process; undefined if it could not be spawned. */
  readonly #child: ChildProcess | undefined;
  readonly #waiting = new Map<number, (answer: HostedAnswer | undefined) => void>();
  /** Marks of abandoned requests. Processes that they started are killed together with this process. */
  readonly #abandoned: string[] = [];
  readonly #idle: NodeJS.Timeout;
  #state: 'starting' | 'open' | 'retired' | 'ended' = 'starting';

  constructor(file: string, environment: Readonly<Record<string, string>>) {
    this.#idle = setTimeout(() => this.end(), IDLE_MS);
    try {
      this.#child = this.#begin(file, environment);
    } catch {
      // The host is out of memory or file descriptors. Monitors fall back to one process each.
      this.end();
    }
  }

  #begin(file: string, environment: Readonly<Record<string, string>>): ChildProcess {
    const child = spawn(file, [HOST_ACTION], {
      detached: true,
      // Redirect the agent's stdout to stderr, because the spawner's stdout carries its protocol.
      stdio: ['pipe', 2, 2, 'pipe'],
      env: environment,
      cwd: '/',
    });
    child.on('error', () => this.end());
    child.on('exit', () => this.end());
    child.stdin!.on('error', () => this.end());
    const lines: string[] = [];
    const splitter = new LineSplitter({
      maxLineLength: MAX_ANSWER_LENGTH,
      onLine: (line) => lines.push(line),
    });
    const answers = child.stdio[3] as Readable;
    answers.on('error', () => this.end());
    answers.setEncoding('utf8').on('data', (text: string) => {
      try {
        splitter.push(text);
      } catch {
        this.end();
      }
      for (const line of lines.splice(0)) this.#answered(line);
    });
    return child;
  }

  /** Lifecycle state. Requests are accepted only while it is `open`. */
  get state(): 'starting' | 'open' | 'retired' | 'ended' {
    return this.#state;
  }

  /** Sends a request. The callback gets undefined if the process exits before responding. */
  ask(question: HostedQuestion, onAnswer: (answer: HostedAnswer | undefined) => void): void {
    this.#waiting.set(question.id, onAnswer);
    this.#child?.stdin?.write(`${JSON.stringify(question)}\n`);
    this.#idle.refresh();
  }

  /** Gives up on a request and retires the process, because the request may be hanging inside it. */
  abandon(id: number, mark: string): void {
    if (!this.#waiting.delete(id)) return;
    this.#abandoned.push(mark);
    this.retire();
  }

  /** Stops accepting requests, and kills the process once the pending ones have completed. */
  retire(): void {
    if (this.#state !== 'ended') this.#state = 'retired';
    if (this.#waiting.size === 0) this.end();
  }

  end(): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    clearTimeout(this.#idle);
    const pid = this.#child?.pid;
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
    if (this.#abandoned.length > 0) killMarked(this.#abandoned);
    for (const onAnswer of this.#waiting.values()) onAnswer(undefined);
    this.#waiting.clear();
  }

  #answered(line: string): void {
    const answer = readAnswer(line);
    if (answer === undefined) {
      this.end();
      return;
    }
    // The first response only signals that the process is ready.
    if (this.#state === 'starting') this.#state = 'open';
    const onAnswer = this.#waiting.get(answer.id);
    this.#waiting.delete(answer.id);
    onAnswer?.(answer);
    if (this.#state === 'retired' && this.#waiting.size === 0) this.end();
  }
}

/** Parses a response. Returns undefined if the line is other output written to the descriptor. */
function readAnswer(line: string): HostedAnswer | undefined {
  try {
    const answer = JSON.parse(line) as Partial<HostedAnswer> | null;
    const isAnswer = typeof answer?.code === 'number' && typeof answer.errorOutput === 'string';
    return isAnswer ? (answer as HostedAnswer) : undefined;
  } catch {
    return undefined;
  }
}
