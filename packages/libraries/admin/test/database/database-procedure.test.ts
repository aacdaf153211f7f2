import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { expect, test } from 'vitest';
import { DatabaseProcedure, type ProcedureOptions } from '../../src/database/database-procedure.ts';
import type { DatabaseState } from '../../src/database/database-state.ts';

test('a procedure leaves a slow daemon most of its time', async () => {
  const readMs = 200;
  const beginnings: number[] = [];
  const options = { id: 'pg', waitMs: 60_000, log: () => undefined } as unknown as ProcedureOptions;
  const procedure = new DatabaseProcedure({} as ControlClient, options);
  procedure.read = async () => {
    beginnings.push(performance.now());
    await sleep(readMs);
    return {} as DatabaseState;
  };
  await procedure.step('the test', { missing: () => (beginnings.length < 3 ? 'a read' : undefined) });
  expect(beginnings[2]! - beginnings[1]!).toBeGreaterThan(3.5 * readMs);
});
