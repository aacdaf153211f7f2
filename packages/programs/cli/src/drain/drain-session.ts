import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, DrainAnswer, DrainRequest } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

type Step = DrainRequest['step'];

const POLL_MS = 500;
/** Errors that a restart of the daemon or a change of leader causes. */
const TRANSIENT: readonly string[] = [
  'NOT_CONNECTED',
  'NO_LEADER',
  'TIMEOUT',
  'TOO_MANY_REQUESTS',
  'MEMBER_STARTING',
];
/** The cluster times each phase and knows why it failed, so the client gives up only this much later. Milliseconds. */
const MARGIN_MS = 30_000;

/** The client's side of one drain. It outlasts restarts of the daemon and changes of leader. */
export class DrainSession {
  readonly #id = randomUUID();
  readonly #client: Pick<ControlClient, 'drain'>;
  readonly #timeoutMs: number;
  readonly #log: (line: string) => void;
  readonly #accept: DrainRequest['accept'];
  #lastLine = '';
  #hasConnected = false;

  constructor(
    client: Pick<ControlClient, 'drain'>,
    timeoutMs: number,
    log: (line: string) => void,
    accept?: DrainRequest['accept'],
  ) {
    this.#client = client;
    this.#timeoutMs = timeoutMs;
    this.#log = log;
    this.#accept = accept;
  }

  /** Waits until the command may run, or until the signal aborts. @throws HoldfastError DRAIN_FAILED, TIMEOUT */
  async acquire(signal: AbortSignal): Promise<void> {
    await this.#follow('acquire', 'running', signal);
  }

  /** Tells the cluster that the client is alive, until the signal aborts. */
  async keepAlive(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // No error may end the client while the command runs. A lasting one is reported afterwards.
      await this.#client.drain({ step: 'poll', id: this.#id }, { signal }).catch(() => undefined);
      await sleep(4 * POLL_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Waits until the node is back in service, and returns its name. @throws HoldfastError DRAIN_FAILED, TIMEOUT */
  complete(): Promise<string | undefined> {
    return this.#follow('exited', 'completed');
  }

  /** Sends one step, and repeats it for up to `withinMs` until the cluster answers. */
  async report(step: Step, withinMs: number, problem?: string): Promise<DrainAnswer | HoldfastError> {
    const untilMs = performance.now() + withinMs;
    for (;;) {
      const answer = await this.#send(step, problem);
      if (!(answer instanceof HoldfastError) || performance.now() >= untilMs) return answer;
      await sleep(POLL_MS);
    }
  }

  /** Repeats a step until the drain is in the wanted state. Returns the node, or undefined if the signal aborted. */
  async #follow(step: Step, wanted: DrainAnswer['state'], signal?: AbortSignal): Promise<string | undefined> {
    let sinceMs = performance.now();
    let state: DrainAnswer['state'] = 'waiting';
    while (!signal?.aborted) {
      const answer = await this.#send(step);
      if (!(answer instanceof HoldfastError)) {
        if (answer.state === wanted) return answer.node;
        const error = drainError(answer);
        if (error) throw error;
        // The time spent behind another drain does not count, because that one has a timeout of its own.
        if (answer.state !== state || state === 'queued') sinceMs = performance.now();
        state = answer.state;
      }
      const line =
        answer instanceof HoldfastError ? `waiting for the cluster: ${answer.message}` : lineOf(answer);
      if (line !== this.#lastLine) this.#log(line);
      this.#lastLine = line;
      const timeoutMs = this.#timeoutMs;
      if (performance.now() - sinceMs >= timeoutMs + (state === 'waiting' ? 0 : MARGIN_MS))
        throw new HoldfastError('TIMEOUT', { operation: 'the drain', timeoutMs, problem: line });
      await sleep(POLL_MS);
    }
    return undefined;
  }

  /** Returns the answer, or an error after which the step should be repeated. */
  async #send(step: Step, problem?: string): Promise<DrainAnswer | HoldfastError> {
    const body = {
      step,
      id: this.#id,
      timeoutMs: this.#timeoutMs,
      ...(this.#accept && { accept: this.#accept }),
      ...(problem === undefined ? {} : { problem }),
    };
    try {
      const answer = await this.#client.drain(body);
      this.#hasConnected = true;
      return answer;
    } catch (error) {
      if (!(error instanceof HoldfastError) || !TRANSIENT.includes(error.code)) throw error;
      // A daemon that was never reached is not restarting.
      if (error.code === 'NOT_CONNECTED' && !this.#hasConnected) throw error;
      this.#hasConnected = true;
      return error;
    }
  }
}

/** Returns the error for an answer after which the drain cannot go on. */
export function drainError({ state, node, reason = '' }: DrainAnswer): HoldfastError | undefined {
  if (state === 'failed') return new HoldfastError('DRAIN_FAILED', { node, problem: reason });
  if (state === 'refused') return new HoldfastError('DRAIN_REFUSED', { node, problem: reason });
  if (state !== 'none') return undefined;
  return new HoldfastError('DRAIN_FAILED', { node, problem: 'it failed earlier and has been cleared' });
}

function lineOf({ state, node, reason }: DrainAnswer): string {
  const why = reason === undefined ? '' : `: ${reason}`;
  if (state === 'queued') return `waiting for the drain of ${node}`;
  if (state === 'waiting') return `waiting until ${node} can be spared${why}`;
  if (state === 'moving') return `moving resources away from ${node}${why}`;
  return `waiting until ${node} is back in service${why}`;
}
