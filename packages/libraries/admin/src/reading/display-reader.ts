import { setTimeout } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import {
  type ClusterInformation,
  HoldfastError,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
} from '@holdfast/model';
import { lacksMajority } from '@holdfast/protocol';
import { fetchPreview } from '../configuration/change-preview.ts';
import { withLocalTime } from '../simulation/with-local-time.ts';
import { isConfirmed, type Staleness, stalenessOf } from './staleness.ts';

/** How long a read may take before the status is asked whether a leader is possible, and how often after that. */
const FIRST_CHECK_MS = 200;
const CHECK_INTERVAL_MS = 1000;

export interface DisplayReaderOptions {
  /** Called before the first stale answer is returned. */
  readonly onStale: (staleness: Staleness) => void;
  /** Whether the client is backed by a CIB file, which is always current. @default false */
  readonly isFile?: boolean;
}

/**
 * Reads the cluster for display: from the leader or, without one, from the responding node's copy. A result must never
 * be the base of a change or of a wait. Those use `fetchConfiguration` and `readState`, which need a leader.
 */
export class DisplayReader {
  readonly #client: ControlClient;
  readonly #options: DisplayReaderOptions;
  #staleness: Staleness | undefined;
  #unreported: readonly string[] = [];

  constructor(client: ControlClient, options: DisplayReaderOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Set once an answer has been stale. */
  get staleness(): Staleness | undefined {
    return this.#staleness;
  }

  /** The nodes whose operations and fail counts the last `state` lacks, because they have not reported to the leader. */
  get unreported(): readonly string[] {
    return this.#unreported;
  }

  /** @throws HoldfastError */
  async configuration(): Promise<RevisionedConfiguration> {
    const json = await this.read(
      (signal) => this.#client.configuration({ signal }),
      () => this.#client.localConfiguration(),
    );
    return revisionedConfigurationFromJson(json);
  }

  /**
   * Returns the policy engine's input, or undefined as `readState` does. A stale one has the operations and fail
   * counts of the responding node only. @throws HoldfastError
   */
  state(): Promise<ClusterInformation | undefined> {
    return this.read(
      async (signal) => {
        const preview = await fetchPreview(this.#client, undefined, { signal });
        this.#unreported = preview?.unreported ?? [];
        return preview?.now;
      },
      async () => withLocalTime((await this.#client.localPreview()).now),
    );
  }

  /** Returns the status, which every node answers by itself. @throws HoldfastError */
  async status(): Promise<StatusReport> {
    const status = await this.#client.status();
    if (!this.#options.isFile && !isConfirmed(status)) await this.#noteStale(status);
    return status;
  }

  /** Reports the age of what a node always answers from its own copy, such as the audit log. @throws HoldfastError */
  async checkAge(): Promise<void> {
    if (!this.#options.isFile) await this.status();
  }

  /** Returns the result of `current`, which needs a leader, or else that of `local`. @throws HoldfastError */
  async read<T>(current: (signal: AbortSignal) => Promise<T>, local: () => Promise<T>): Promise<T> {
    const stop = new AbortController();
    if (this.#options.isFile) return current(stop.signal);
    if (this.#staleness) return local();
    try {
      return await Promise.race([current(stop.signal), this.#failWithoutMajority(stop.signal)]);
    } catch (error) {
      if (!(error instanceof HoldfastError && error.code === 'NO_LEADER')) throw error;
    } finally {
      stop.abort();
    }
    await this.#noteStale(await this.#client.status());
    return local();
  }

  /** Rejects once too few voters are in reach, since the daemon would wait several seconds for them. */
  async #failWithoutMajority(signal: AbortSignal): Promise<never> {
    for (let pauseMs = FIRST_CHECK_MS; ; pauseMs = CHECK_INTERVAL_MS) {
      await setTimeout(pauseMs, undefined, { signal });
      // A failure of the daemon is reported by the read itself.
      const status = await this.#client.status({ signal }).catch(() => undefined);
      if (status && lacksMajority(status)) throw new HoldfastError('NO_LEADER');
    }
  }

  async #noteStale(status: StatusReport): Promise<void> {
    if (this.#staleness) return;
    this.#staleness = await stalenessOf(this.#client, status);
    this.#options.onStale(this.#staleness);
  }
}
