import { Worker } from 'node:worker_threads';
import type { AccessQuery, AccessVerdict, RestrictedUser } from '@holdfast/access';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { ConfigurationSender, type SentLists } from '../policy/configuration-transfer.ts';

/** An ACL check as sent to the worker thread. */
export interface AccessTask {
  readonly id: number;
  readonly bound: RestrictedUser;
  readonly lists: SentLists;
  readonly question: AccessQuery;
}

export interface AccessTaskDone {
  readonly id: number;
  readonly verdict: AccessVerdict;
}

interface PendingCheck {
  readonly configuration: Configuration;
  readonly bound: RestrictedUser;
  readonly question: AccessQuery;
  readonly resolve: (verdict: AccessVerdict) => void;
  readonly reject: (error: HoldfastError) => void;
}

const MAX_WAITING = 64;
const CHECK_TIMEOUT_MS = 20_000;
/** Idle time after which the worker thread is terminated to free its memory. */
const IDLE_MS = 60_000;
const MEMORY_MB = 512;

/** Evaluates ACLs in a worker thread, started on demand, so that large checks do not block the event loop. */
export class AccessThread {
  readonly #entry: URL;
  readonly #waiting: PendingCheck[] = [];
  #worker: Worker | undefined;
  #sender = new ConfigurationSender();
  #current: PendingCheck | undefined;
  #timer: NodeJS.Timeout | undefined;
  #lastId = 0;

  /** @param entry the worker's script */
  constructor(entry: URL) {
    this.#entry = entry;
  }

  /** Queues an ACL check. @throws HoldfastError TOO_MANY_REQUESTS, or TIMEOUT if there is no result */
  check(configuration: Configuration, bound: RestrictedUser, question: AccessQuery): Promise<AccessVerdict> {
    if (this.#waiting.length >= MAX_WAITING) {
      return Promise.reject(new HoldfastError('TOO_MANY_REQUESTS', { limit: MAX_WAITING }));
    }
    return new Promise((resolve, reject) => {
      this.#waiting.push({ configuration, bound, question, resolve, reject });
      this.#next();
    });
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }

  #next(): void {
    if (this.#current) return;
    clearTimeout(this.#timer);
    const next = this.#waiting.shift();
    if (next === undefined) {
      this.#timer = setTimeout(() => void this.stop(), IDLE_MS);
      this.#timer.unref();
      return;
    }
    this.#current = next;
    this.#worker ??= this.#spawn();
    this.#timer = setTimeout(() => this.#fail('evaluating the ACLs took too long'), CHECK_TIMEOUT_MS);
    const { configuration, bound, question } = next;
    const lists = this.#sender.lists(configuration);
    this.#worker.postMessage({ id: ++this.#lastId, bound, lists, question } satisfies AccessTask);
  }

  #spawn(): Worker {
    this.#sender = new ConfigurationSender();
    const resourceLimits = { maxOldGenerationSizeMb: MEMORY_MB, maxYoungGenerationSizeMb: 16 };
    const worker = new Worker(this.#entry, { name: 'access', resourceLimits });
    worker.unref();
    worker.on('message', ({ id, verdict }: AccessTaskDone) => {
      if (worker !== this.#worker || id !== this.#lastId) return;
      this.#current?.resolve(verdict);
      this.#current = undefined;
      this.#next();
    });
    worker.on('error', (error) => {
      if (worker === this.#worker) this.#fail(error instanceof Error ? error.message : String(error));
    });
    worker.on('exit', (code) => {
      if (worker === this.#worker) this.#fail(`the ACL worker thread exited with code ${code}`);
    });
    return worker;
  }

  /** Terminates the worker and fails its current check. The next check starts a new worker. */
  #fail(problem: string): void {
    const worker = this.#worker;
    this.#worker = undefined;
    void worker?.terminate();
    const details = { operation: 'the ACL check', timeoutMs: CHECK_TIMEOUT_MS, problem };
    this.#current?.reject(new HoldfastError('TIMEOUT', details));
    this.#current = undefined;
    this.#next();
  }
}
