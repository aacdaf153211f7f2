import type { AgentResult, AgentRun, AgentRunner, ReadOnlyRun } from '@holdfast/ports';
import { expect, expectTypeOf, test } from 'vitest';
import { OutOfBandRunner } from '../src/out-of-band-runner.ts';

test('a hanging drill monitor does not block the stop of the service', async () => {
  let emitResult: (result: AgentResult) => void = () => undefined;
  const runs: AgentRun[] = [];
  const runner: AgentRunner = {
    start: async (onResult) => {
      emitResult = onResult;
    },
    run: (run) => void runs.push(run),
    cancel: (runId) => emitResult({ runId, opStatus: 1, rcCode: 1 } as AgentResult),
    stop: async () => undefined,
  };
  const forwarded: AgentResult[] = [];
  const outOfBand = new OutOfBandRunner(runner);
  await outOfBand.start((result) => forwarded.push(result));
  expect(await outOfBand.isHealthy('db')).toBe(false);
  outOfBand.run({ runId: 1, resource: 'db:0', operation: 'monitor', intervalMs: 5000 } as AgentRun);
  const isWell = outOfBand.isHealthy('db');
  expect(runs.map(({ resource }) => resource)).toEqual(['db:0', 'db:0']);
  outOfBand.run({ runId: 2, resource: 'db:0', operation: 'stop', intervalMs: 0 } as AgentRun);
  expect(await isWell).toBe(false);
  expect(forwarded).toEqual([]);
  expect(await outOfBand.isHealthy('db')).toBe(false);
});

test('the result of a manual run goes only to its caller, and a stop cancels the run', async () => {
  let emitResult: (result: AgentResult) => void = () => undefined;
  const runs: AgentRun[] = [];
  const runner: AgentRunner = {
    start: async (onResult) => {
      emitResult = onResult;
    },
    run: (run) => void runs.push(run),
    cancel: (runId) => emitResult({ runId, opStatus: 1, rcCode: 1 } as AgentResult),
    stop: async () => undefined,
  };
  const forwarded: AgentResult[] = [];
  const outOfBand = new OutOfBandRunner(runner);
  await outOfBand.start((result) => forwarded.push(result));
  const manualRun = { resource: 'db', operation: 'monitor', intervalMs: 0 } as ReadOnlyRun;
  const done = outOfBand.runOutOfBand(manualRun);
  const [first] = runs;
  emitResult({ runId: first?.runId, opStatus: 0, rcCode: 0, output: 'hello' } as AgentResult);
  expect(await done).toMatchObject({ rcCode: 0, output: 'hello' });
  const ended = outOfBand.runOutOfBand(manualRun);
  outOfBand.run({ runId: 2, resource: 'db', operation: 'stop', intervalMs: 0 } as AgentRun);
  expect(await ended).toMatchObject({ opStatus: 1 });
  expect(forwarded).toEqual([]);
});

test('the types let no action that may change a resource run out of band', () => {
  type Run = Parameters<OutOfBandRunner['runOutOfBand']>[0];
  expectTypeOf<Run['operation']>().toEqualTypeOf<'monitor' | 'validate-all' | 'inspect' | 'setup'>();
  expectTypeOf<'prepare'>().not.toExtend<Extract<Run, { operation: 'setup' }>['attributes']['step']>();
});
