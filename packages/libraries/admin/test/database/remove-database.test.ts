import { expect, test } from 'vitest';
import type { DatabaseProcedure } from '../../src/database/database-procedure.ts';
import { planRemoval } from '../../src/database/remove-database.ts';

test('a removal is refused while a restore has not promoted its data', async () => {
  const state = { record: { primary: 'm1', shutdown: 'of-the-staged-data', unfinished: 'restore=1' } };
  const procedure = {
    awaitTurn: async () => undefined,
    require: async () => state,
    refusal: (problem: string) => new Error(problem),
  } as unknown as DatabaseProcedure;
  await expect(planRemoval(procedure)).rejects.toThrow('a restore or an upgrade is not finished');
});
