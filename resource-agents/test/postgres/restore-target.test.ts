import { expect, test } from 'vitest';
import type { Backup } from '../../ocf/postgres/pgbackrest.ts';
import { backupBefore, timelineAt } from '../../ocf/postgres/restore-target.ts';

const hour = (count: number) => Date.UTC(2027, 0, 1, count);
const replaced = (timeline: number, at: number) =>
  `# holdfast: replaced timeline ${timeline} at ${new Date(hour(at)).toISOString()}\n`;

/** A restore replaces 2 at 10:00, and a failover leads to 4. Another restore returns to a part of 2 at 12:00. */
const HISTORIES: Readonly<Record<number, string>> = {
  2: '1\t0/1000\tno recovery target specified\n',
  4: `1\t0/1000\t\n2\t0/2000\t\n${replaced(2, 10)}\n3\t0/3000\t\n`,
  5: `1\t0/1000\t\n2\t0/2800\t\n${replaced(4, 12)}`,
};

test.each([
  [9, 2],
  [11, 4],
  [13, 5],
])('a restore to %i:00 follows timeline %i, whose data the clients then saw', async (at, timeline) => {
  expect(await timelineAt(hour(at), 5, async (each) => HISTORIES[each] ?? '')).toBe(timeline);
});

test('a restore begins at the newest backup that lies before its time and on its history', () => {
  const backup = (label: string, at: number, timeline: number, lsn: string): Backup => ({
    label,
    database: { id: 1 },
    timestamp: { stop: hour(at) / 1000 },
    archive: { stop: `0000000${timeline}0000000000000001` },
    lsn: { stop: lsn },
    info: { size: 0 },
  });
  const backups = [
    backup('before the fork', 8, 2, '0/1800'),
    backup('after the fork', 9, 2, '0/2900'),
    backup('of another branch', 11, 4, '0/3100'),
    backup('newest', 14, 5, '0/2F00'),
  ];
  const branches = [
    { name: '1', from: 0n },
    { name: '2', from: 0x1000n },
    { name: '5', from: 0x2800n },
  ];
  const chosen = [8, 13, 15].map((at) => backupBefore(backups, hour(at), branches)?.label);
  expect(chosen).toEqual([undefined, 'before the fork', 'newest']);
});
