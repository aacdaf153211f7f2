import { AgentContext, parameter } from '@holdfast/agent-sdk';
import { replicaWarnings } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { lastBackup, toleratedAgeMs } from '../../ocf/postgres/last-backup.ts';
import { PARAMETERS } from '../../ocf/postgres/parameters.ts';

const DAY_MS = 86_400_000;

test.each([
  ['every night', [0, 1, 2, 3, 4, 5, 6], 2],
  ['every working day', [0, 1, 2, 3, 4, 7, 8], 6],
  ['every week', [0, 7, 14], 14],
  ['only once', [0], 8],
  ['three times on the first day', [0, 0.25, 0.5], 7.5],
])('a backup that was taken %s is overdue in due time', (_, days, toleratedDays) => {
  const timesMs = days.map((day) => day * DAY_MS);
  const lastBackupAtMs = timesMs.at(-1) ?? 0;
  const backupDueAtMs = lastBackupAtMs + toleratedAgeMs(timesMs);
  const warningsAfter = (ageMs: number) =>
    replicaWarnings(
      { node: 'n1', role: 'primary', atMs: lastBackupAtMs + ageMs, lastBackupAtMs, backupDueAtMs },
      [],
    );
  expect(warningsAfter(toleratedDays * DAY_MS - 1)).toEqual([]);
  expect(warningsAfter(toleratedDays * DAY_MS)).toEqual([expect.stringContaining('days old')]);
});

test.each([
  [{ lastBackupAtMs: Date.now() - DAY_MS, backupDueAtMs: Date.now() + 60_000 }, /the last backup is .* old/],
  [undefined, /cannot list the backups/],
])('a repository that does not answer does not hide that a backup is overdue (%#)', async (known, text) => {
  const values: Record<string, string> = { pgdata: '/nonexistent', user: 'nobody' };
  const parameters = parameter.readParameters(PARAMETERS, (name) => values[name]);
  const context = new AgentContext({
    parameters,
    operation: 'monitor',
    environment: {},
    log: () => undefined,
  });
  const status = { archiveCommand: '/nonexistent/pgbackrest --stanza=pg archive-push %p', system: '1' };
  const facts = await lastBackup(context, status, await lastBackup(context, status, known));
  const warningsIn = (ms: number) =>
    replicaWarnings({ node: 'n1', role: 'primary', atMs: Date.now() + ms, ...facts }, []);
  expect(warningsIn(0)).toEqual([]);
  expect(warningsIn(3_600_000)).toEqual([expect.stringMatching(text)]);
});
