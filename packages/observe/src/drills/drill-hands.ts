import { setTimeout } from 'node:timers/promises';
import { ConfigurationDraft, commitEdit } from '@holdfast/formats';
import { type Configuration, changeToJson, HoldfastError } from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { ApiRequest, ApiResponse, DrillAuthor, StatusReport } from '@holdfast/protocol';

/** Errors worth retrying, caused by a leader change or a concurrent request. */
const PASSING: ReadonlySet<string> = new Set([
  'NO_LEADER',
  'TIMEOUT',
  'CONFIG_CONFLICT',
  'TOO_MANY_REQUESTS',
]);
/** How long transient errors are retried. */
const PATIENCE_MS = 60_000;
const PAUSE_MS = 500;

/** Sends a drill's requests to the cluster on behalf of its author, retrying across leader changes. */
export class DrillHands {
  readonly #cluster: Cluster;
  readonly #by: DrillAuthor;

  constructor(cluster: Cluster, by: DrillAuthor) {
    this.#cluster = cluster;
    this.#by = by;
  }

  /** Sends a request. @throws HoldfastError from the cluster; a transient one only after a minute */
  async ask(
    request: Extract<ApiRequest, { kind: 'cleanup' | 'fence' | 'change' | 'preview' }>,
  ): Promise<unknown> {
    const by = this.#by;
    return this.#patiently(() => this.#cluster.request({ ...request, by }));
  }

  get origin(): string {
    return `${this.#by.user}@${this.#by.host}`;
  }

  status(): Promise<StatusReport> {
    return this.#cluster.status();
  }

  /** Returns the latest committed configuration. */
  async configuration(): Promise<Configuration> {
    await this.#patiently(() => this.#cluster.request({ kind: 'configuration' }));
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

  async #patiently(ask: () => Promise<ApiResponse>): Promise<unknown> {
    const shouldRetry = retryPolicy();
    for (;;)
      try {
        return valueIn(await ask());
      } catch (error) {
        if (!(await shouldRetry(error))) throw error;
      }
  }
}

/** Returns a function that pauses after a transient error and then allows a retry, until the timeout has passed. */
function retryPolicy(): (error: unknown) => Promise<boolean> {
  const deadlineMs = performance.now() + PATIENCE_MS;
  return async (error) =>
    error instanceof HoldfastError &&
    PASSING.has(error.code) &&
    performance.now() <= deadlineMs &&
    setTimeout(PAUSE_MS, true);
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
