import { Worker } from 'node:worker_threads';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { type ApiResponse, responseValue } from '@holdfast/protocol';
import { ConfigurationSender } from '../policy/configuration-transfer.ts';
import { type FromWorker, responseOf, type ToWorker } from './task-messages.ts';

export interface TaskThreadOptions {
  /** The worker's script, which calls `serveTasks`. */
  readonly entry: URL;
  readonly name: string;
  /** Names a task in errors. */
  readonly operation: string;
  readonly timeoutMs: number;
  /** The number of tasks that run at once. */
  readonly concurrency: number;
}

interface Pending<Task, Query> {
  readonly configuration: Configuration;
  readonly task: Task;
  readonly answer: ((query: Query) => Promise<unknown>) | undefined;
  readonly resolve: (response: ApiResponse) => void;
  readonly reject: (error: HoldfastError) => void;
  timer?: NodeJS.Timeout;
}

const MAX_WAITING = 64;
/** Idle time after which the worker thread is terminated to free its memory. */
const IDLE_MS = 60_000;
const MEMORY_MB = 512;

/** Runs tasks on a configuration in a worker thread, started on demand, so that they do not delay heartbeats. */
export class TaskThread<Task, Result, Query = never> {
  readonly #options: TaskThreadOptions;
  readonly #waiting: Pending<Task, Query>[] = [];
  readonly #running = new Map<number, Pending<Task, Query>>();
  #worker: Worker | undefined;
  #sender = new ConfigurationSender();
  #idleTimer: NodeJS.Timeout | undefined;
  #lastId = 0;

  constructor(options: TaskThreadOptions) {
    this.#options = options;
  }

  /**
   * Queues a task. @param answer serves the queries that the task makes
   * @throws HoldfastError from the task, TOO_MANY_REQUESTS, or TIMEOUT if there is no result
   */
  async run(
    configuration: Configuration,
    task: Task,
    answer?: (query: Query) => Promise<unknown>,
  ): Promise<Result> {
    if (this.#waiting.length >= MAX_WAITING)
      throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MAX_WAITING });
    const { promise, resolve, reject } = Promise.withResolvers<ApiResponse>();
    this.#waiting.push({ configuration, task, answer, resolve, reject });
    this.#next();
    return responseValue(await promise) as Result;
  }

  async stop(): Promise<void> {
    clearTimeout(this.#idleTimer);
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }

  #next(): void {
    const { concurrency, timeoutMs } = this.#options;
    clearTimeout(this.#idleTimer);
    for (const next of this.#waiting.splice(0, concurrency - this.#running.size)) {
      const id = ++this.#lastId;
      this.#running.set(id, next);
      this.#worker ??= this.#spawn();
      next.timer = setTimeout(() => this.#fail('it took too long'), timeoutMs).unref();
      const lists = this.#sender.lists(next.configuration);
      this.#worker.postMessage({ kind: 'task', id, lists, task: next.task } satisfies ToWorker<Task>);
    }
    if (this.#running.size === 0) this.#idleTimer = setTimeout(() => void this.stop(), IDLE_MS).unref();
  }

  #spawn(): Worker {
    const { entry, name } = this.#options;
    this.#sender = new ConfigurationSender();
    const resourceLimits = { maxOldGenerationSizeMb: MEMORY_MB, maxYoungGenerationSizeMb: 16 };
    const worker = new Worker(entry, { name, resourceLimits });
    worker.on('message', (message: FromWorker<Query>) => {
      if (worker === this.#worker) void this.#receive(worker, message);
    });
    worker.on('error', (error) => {
      if (worker === this.#worker) this.#fail(error instanceof Error ? error.message : String(error));
    });
    worker.on('exit', (code) => {
      if (worker === this.#worker) this.#fail(`its worker thread exited with code ${code}`);
    });
    worker.unref();
    return worker;
  }

  async #receive(worker: Worker, message: FromWorker<Query>): Promise<void> {
    const pending = this.#running.get(message.id);
    if (message.kind === 'query') {
      const response = await responseOf(async () => pending?.answer?.(message.query));
      worker.postMessage({ kind: 'answer', serial: message.serial, response } satisfies ToWorker<Task>);
      return;
    }
    clearTimeout(pending?.timer);
    pending?.resolve(message.response);
    this.#running.delete(message.id);
    this.#next();
  }

  /** Terminates the worker and fails the tasks that it runs. The next task starts a new worker. */
  #fail(problem: string): void {
    const { operation, timeoutMs } = this.#options;
    void this.stop();
    for (const { timer, reject } of this.#running.values()) {
      clearTimeout(timer);
      reject(new HoldfastError('TIMEOUT', { operation, timeoutMs, problem }));
    }
    this.#running.clear();
    this.#next();
  }
}
