import type { AgentResult, AgentRun, AgentRunner } from '@holdfast/ports';
import { expect, test } from 'vitest';
import { MonitorMemory } from '../../src/drills/monitor-memory.ts';

test('a hanging drill monitor does not block the stop of the service', async () => {
  let tell: (result: AgentResult) => void = () => undefined;
  const runs: AgentRun[] = [];
  const runner: AgentRunner = {
    start: async (onResult) => {
      tell = onResult;
    },
    run: (run) => void runs.push(run),
    cancel: (runId) => tell({ runId, opStatus: 1, rcCode: 1 } as AgentResult),
    stop: async () => undefined,
  };
  const told: AgentResult[] = [];
  const memory = new MonitorMemory(runner);
  await memory.start((result) => told.push(result));
  expect(await memory.isWell('db')).toBe(false);
  memory.run({ runId: 1, resource: 'db:0', operation: 'monitor', intervalMs: 5000 } as AgentRun);
  const isWell = memory.isWell('db');
  expect(runs.map(({ resource }) => resource)).toEqual(['db:0', 'db:0']);
  memory.run({ runId: 2, resource: 'db:0', operation: 'stop', intervalMs: 0 } as AgentRun);
  expect(await isWell).toBe(false);
  expect(told).toEqual([]);
  expect(await memory.isWell('db')).toBe(false);
});

test('the result of a manual run goes only to its caller, and a stop cancels the run', async () => {
  let tell: (result: AgentResult) => void = () => undefined;
  const runs: AgentRun[] = [];
  const runner: AgentRunner = {
    start: async (onResult) => {
      tell = onResult;
    },
    run: (run) => void runs.push(run),
    cancel: (runId) => tell({ runId, opStatus: 1, rcCode: 1 } as AgentResult),
    stop: async () => undefined,
  };
  const told: AgentResult[] = [];
  const memory = new MonitorMemory(runner);
  await memory.start((result) => told.push(result));
  const byHand = { resource: 'db', operation: 'start', intervalMs: 0 } as AgentRun;
  const done = memory.runAside(byHand);
  const [first] = runs;
  tell({ runId: first?.runId, opStatus: 0, rcCode: 0, output: 'hello' } as AgentResult);
  expect(await done).toMatchObject({ rcCode: 0, output: 'hello' });
  const ended = memory.runAside(byHand);
  memory.run({ runId: 2, resource: 'db', operation: 'stop', intervalMs: 0 } as AgentRun);
  expect(await ended).toMatchObject({ opStatus: 1 });
  expect(told).toEqual([]);
});
