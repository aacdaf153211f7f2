import { setTimeout } from 'node:timers/promises';
import { type ClusterInformation, parseDurationMs } from '@holdfast/model';
import type { ApiError, ApiResponse, PreviewAnswer } from '@holdfast/protocol';
import { type Cluster, type CommandRequest, failure } from './cluster.ts';
import { CommandFailure, EXIT } from './command-call.ts';
import type { GivenOptions } from './read-options.ts';

/** A leader that has not responded within this time is about to be replaced, so the local state is used. */
export const LEADER_TIMEOUT_MS = 1000;
/** Default `--timeout` of `cibadmin` and `crmadmin`, as in Pacemaker. */
const DEFAULT_TIMEOUT_MS = 30_000;
/** The longest delay that Node's timers support; longer ones fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** Pause before a retry, because a node that is not the leader refuses at once. */
const RETRY_MS = 100;

/** Returns the value of `--timeout` in milliseconds. Zero and invalid values select the default. */
export function timeoutMsOf(given: GivenOptions): number {
  return Math.min(parseDurationMs(given.get('timeout') ?? '') || DEFAULT_TIMEOUT_MS, MAX_TIMER_MS);
}

/** Returns the response to a request, or undefined if it is late. The request is not withdrawn. */
export async function responseWithin(
  cluster: Cluster,
  request: CommandRequest,
  timeoutMs: number,
): Promise<ApiResponse | undefined> {
  const stop = new AbortController();
  const late = setTimeout(timeoutMs, undefined, { signal: stop.signal, ref: false }).catch(() => undefined);
  try {
    return await Promise.race([cluster.request(request), late]);
  } finally {
    stop.abort();
  }
}

/** Returns whether a request failed only because no leader responded to it. */
export function isLeaderless({ code }: ApiError): boolean {
  return code === 'NO_LEADER' || code === 'TIMEOUT';
}

/**
 * Repeats the requests of one command across elections, until its timeout. DRBD's fence handler writes only once, and
 * typically while two nodes have no leader because one is fencing the other. Every method throws a `CommandFailure`
 * at the timeout.
 */
export class LeaderWait {
  readonly #cluster: Cluster;
  readonly #endMs: number;
  #hasSentWrite = false;

  constructor(cluster: Cluster, timeoutMs: number) {
    this.#cluster = cluster;
    this.#endMs = performance.now() + timeoutMs;
  }

  /** Waits until there is a leader and this node has applied all committed changes. */
  async readBarrier(): Promise<void> {
    for (;;) {
      const response = await this.#send({ kind: 'configuration' });
      if (response.ok) return;
      if (!isLeaderless(response.error)) throw failure(response.error);
      await setTimeout(RETRY_MS);
    }
  }

  async leaderState(): Promise<ClusterInformation> {
    for (;;) {
      const response = await this.#send({ kind: 'preview' });
      if (response.ok) return (response.value as PreviewAnswer).now;
      if (!isLeaderless(response.error)) throw failure(response.error);
      await setTimeout(RETRY_MS);
      await this.readBarrier();
    }
  }

  /**
   * Sends a change until its outcome is known. The change must state the revisions that it expects, so that at most one
   * of its copies is applied. A refusal is returned only if no copy can have been applied; otherwise it is thrown, so
   * that the caller does not repeat the edit on top of its own result.
   * @param isApplied returns whether this node's configuration contains the change
   */
  async write(request: CommandRequest, isApplied: () => boolean): Promise<ApiResponse> {
    this.#hasSentWrite = true;
    let mayBeApplied = false;
    for (;;) {
      const response = await this.#send(request);
      if (response.ok) return response;
      const isRefused = !isLeaderless(response.error);
      if (isRefused && !mayBeApplied) return response;
      if (response.error.code === 'TIMEOUT') mayBeApplied = true;
      await setTimeout(RETRY_MS);
      await this.readBarrier();
      if (mayBeApplied && isApplied()) return { ok: true, value: null };
      if (isRefused) throw failure(response.error);
    }
  }

  async #send(request: CommandRequest): Promise<ApiResponse> {
    const leftMs = this.#endMs - performance.now();
    const response = leftMs > 0 ? await responseWithin(this.#cluster, request, leftMs) : undefined;
    if (response) return response;
    const outcome = this.#hasSentWrite ? '; the change may or may not have been applied' : '';
    throw new CommandFailure(EXIT.timeout, `Timer expired: no leader responded${outcome}`);
  }
}
