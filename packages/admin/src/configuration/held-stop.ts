import type { ControlClient } from '@holdfast/client';
import { endStop, resourceValue, setResourceValue, stopUntil } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { editConfiguration } from './edit-configuration.ts';
import { leaderNowMs, retryUntil, ruleDate } from './timed-edit.ts';

/**
 * A stop that ends: by `release`, or at its time by the cluster itself, whatever has become of this process, of its
 * connection or of the leader.
 */
export class HeldStop {
  readonly #client: ControlClient;
  readonly #target: string;
  /** Role asked of the resource before, for who may change nothing but that. */
  #before: string | null | undefined;
  #endsAtMs = 0;
  #beginning: Promise<void> | undefined;

  constructor(client: ControlClient, target: string) {
    this.#client = client;
    this.#target = target;
  }

  /** Fate of the resource if it cannot be released. */
  get end(): string {
    return this.#before === undefined
      ? `starts again by itself, at ${new Date(this.#endsAtMs).toISOString()} at the latest`
      : `stays stopped until somebody types: holdfast resource start ${this.#target}`;
  }

  /** @throws HoldfastError what the cluster answers; the stop may have begun all the same, so release it then too */
  begin(longestMs: number): Promise<void> {
    this.#beginning = this.#stop(longestMs);
    return this.#beginning;
  }

  async #stop(longestMs: number): Promise<void> {
    this.#endsAtMs = Date.now() + longestMs;
    const until = ruleDate((await leaderNowMs(this.#client)) + longestMs);
    try {
      await editConfiguration(this.#client, (draft) => stopUntil(draft, this.#target, until));
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.code !== 'ACCESS_DENIED') throw error;
      await editConfiguration(this.#client, (draft) => {
        this.#before = resourceValue(draft, this.#target, 'meta', 'target-role') ?? null;
        setResourceValue(draft, this.#target, 'meta', 'target-role', 'Stopped');
      });
    }
  }

  /**
   * Lets it start again. Goes on trying until the stop has ended by itself.
   * @throws HoldfastError what the cluster has answered last
   */
  async release(): Promise<void> {
    // What is under way would come after this.
    await this.#beginning?.catch(() => undefined);
    await retryUntil(this.#endsAtMs, () =>
      editConfiguration(this.#client, (draft) => {
        endStop(draft, this.#target);
        const now = resourceValue(draft, this.#target, 'meta', 'target-role') ?? null;
        const role = this.#before === undefined ? now : this.#before;
        // A restart starts what was stopped before, too.
        const wanted = role === 'Stopped' ? 'Started' : role;
        if (this.#before !== undefined || wanted !== role)
          setResourceValue(draft, this.#target, 'meta', 'target-role', wanted);
      }),
    );
  }
}
