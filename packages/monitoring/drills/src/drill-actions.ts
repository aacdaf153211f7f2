import { setTimeout } from 'node:timers/promises';
import { ConfigurationDraft, commitEdit } from '@holdfast/formats';
import { type Configuration, changeToJson, HoldfastError } from '@holdfast/model';
import type { ApiRequest, ApiResponse, DaemonView, DrillAuthor, StatusReport } from '@holdfast/protocol';

/** Errors worth retrying, caused by a leader change or a concurrent request. */
const TRANSIENT_ERRORS: ReadonlySet<string> = new Set([
  'NO_LEADER',
  'TIMEOUT',
  'CONFIG_CONFLICT',
  'TOO_MANY_REQUESTS',
]);
const RETRY_TIMEOUT_MS = 60_000;
const RETRY_DELAY_MS = 500;

/** Sends a drill's requests to the cluster on behalf of its author, retrying across leader changes. */
export class DrillActions {
  readonly #cluster: DaemonView;
  readonly #by: DrillAuthor;

  constructor(cluster: DaemonView, by: DrillAuthor) {
    this.#cluster = cluster;
    this.#by = by;
  }

  /** Sends a request. @throws HoldfastError from the cluster; a transient one only after a minute */
  async send(
    request: Extract<ApiRequest, { kind: 'cleanup' | 'fence' | 'change' | 'preview' }>,
  ): Promise<unknown> {
    const by = this.#by;
    return this.#withRetry(() => this.#cluster.request({ ...request, by }));
  }

  get origin(): string {
    return `${this.#by.user}@${this.#by.host}`;
  }

  /** Returns the cluster's time, in epoch milliseconds. */
  timeMs(): number {
    return this.#cluster.timeMs();
  }

  status(): Promise<StatusReport> {
    return this.#cluster.status();
  }

  /** Returns the latest committed configuration. */
  async configuration(): Promise<Configuration> {
    await this.#withRetry(() => this.#cluster.request({ kind: 'configuration' }));
    return this.#cluster.configuration().configuration;
  }

  /** Commits a change as one transaction, recomputing it after a conflict. @throws HoldfastError */
  async edit(change: (before: Configuration) => Configuration): Promise<void> {
    const { origin } = this;
    await commitEdit(
      {
        read: () => this.configuration().then(() => this.#cluster.configuration()),
        commit: (wanted) =>
          this.#cluster
            .request({ kind: 'change', change: changeToJson(wanted), origin, by: this.#by })
            .then(valueIn),
        shouldRetry: retryPolicy(),
      },
      change,
    );
  }

  async #withRetry(send: () => Promise<ApiResponse>): Promise<unknown> {
    const shouldRetry = retryPolicy();
    for (;;)
      try {
        return valueIn(await send());
      } catch (error) {
        if (!(await shouldRetry(error))) throw error;
      }
  }
}

/** Returns a `shouldRetry` callback, which allows retries of transient errors, after a pause, until the timeout. */
function retryPolicy(): (error: unknown) => Promise<boolean> {
  const deadlineMs = performance.now() + RETRY_TIMEOUT_MS;
  return async (error) =>
    error instanceof HoldfastError &&
    TRANSIENT_ERRORS.has(error.code) &&
    performance.now() <= deadlineMs &&
    setTimeout(RETRY_DELAY_MS, true);
}

/** Returns the configuration that results from editing a draft of it. */
export function edited(
  configuration: Configuration,
  edit: (draft: ConfigurationDraft) => void,
): Configuration {
  const draft = new ConfigurationDraft(configuration);
  edit(draft);
  return draft.configuration();
}

function valueIn(response: ApiResponse): unknown {
  if (response.ok) return response.value;
  throw new HoldfastError(response.error.code, response.error.details);
}
