import { expect, test } from 'vitest';
import { TaskRunner } from '../../src/server/task-runner.ts';

/** Allocates in large steps. With small ones, V8 may keep collecting just below the limit until the task times out. */
const PROGRAM = `import { parentPort, workerData } from 'node:worker_threads';
for (const kept = []; workerData.input === 'greedy'; ) kept.push(Array(100_000).fill(kept.length));
parentPort.postMessage({ value: 'done' });`;

test('a task that exceeds its memory is refused, and others still run', async () => {
  const runner = new TaskRunner(new URL(`data:text/javascript,${encodeURIComponent(PROGRAM)}`), 16);
  const run = (input: string) => runner.run('resourceDetails', { socketPath: '', token: 'ann' }, input);
  await expect(run('greedy')).rejects.toThrow('limit of 16 MiB');
  expect(await run('modest')).toBe('done');
});
