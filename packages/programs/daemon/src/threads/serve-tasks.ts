import { parentPort } from 'node:worker_threads';
import { restorePriority } from '@holdfast/executor';
import type { Configuration } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import { type ApiResponse, responseValue } from '@holdfast/protocol';
import { ConfigurationReceiver } from '../policy/configuration-transfer.ts';
import { type FromWorker, responseOf, type ToWorker } from './task-messages.ts';

/** Makes this worker run the tasks of a `TaskThread`. A task can query the main thread with `ask`. */
export function serveTasks<Task, Query = never>(
  run: (configuration: Configuration, task: Task, ask: (query: Query) => Promise<unknown>) => unknown,
): void {
  const port = parentPort;
  assert(port, 'tasks must run in a worker thread');
  restorePriority();
  const post = (message: FromWorker<Query>) => port.postMessage(message);
  const configurations = new ConfigurationReceiver();
  const awaited = new Map<number, (response: ApiResponse) => void>();
  let serial = 0;
  port.on('message', async (message: ToWorker<Task>) => {
    if (message.kind === 'answer') {
      awaited.get(message.serial)?.(message.response);
      awaited.delete(message.serial);
      return;
    }
    const { id, lists, task } = message;
    const configuration = configurations.take(lists);
    const ask = async (query: Query) => {
      const { promise, resolve } = Promise.withResolvers<ApiResponse>();
      awaited.set(++serial, resolve);
      post({ kind: 'query', id, serial, query });
      return responseValue(await promise);
    };
    post({ kind: 'result', id, response: await responseOf(() => run(configuration, task, ask)) });
  });
}
