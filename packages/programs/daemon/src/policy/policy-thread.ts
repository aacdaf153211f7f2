import { Worker } from 'node:worker_threads';
import type { ClusterInformation, Configuration } from '@holdfast/model';
import { emptyPolicyAnswer, type PolicyAnswer } from '@holdfast/node';
import { assert, type Logger } from '@holdfast/ports';
import type { LostService } from '@holdfast/protocol';
import { ConfigurationSender } from './configuration-transfer.ts';
import type { PolicyReply, PolicyRequest, SentInput } from './policy-messages.ts';
import { StatusSender } from './status-transfer.ts';

/** The product of nodes and resources from which a cluster counts as large. */
const LARGE = 5000;

/**
 * Returns the young generation size of the policy thread's heap, in MB. A computation for a large cluster allocates
 * about 50 MB, most of which stays live until it finishes. With less space the garbage collector copies that data
 * repeatedly.
 */
export function youngGenerationMb(resources: number, members: number): number {
  return resources * members < LARGE ? 16 : 192;
}

export interface PolicyThreadOptions {
  readonly entry: URL;
  /** Timeout of a computation, after which the thread is terminated. */
  readonly timeoutMs: number;
  /** The thread's heap limit. A thread that exceeds it is terminated, and its computation fails. */
  readonly memoryMb: number;
  readonly logger: Logger;
  readonly onDone: (token: number, result: PolicyAnswer) => void;
  readonly onForecast: (token: number, idle: readonly LostService[]) => void;
  /** Called with the compressed input of a transition; see `unpackInput`. */
  readonly onInputPacked: (transition: string, packed: Uint8Array) => void;
  /** Returns the parameters that the agents of a configuration mark `private`. Never rejects. */
  readonly privateNames: (configuration: Configuration) => Promise<readonly string[]>;
}

interface Computation {
  readonly token: number;
  readonly input: ClusterInformation;
}

/**
 * Computes transitions in a worker thread, which only the leader and potential next leaders run. One computation runs
 * at a time, and every token gets exactly one result.
 */
export class PolicyThread {
  readonly #options: PolicyThreadOptions;
  readonly #waiting: Computation[] = [];
  #worker: Worker | undefined;
  /** Tracks the configuration and status that the current worker already has. */
  #sender = { configuration: new ConfigurationSender(), status: new StatusSender() };
  #current: Computation | undefined;
  /** The configuration of the latest computation that was sent to the worker. */
  #configuration: Configuration | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PolicyThreadOptions) {
    this.#options = options;
  }

  compute(token: number, input: ClusterInformation): void {
    assert(this.#waiting.length < 64, 'too many pending computations', { token });
    this.#waiting.push({ token, input });
    this.#next();
  }

  /** Computes a transition in advance. A computation with the same input reuses it, and any other finds warm code. */
  prepare(input: ClusterInformation): void {
    if (this.#current) return;
    this.#worker ??= this.#spawn(input);
    this.#post({ kind: 'prepare', ...this.#pack(input) });
    // Have the agents' metadata read now rather than during a failover.
    void this.#options.privateNames(input.configuration);
  }

  /**
   * Requests a forecast of the resources that could not run anywhere. The forecast delays a computation by at most one
   * forecast step, and is dropped if the thread exits.
   */
  computeForecast(token: number, input: ClusterInformation, lost: string | null): void {
    if (this.#worker) this.#post({ kind: 'forecast', token, ...this.#pack(input), lost });
  }

  /** Requests that a computation's input be compressed for the history. Dropped if the thread exits. */
  keep(token: number, transition: string): void {
    if (!this.#configuration) return;
    this.#post({ kind: 'keep', token, transition });
    void this.#options
      .privateNames(this.#configuration)
      .then((privateNames) => this.#post({ kind: 'pack', transition, privateNames }));
  }

  async stop(): Promise<void> {
    this.#waiting.length = 0;
    this.#current = undefined;
    clearTimeout(this.#timer);
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }

  #next(): void {
    const [next] = this.#waiting;
    if (this.#current || next === undefined) return;
    this.#current = this.#waiting.shift()!;
    this.#timer = setTimeout(() => {
      this.#fail(`timed out after ${this.#options.timeoutMs} ms`);
    }, this.#options.timeoutMs);
    const { token, input } = this.#current;
    this.#configuration = input.configuration;
    try {
      this.#worker ??= this.#spawn(input);
      this.#post({ kind: 'compute', token, ...this.#pack(input) });
    } catch (error) {
      // A thread cannot be created while the host is out of processes or memory.
      this.#fail(error instanceof Error ? error.message : String(error));
    }
  }

  /** Encodes an input as a delta. The caller must send it to the worker, because the next delta builds on it. */
  #pack({ configuration, status, ...input }: ClusterInformation): SentInput {
    const sender = this.#sender;
    return { input, lists: sender.configuration.lists(configuration), status: sender.status.pack(status) };
  }

  #post(job: PolicyRequest): void {
    this.#worker?.postMessage(job);
  }

  #spawn({ configuration, status }: ClusterInformation): Worker {
    const { entry, memoryMb } = this.#options;
    this.#sender = { configuration: new ConfigurationSender(), status: new StatusSender() };
    const worker = new Worker(entry, {
      name: 'policy',
      resourceLimits: {
        maxOldGenerationSizeMb: memoryMb,
        maxYoungGenerationSizeMb: youngGenerationMb(configuration.resources.length, status.nodes.length),
      },
    });
    worker.on('message', (done: PolicyReply) => {
      if (worker !== this.#worker) return;
      if (done.kind === 'forecast') this.#options.onForecast(done.token, done.idle);
      else if (done.kind === 'keep') this.#options.onInputPacked(done.transition, done.packed);
      else if (done.kind !== 'plan' && this.#current?.token === done.token) this.#complete(done.result);
    });
    worker.on('error', (error) => {
      if (worker === this.#worker) this.#fail(error instanceof Error ? error.message : String(error));
    });
    worker.on('exit', (code) => {
      if (worker === this.#worker) this.#fail(`the worker thread exited with code ${code}`);
    });
    return worker;
  }

  /** Terminates the worker and fails its current computation. The next computation starts a new worker. */
  #fail(problem: string): void {
    const worker = this.#worker;
    this.#worker = undefined;
    void worker?.terminate();
    this.#options.logger.log({
      level: 'error',
      event: 'policy-thread-ended',
      message: `the policy engine failed: ${problem}`,
      fields: { problem },
    });
    if (this.#current) this.#complete(emptyPolicyAnswer(problem));
  }

  #complete(result: PolicyAnswer): void {
    const job = this.#current;
    assert(job, 'received a result with no computation in progress');
    this.#current = undefined;
    clearTimeout(this.#timer);
    this.#options.onDone(job.token, result);
    this.#next();
  }
}
