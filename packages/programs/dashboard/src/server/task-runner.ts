import { Worker } from 'node:worker_threads';
import { HoldfastError } from '@holdfast/client';
import type {
  Connection,
  TaskInput,
  TaskName,
  TaskOutput,
  TaskRequest,
  TaskResponse,
} from '../tasks/tasks.ts';

const MAX_TASKS = 6;
const MAX_TASKS_PER_USER = 3;
const TIMEOUT_MS = 120_000;
/** The heap of one task. Without a limit, a task could take the memory of the host's services. */
const MEMORY_MB = 512;

/**
 * Runs each task in a thread of its own. Parsing a large configuration and computing a transition take seconds, during
 * which the live status of all users would otherwise appear to be lost.
 */
export class TaskRunner {
  readonly #program: URL;
  readonly #memoryMb: number;
  /** The user token of each running task. */
  readonly #running: (string | undefined)[] = [];

  /** @param program the bundle of `tasks/main.ts` */
  constructor(program: URL, memoryMb = MEMORY_MB) {
    this.#program = program;
    this.#memoryMb = memoryMb;
  }

  /** @throws HoldfastError TOO_MANY_REQUESTS, REQUEST_INVALID (out of memory), or the error of the task */
  async run<Name extends TaskName>(
    name: Name,
    connection: Connection,
    input: TaskInput<Name>,
  ): Promise<TaskOutput<Name>> {
    if (this.#running.length >= MAX_TASKS) throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MAX_TASKS });
    if (this.#running.filter((each) => each === connection.token).length >= MAX_TASKS_PER_USER)
      throw new HoldfastError('TOO_MANY_REQUESTS', { limit: MAX_TASKS_PER_USER });
    this.#running.push(connection.token);
    const response = await this.#runInThread({ name, connection, input }).finally(() =>
      this.#running.splice(this.#running.indexOf(connection.token), 1),
    );
    if ('value' in response) return response.value as TaskOutput<Name>;
    throw new HoldfastError(response.code, response.details, response.position);
  }

  async #runInThread(request: TaskRequest): Promise<TaskResponse> {
    const resourceLimits = { maxOldGenerationSizeMb: this.#memoryMb, maxYoungGenerationSizeMb: 16 };
    const worker = new Worker(this.#program, { workerData: request, resourceLimits });
    let timer: NodeJS.Timeout | undefined;
    try {
      return await new Promise((resolve, reject) => {
        timer = setTimeout(
          () => reject(new Error('the request timed out, and its outcome is unknown')),
          TIMEOUT_MS,
        );
        worker.once('message', resolve).on('error', reject);
      });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
      const problem = `it needs more than the dashboard's limit of ${this.#memoryMb} MiB of memory. Use the holdfast command instead`;
      throw new HoldfastError('REQUEST_INVALID', { problem });
    } finally {
      clearTimeout(timer);
      void worker.terminate();
    }
  }
}
