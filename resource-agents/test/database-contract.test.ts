import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type Destruction, destructionProblem } from '../shared/database/known-damage.ts';
import { recentFacts } from '../shared/database/rehearsal.ts';
import { setAsideProblem } from '../shared/database/set-aside.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'database-contract-'));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

test('an examination that hangs or throws is an obstacle, and fails nothing', async () => {
  vi.useFakeTimers();
  const path = join(directory, 'facts');
  const hanging = recentFacts({ path, key: 'one' }, () => new Promise<never>(() => undefined));
  await vi.advanceTimersByTimeAsync(8000);
  expect((await hanging).obstacles?.[0]?.reason).toContain('takes more than 8 s');
  const failed = await recentFacts({ path, key: 'two' }, () => Promise.reject(new Error('EIO')));
  expect(failed.obstacles).toEqual([{ prevents: 'rebuild', reason: expect.stringContaining('EIO') }]);
});

test('only the old data directories of the last day prevent a rebuild', () => {
  for (const name of ['data', 'data.aside-1', 'data.aside-2', 'data.aside-3'])
    mkdirSync(join(directory, name));
  expect(setAsideProblem(join(directory, 'data'))).toContain('3 old data directories');
  vi.setSystemTime(Date.now() + 25 * 3_600_000);
  expect(setAsideProblem(join(directory, 'data'))).toBeUndefined();
});

describe('the rebuild of n2', () => {
  type Report = Partial<replication.CopyReport>;
  /** @param later what n3 reports once n2 has announced its rebuild */
  const problem = (n1: Report, n3: Report, more: Partial<Destruction> = {}, later = n3) => {
    let third = n3;
    const board = {
      readRecord: async () => ({ primary: 'n1' }),
      reports: async () => [
        { node: 'n1', role: 'primary', ...n1 },
        { node: 'n3', role: 'replica', ...third },
      ],
      report: async () => {
        third = later;
      },
    } as unknown as ReplicationBoard;
    return destructionProblem(board, { node: 'n2', damage: 'corrupt', step: 'rebuild', ...more });
  };

  test('needs a primary that is known to be complete', async () => {
    const intact = { upstream: 'n1' };
    expect(await problem({}, intact)).toBeUndefined();
    expect(await problem({ role: 'stopped' }, intact)).toBe('there is no primary');
    expect(await problem({ incomplete: true }, intact, { damage: 'requested' })).toContain('incomplete');
    const verifySource = () => Promise.reject(new Error('no answer'));
    expect(await problem({}, intact, { verifySource })).toContain('no answer');
  });

  test('waits while the only other replica has no data, unless an operator requests it', async () => {
    for (const role of ['building', 'empty'] as const) {
      expect(await problem({}, { role })).toContain('n3 must be complete first');
      expect(await problem({}, { role }, { damage: 'requested' })).toBeUndefined();
    }
  });

  test('waits if the other announces its rebuild at the same time', { tags: 'system' }, async () => {
    expect(await problem({}, { role: 'stopped' }, {}, { role: 'building' })).toContain('n3');
  });
});
