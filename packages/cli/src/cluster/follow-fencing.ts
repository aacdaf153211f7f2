import { setTimeout } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

/** Timeout of the fencing request, longer than the daemon's own. After it, the status gives the outcome. */
const ANSWER_MS = 150_000;
const STATUS_MS = 2_000;
const LOOK_MS = 500;
/** Delay before the first progress message, and the interval between later ones. */
const TELL_MS = { first: 3_000, next: 10_000 } as const;
/** How long the cluster may be without a leader before the wait for the outcome is abandoned. */
const LEADERLESS_MS = 120_000;
/** Time that a newly elected leader needs to learn about fence agents that are still running. */
const NEW_LEADER_MS = 10_000;
/** How long to wait for the queried node to learn which device did the fencing. */
const TOLD_MS = 2_000;
/** Error codes after which it is unknown whether the node was fenced. */
const UNCERTAIN: ReadonlySet<string> = new Set(['TIMEOUT', 'NOT_CONNECTED']);

export interface FencingRequest {
  readonly node: string;
  readonly action: 'off' | 'reboot';
}

export interface FollowOptions {
  /** Receives periodic progress messages. */
  readonly say: (line: string) => void;
  /** @default no limit while the fencing is in progress */
  readonly timeoutMs?: number;
}

/** A confirmed fencing. */
export interface ProvenFencing {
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
  { say, timeoutMs }: FollowOptions,
): Promise<ProvenFencing> {
  const { node } = request;
  const story = new FencingStory(node, await client.status());
  const end = new AbortController();
  const asked = client.fence(request, { timeoutMs: ANSWER_MS, signal: end.signal }).then(
    () => 'proven' as const,
    (error: unknown) => error,
  );
  let answer: unknown;
  let provenMs: number | undefined;
  let toldMs = TELL_MS.first - TELL_MS.next;
  try {
    for (;;) {
      answer ??= await Promise.race([asked, setTimeout(LOOK_MS)]);
      const isLost = answer instanceof HoldfastError && UNCERTAIN.has(answer.code);
      if (answer !== undefined && answer !== 'proven' && !isLost) throw answer;
      story.see(await client.status({ timeoutMs: STATUS_MS }).catch(() => undefined));
      const { device, tookMs } = story;
      if (answer === 'proven') provenMs ??= tookMs;
      // The status names the device shortly after the confirmation is committed to the log.
      if (provenMs !== undefined && (device !== null || tookMs > provenMs + TOLD_MS))
        return { device, tookMs: provenMs };
      if (provenMs === undefined && story.end(isLost) === 'proven') return { device, tookMs };
      if (tookMs > (timeoutMs ?? Number.POSITIVE_INFINITY)) {
        const operation = `the fencing of ${node}`;
        throw new HoldfastError('TIMEOUT', { operation, timeoutMs: tookMs, problem: 'it goes on' });
      }
      if (provenMs === undefined && tookMs - toldMs >= TELL_MS.next) {
        toldMs = tookMs;
        say(`fencing ${node} for ${Math.round(tookMs / 1000)} s; ${story.now}`);
      }
      if (answer !== undefined) await setTimeout(LOOK_MS);
    }
  } finally {
    end.abort();
  }
}

/** Tracks the fencing of a node through successive status reports. */
class FencingStory {
  readonly #node: string;
  readonly #before: StatusReport;
  readonly #known: ReadonlySet<string>;
  readonly #beganMs = performance.now();
  #last: StatusReport | undefined;
  /** The last time at which the fencing was pending or its state was unknown. */
  #busyMs = this.#beganMs;
  #ledMs = this.#beganMs;

  constructor(node: string, before: StatusReport) {
    this.#node = node;
    this.#before = before;
    this.#known = new Set(before.fencing.history.map(keyOf));
  }

  get tookMs(): number {
    return Math.round(performance.now() - this.#beganMs);
  }

  get device(): string | null {
    return this.#result?.device ?? null;
  }

  get now(): string {
    if (!this.#last) return 'the daemon does not answer';
    return this.#last.quorate ? `${this.#last.leader} leads` : 'nobody leads at the moment';
  }

  get #result() {
    const { history = [] } = this.#last?.fencing ?? {};
    return history.find((each) => each.target === this.#node && !this.#known.has(keyOf(each)));
  }

  see(status: StatusReport | undefined): void {
    this.#last = status;
    const nowMs = performance.now();
    if (status?.quorate) this.#ledMs = nowMs;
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
    if (nowMs - this.#ledMs > LEADERLESS_MS) {
      const problem = 'nobody leads who could tell how it went';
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
      throw failure(node, result.error ?? 'no reason is known');
    if (!isOver) return undefined;
    const cause = leader === this.#before.leader ? '' : `${this.#before.leader} was lost, which led; `;
    throw failure(node, `${cause}no device has confirmed it, and nobody is at work on it any more`);
  }
}

function failure(node: string, problem: string): HoldfastError {
  return new HoldfastError('FENCING_FAILED', { node, problem });
}

function keyOf({ target, atMs, state }: StatusReport['fencing']['history'][number]): string {
  return `${target} ${atMs} ${state}`;
}
