import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { HOST_ACTION, type HostedRequest, type HostedResponse } from '@holdfast/protocol';
import { escapeControlCharacters } from '@holdfast/text';
import { LineSplitter } from './line-splitter.ts';
import { killMarked } from './process-control.ts';

const MAX_RESPONSE_LENGTH = 4 * 1024 * 1024;
/** Idle time after which the process is killed. Monitor intervals are rarely longer. */
const IDLE_MS = 5 * 60_000;

/** A long-lived agent process that serves monitor requests for all resources of that agent. */
export class AgentHost {
  /** The process; undefined if it could not be spawned. */
  readonly #child: ChildProcess | undefined;
  readonly #waiting = new Map<number, (response: HostedResponse | undefined) => void>();
  /** Operation marks of abandoned requests. Processes with these marks are killed together with this process. */
  readonly #abandoned: string[] = [];
  readonly #idle: NodeJS.Timeout;
  #isKept = false;
  #state: 'starting' | 'open' | 'retired' | 'ended' = 'starting';

  constructor(file: string, environment: Readonly<Record<string, string>>) {
    this.#idle = setTimeout(() => this.#isKept || this.kill(), IDLE_MS);
    try {
      this.#child = this.#spawn(file, environment);
    } catch {
      // The host is out of memory or file descriptors. Monitors fall back to one process each.
      this.kill();
    }
  }

  #spawn(file: string, environment: Readonly<Record<string, string>>): ChildProcess {
    const child = spawn(file, [HOST_ACTION], {
      detached: true,
      // Redirect the agent's stdout to stderr, because the spawner's stdout carries its protocol.
      stdio: ['pipe', 2, 2, 'pipe'],
      env: environment,
      cwd: '/',
    });
    child.on('error', () => this.kill());
    child.on('exit', () => this.kill());
    child.stdin!.on('error', () => this.kill());
    const lines: string[] = [];
    const splitter = new LineSplitter({
      maxLineLength: MAX_RESPONSE_LENGTH,
      onLine: (line) => lines.push(line),
    });
    const responses = child.stdio[3] as Readable;
    responses.on('error', () => this.kill());
    responses.setEncoding('utf8').on('data', (text: string) => {
      try {
        splitter.push(text);
      } catch {
        this.kill();
      }
      for (const line of lines.splice(0)) this.#handleResponse(line);
    });
    return child;
  }

  /** Lifecycle state. Requests are accepted only while it is `open`. */
  get state(): 'starting' | 'open' | 'retired' | 'ended' {
    return this.#state;
  }

  /** Keeps the process even while it is idle. */
  keep(): void {
    this.#isKept = true;
  }

  /** Sends a request. The callback gets undefined if the process exits before responding. */
  send(request: HostedRequest, onResponse: (response: HostedResponse | undefined) => void): void {
    this.#waiting.set(request.id, onResponse);
    // The agent reads with Node's readline, which also ends a line at U+2028 and U+2029.
    this.#child?.stdin?.write(`${escapeControlCharacters(JSON.stringify(request))}\n`);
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
    if (this.#waiting.size === 0) this.kill();
  }

  kill(): void {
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
    for (const onResponse of this.#waiting.values()) onResponse(undefined);
    this.#waiting.clear();
  }

  #handleResponse(line: string): void {
    const response = parseResponse(line);
    if (response === undefined) {
      this.kill();
      return;
    }
    // The first response only signals that the process is ready.
    if (this.#state === 'starting') this.#state = 'open';
    const onResponse = this.#waiting.get(response.id);
    this.#waiting.delete(response.id);
    onResponse?.(response);
    if (this.#state === 'retired' && this.#waiting.size === 0) this.kill();
  }
}

/** Parses a response. Returns undefined if the line is other output written to the descriptor. */
function parseResponse(line: string): HostedResponse | undefined {
  try {
    const response = JSON.parse(line) as Partial<HostedResponse> | null;
    const isResponse = typeof response?.code === 'number' && typeof response.errorOutput === 'string';
    return isResponse ? (response as HostedResponse) : undefined;
  } catch {
    return undefined;
  }
}
