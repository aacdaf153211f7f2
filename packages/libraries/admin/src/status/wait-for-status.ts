import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { isTransient } from '../configuration/timed-edit.ts';
import type { Obstacle } from './wait-obstacle.ts';

export interface WaitOptions {
  readonly timeoutMs: number;
  /** Name of the awaited operation, for the timeout error. */
  readonly operation: string;
  /** Describes the unmet condition, given the last status received. */
  readonly problem: (status: StatusReport | undefined) => string;
  /** Returns why the condition can no longer be met, which ends the wait. @default it always can */
  readonly obstacle?: (status: StatusReport) => Obstacle | undefined;
  /**
   * Whether the leader's present status must meet the condition too. A node's copy can predate a request that is not in
   * the log, or that went through another node. @default false
   */
  readonly isConfirmed?: boolean;
  /** Called once per outage of the daemon, after which the connection is retried. @default the error is thrown */
  readonly onUnreachable?: (error: HoldfastError) => void;
}

const RETRY_MS = 500;
/** A longer timer fires at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/**
 * Watches the cluster until a status satisfies the condition.
 * @throws HoldfastError WAIT_FAILED, TIMEOUT, NOT_CONNECTED
 */
export async function waitForStatus(
  client: ControlClient,
  condition: (status: StatusReport) => boolean,
  options: WaitOptions,
): Promise<StatusReport> {
  const { operation, timeoutMs, problem, onUnreachable } = options;
  const impasse = new Impasse();
  const deadline = AbortSignal.timeout(Math.min(timeoutMs, MAX_TIMER_MS));
  const signal = AbortSignal.any([deadline, impasse.signal]);
  let last: StatusReport | undefined;
  let connectionError: HoldfastError | undefined;
  while (!signal.aborted) {
    try {
      for await (const item of client.watch({ signal })) {
        connectionError = undefined;
        if (item.kind !== 'status') continue;
        last = item.status;
        if (condition(last) && (!options.isConfirmed || (await isMetAtLeader(client, condition, signal))))
          return last;
        impasse.observe(options.obstacle?.(last));
      }
    } catch (error) {
      if (!onUnreachable || !(error instanceof HoldfastError) || error.code !== 'NOT_CONNECTED') throw error;
      if (!connectionError) onUnreachable(error);
      connectionError = error;
      await sleep(RETRY_MS);
    }
  }
  if (!deadline.aborted)
    throw new HoldfastError('WAIT_FAILED', { operation, problem: impasse.signal.reason });
  throw connectionError ?? new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: problem(last) });
}

/** The next status leads to another attempt if the leader does not answer. */
async function isMetAtLeader(
  client: ControlClient,
  condition: (status: StatusReport) => boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const status = await client.status({ leader: true, signal }).catch((error: unknown) => {
    if (!signal.aborted && !isTransient(error)) throw error;
  });
  return status !== undefined && condition(status);
}

/** Aborts its signal, with the problem as the reason, once an obstacle has lasted. */
class Impasse {
  readonly #controller = new AbortController();
  readonly signal = this.#controller.signal;
  #obstacle: Obstacle | undefined;
  #timer: NodeJS.Timeout | undefined;

  observe(obstacle: Obstacle | undefined): void {
    const isSame = obstacle?.patienceMs === this.#obstacle?.patienceMs;
    this.#obstacle = obstacle;
    if (isSame) return;
    clearTimeout(this.#timer);
    if (obstacle)
      this.#timer = setTimeout(
        () => this.#controller.abort(this.#obstacle?.problem),
        obstacle.patienceMs,
      ).unref();
  }
}
