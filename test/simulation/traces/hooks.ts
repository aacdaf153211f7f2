// vitest runs this file before each file of the workload. The recorder is loaded once in each process.
import { afterAll, afterEach, beforeEach } from 'vitest';
import { beginUnit, endFile, endUnit } from './recorder.ts';

beforeEach(({ task }) => beginUnit(task.fullTestName));
afterEach(({ task }) => endUnit(task.file.name, task.result?.state !== 'fail'));
afterAll(() => endFile());
