import { setTimeout } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { fencingFailure } from '@holdfast/protocol';

/** Timeout of the fencing request, longer than the daemon's own. If it expires, the status gives the outcome. */
const REQUEST_TIMEOUT_MS = 150_000;
const STATUS_MS = 2_000;
const POLL_MS = 500;
/** Delay before the first progress message, and the interval between later ones. */
const PROGRESS_MS = { first: 3_000, next: 10_000 } as const;
/** How long the cluster may be without a leader before the wait for the outcome is abandoned. */
const LEADERLESS_MS = 120_000;
/** Time that a newly elected leader needs to learn about fence agents that are still running. */
const NEW_LEADER_MS = 10_000;
/** How long to wait for the queried node to learn which device did the fencing. */
const DEVICE_NAME_WAIT_MS = 2_000;
/** Error codes after which it is unknown whether the node was fenced. */
const UNCERTAIN: ReadonlySet<string> = new Set(['TIMEOUT', 'NOT_CONNECTED']);

export interface FencingRequest {
  readonly node: string;
  readonly action: 'off' | 'reboot';
}

export interface FollowOptions {
  readonly log: (line: string) => void;
  /** @default no limit while the fencing is in progress */
  readonly timeoutMs?: number | undefined;
}

export interface ConfirmedFencing {
  /** The fence device that was used; null if unknown. */
  readonly device: string | null;
  readonly tookMs: number;
}

/**
 * Fences a node and waits for the confirmation, however slow the device is. If the leader is lost meanwhile, even by
 * being the target, the outcome is taken from the next leader's status.
 * @throws HoldfastError FENCING_FAILED with the device's error, TIMEOUT if the outcome is unknown, or a refusal
 */
export async function followFencing(
  client: ControlClient,
  request: FencingRequest,
  { log, timeoutMs }: FollowOptions,
): Promise<ConfirmedFencing> {
  const { node } = request;
  const tracker = new FencingTracker(node, await client.status());
  const end = new AbortController();
  const pendingResponse = client.fence(request, { timeoutMs: REQUEST_TIMEOUT_MS, signal: end.signal }).then(
    () => 'proven' as const,
    (error: unknown) => error,
  );
  let response: unknown;
  let provenMs: number | undefined;
  let lastProgressMs = PROGRESS_MS.first - PROGRESS_MS.next;
  try {
    for (;;) {
      response ??= await Promise.race([pendingResponse, setTimeout(POLL_MS)]);
      const isLost = response instanceof HoldfastError && UNCERTAIN.has(response.code);
      if (response !== undefined && response !== 'proven' && !isLost) throw response;
      tracker.observe(await client.status({ timeoutMs: STATUS_MS }).catch(() => undefined));
      const { device, tookMs } = tracker;
      if (response === 'proven') provenMs ??= tookMs;
      // The status names the device only shortly after the confirmation is committed, so wait briefly for it.
      if (provenMs !== undefined && (device !== null || tookMs > provenMs + DEVICE_NAME_WAIT_MS))
        return { device, tookMs: provenMs };
      if (provenMs === undefined && tracker.end(isLost) === 'proven') return { device, tookMs };
      if (tookMs > (timeoutMs ?? Number.POSITIVE_INFINITY)) {
        const operation = `the fencing of ${node}`;
        throw new HoldfastError('TIMEOUT', {
          operation,
          timeoutMs: tookMs,
          problem: 'fencing is still in progress',
        });
      }
      if (provenMs === undefined && tookMs - lastProgressMs >= PROGRESS_MS.next) {
        lastProgressMs = tookMs;
        log(`still fencing ${node} after ${Math.round(tookMs / 1000)} s; ${tracker.leaderSummary}`);
      }
      if (response !== undefined) await setTimeout(POLL_MS);
    }
  } finally {
    end.abort();
  }
}

/** Tracks the fencing of a node through successive status reports. */
class FencingTracker {
  readonly #node: string;
  readonly #before: StatusReport;
  readonly #known: ReadonlySet<string>;
  readonly #startMs = performance.now();
  #last: StatusReport | undefined;
  /** The last time at which the fencing was pending or its state was unknown. */
  #busyMs = this.#startMs;
  #lastQuorateMs = this.#startMs;

  constructor(node: string, before: StatusReport) {
    this.#node = node;
    this.#before = before;
    this.#known = new Set(before.fencing.history.map(keyOf));
  }

  get tookMs(): number {
    return Math.round(performance.now() - this.#startMs);
  }

  get device(): string | null {
    return this.#result?.device ?? null;
  }

  get leaderSummary(): string {
    if (!this.#last) return 'the daemon is not responding';
    return this.#last.quorate ? `${this.#last.leader} is the leader` : 'there is currently no leader';
  }

  get #result() {
    const { history = [] } = this.#last?.fencing ?? {};
    return history.find((each) => each.target === this.#node && !this.#known.has(keyOf(each)));
  }

  observe(status: StatusReport | undefined): void {
    this.#last = status;
    const nowMs = performance.now();
    if (status?.quorate) this.#lastQuorateMs = nowMs;
    const isBusy = status?.fencing.pending.some(({ target }) => target === this.#node) ?? true;
    if (isBusy || !status?.quorate) this.#busyMs = nowMs;
  }

  /**
   * Derives the outcome from the status if the response was lost to a leader change or a timeout. Returns undefined
   * while the outcome is open. @throws HoldfastError FENCING_FAILED, TIMEOUT
   */
  end(isLost: boolean): 'proven' | undefined {
    const node = this.#node;
    const nowMs = performance.now();
    if (nowMs - this.#lastQuorateMs > LEADERLESS_MS) {
      const problem = 'the result is unknown because there is no leader';
      const operation = `the fencing of ${node}`;
      throw new HoldfastError('TIMEOUT', { operation, timeoutMs: this.tookMs, problem });
    }
    const { quorate, leader, nodes = [] } = this.#last ?? {};
    if (!quorate || (!isLost && leader === this.#before.leader)) return undefined;
    const result = this.#result;
    if (result?.state === 'done') return 'proven';
    // The cluster keeps retrying the fencing of an unclean node, so one failure is not final.
    const isRetried = nodes.some(({ name, state }) => name === node && state === 'unclean');
    const isOver = nowMs - this.#busyMs >= NEW_LEADER_MS;
    if (result?.state === 'failed' && (isOver || !isRetried))
      throw this.#failure(result.error ?? 'reason unknown');
    if (!isOver) return undefined;
    const cause = leader === this.#before.leader ? '' : `the leader ${this.#before.leader} was lost; `;
    throw this.#failure(`${cause}no fence device confirmed the fencing, and no attempt is in progress`);
  }

  #failure(problem: string): HoldfastError {
    const isOnline = this.#last?.nodes.some(({ name, state }) => name === this.#node && state === 'online');
    return new HoldfastError('FENCING_FAILED', fencingFailure(this.#node, problem, isOnline === true));
  }
}

function keyOf({ target, atMs, state }: StatusReport['fencing']['history'][number]): string {
  return `${target} ${atMs} ${state}`;
}
