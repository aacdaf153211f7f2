import type { ControlClient } from '@holdfast/client';
import { endStop, resourceValue, setResourceValue, stopUntil } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { editConfiguration } from './edit-configuration.ts';
import { leaderNowMs, retryUntil, ruleDate } from './timed-edit.ts';

/**
 * A temporary stop of a resource. `release` lifts it. Otherwise the cluster lets it expire, even if this process, its
 * connection or the leader has failed.
 */
export class HeldStop {
  readonly #client: ControlClient;
  readonly #target: string;
  /** The previous `target-role`. Set only if ACLs allow the user to change nothing but that attribute. */
  #before: string | null | undefined;
  #endsAtMs = 0;
  #beginning: Promise<void> | undefined;

  constructor(client: ControlClient, target: string) {
    this.#client = client;
    this.#target = target;
  }

  /** Describes what happens to the resource if `release` fails. */
  get end(): string {
    return this.#before === undefined
      ? `starts again by itself, at ${new Date(this.#endsAtMs).toISOString()} at the latest`
      : `stays stopped until somebody types: holdfast resource start ${this.#target}`;
  }

  /** Stops the resource. Call `release` even on error, as the stop may be in effect. @throws HoldfastError */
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
   * Lets the resource start again. Retries transient errors until the stop would have expired.
   * @throws HoldfastError the last error from the cluster
   */
  async release(): Promise<void> {
    // A stop request that is still in flight could otherwise be applied after the release.
    await this.#beginning?.catch(() => undefined);
    await retryUntil(this.#endsAtMs, () =>
      editConfiguration(this.#client, (draft) => {
        endStop(draft, this.#target);
        const now = resourceValue(draft, this.#target, 'meta', 'target-role') ?? null;
        const role = this.#before === undefined ? now : this.#before;
        // A restart also starts a resource that was stopped beforehand.
        const wanted = role === 'Stopped' ? 'Started' : role;
        if (this.#before !== undefined || wanted !== role)
          setResourceValue(draft, this.#target, 'meta', 'target-role', wanted);
      }),
    );
  }
}
