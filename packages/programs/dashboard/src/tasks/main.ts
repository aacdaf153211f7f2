// Entry point of a thread that runs one task for the dashboard server.
import { parentPort, workerData } from 'node:worker_threads';
import { runTask, type TaskRequest } from './tasks.ts';

parentPort?.postMessage(await runTask(workerData as TaskRequest));
