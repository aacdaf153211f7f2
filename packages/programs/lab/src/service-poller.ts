import { get } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** The result of one request to the service, as seen by a client outside the cluster. */
export interface PollSample {
  /** When the response arrived or the request failed, from `performance.now()`. */
  readonly atMs: number;
  /** The `node` and `startId` of the instance that responded; null if there was no response. */
  readonly identity: { readonly node: string; readonly startId: string } | null;
}

export interface ServicePollerOptions {
  /** `host:port`. */
  readonly endpoint: string;
  /** @default 10 */
  readonly intervalMs?: number;
  /** Timeout of one request. @default 250 */
  readonly timeoutMs?: number;
  readonly onSample?: (sample: PollSample) => void;
}

/** Repeatedly requests the service's identity through its public address, as a client would. */
export class ServicePoller {
  readonly samples: PollSample[] = [];
  readonly #options: ServicePollerOptions;
  #stopped = false;
  #running: Promise<void> = Promise.resolve();

  constructor(options: ServicePollerOptions) {
    this.#options = options;
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  /** The latest sample that got a response. */
  get lastResponse(): PollSample | undefined {
    return this.samples.findLast((sample) => sample.identity !== null);
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      const identity = await fetchIdentity(this.#options.endpoint, this.#options.timeoutMs ?? 250);
      const sample: PollSample = { atMs: performance.now(), identity };
      this.samples.push(sample);
      this.#options.onSample?.(sample);
      await sleep(this.#options.intervalMs ?? 10);
    }
  }
}

/** Returns the instances that responded again after another had taken over, which proves a split brain. */
export function findOverlappingInstances(samples: readonly PollSample[]): string[] {
  const gone = new Set<string>();
  const returned = new Set<string>();
  let current: string | undefined;
  for (const { identity } of samples) {
    if (!identity) continue;
    const instance = `${identity.node} ${identity.startId}`;
    if (instance === current) continue;
    if (gone.has(instance)) returned.add(instance);
    if (current !== undefined) gone.add(current);
    current = instance;
  }
  return [...returned];
}

/** Sends one request on a new connection, because an earlier one may lead to a node that has lost the address. */
function fetchIdentity(endpoint: string, timeoutMs: number): Promise<PollSample['identity']> {
  return new Promise<PollSample['identity']>((resolve, reject) => {
    const request = get(`http://${endpoint}/identity`, { agent: false, timeout: timeoutMs }, (response) =>
      resolve(json(response) as Promise<PollSample['identity']>),
    );
    request.on('timeout', () => request.destroy()).on('error', reject);
  }).catch(() => null);
}
