import type { CopyReport, RestoredData } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { restoreSteps } from '../../src/database/restore-database.ts';

const PRIMARY: CopyReport = {
  node: 'm1',
  role: 'primary',
  atMs: 0,
  localData: [
    { kind: 'unlogged-tables', name: 'shop.public.carts' },
    { kind: 'replication-slots', name: 'feed' },
    { kind: 'settings', name: 'timezone' },
  ],
};

function stepsOf(target: { time?: string; directory?: string }, data: Partial<RestoredData> = {}): string {
  const state = { hosts: ['m1', 'm2'], nodes: ['m1', 'm2'], primary: 'm1', reportOf: () => PRIMARY };
  const { time = '', directory } = target;
  return restoreSteps(state, { node: 'm1', data: data as RestoredData, time, directory }).join('\n');
}

test.each([{ time: '2027-01-01 12:00+00' }, { directory: '/srv/old' }])(
  'a restore of %j names what only the primary has',
  (target) => {
    expect(stepsOf(target)).toMatch(/\(shop\.public\.carts, feed\)\n.*ALTER SYSTEM \(timezone\)/);
    expect(stepsOf(target)).not.toMatch(/passwords|one disk/);
  },
);

test('a restore says that it copies no unlogged rows from a directory', () => {
  expect(stepsOf({ directory: '/srv/old' })).toContain('unlogged tables that /srv/old may have');
});

test('a restore says if it brings old passwords back', () => {
  expect(stepsOf({}, { hasOldLogins: true })).toContain('bring back the passwords');
});
