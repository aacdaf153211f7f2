import type { ControlClient } from '@holdfast/client';
import { clearTimedStop, resourceValue, setResourceValue, stopUntil } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { editConfiguration } from './edit-configuration.ts';
import { clusterTimeMs, retryUntil, ruleDate } from './timed-edit.ts';

/**
 * A temporary stop of a resource. Unless `release` lifts it first, the stop expires by itself, even if this process,
 * its connection or the leader has failed.
 */
export class TemporaryStop {
  readonly #client: ControlClient;
  readonly #target: string;
  /** The previous `target-role`. Set only if ACLs allow the user to change nothing but that attribute. */
  #previousRole: string | null | undefined;
  #expiresAtMs = 0;
  #stopRequest: Promise<void> | undefined;

  constructor(client: ControlClient, target: string) {
    this.#client = client;
    this.#target = target;
  }

  /** Describes what happens to the resource if `release` fails. */
  get unreleasedOutcome(): string {
    return this.#previousRole === undefined
      ? `will start again automatically, no later than ${new Date(this.#expiresAtMs).toISOString()}`
      : `will stay stopped until you run: holdfast resource start ${this.#target}`;
  }

  /** Stops the resource. Call `release` even on error, as the stop may be in effect. @throws HoldfastError */
  begin(maxDurationMs: number): Promise<void> {
    this.#stopRequest = this.#stop(maxDurationMs);
    return this.#stopRequest;
  }

  async #stop(maxDurationMs: number): Promise<void> {
    this.#expiresAtMs = Date.now() + maxDurationMs;
    const until = ruleDate((await clusterTimeMs(this.#client)) + maxDurationMs);
    try {
      await editConfiguration(this.#client, (draft) => stopUntil(draft, this.#target, until));
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.code !== 'ACCESS_DENIED') throw error;
      await editConfiguration(this.#client, (draft) => {
        this.#previousRole = resourceValue(draft, this.#target, 'meta', 'target-role') ?? null;
        setResourceValue(draft, this.#target, 'meta', 'target-role', 'Stopped');
      });
    }
  }

  /**
   * Lets the resource start again. Retries transient errors until the stop would have expired.
   * @throws HoldfastError the last error from the cluster
   */
  async release(): Promise<void> {
    // Wait for a stop request that is still in flight, or it could be applied after the release.
    await this.#stopRequest?.catch(() => undefined);
    await retryUntil(this.#expiresAtMs, () =>
      editConfiguration(this.#client, (draft) => {
        clearTimedStop(draft, this.#target);
        const now = resourceValue(draft, this.#target, 'meta', 'target-role') ?? null;
        const role = this.#previousRole === undefined ? now : this.#previousRole;
        // This is part of a restart, which also starts a resource that was already stopped.
        const wanted = role === 'Stopped' ? 'Started' : role;
        if (this.#previousRole !== undefined || wanted !== role)
          setResourceValue(draft, this.#target, 'meta', 'target-role', wanted);
      }),
    );
  }
}
