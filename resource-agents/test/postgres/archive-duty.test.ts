import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import { expect, onTestFinished, test } from 'vitest';
import { noteArchiveEnd, readGap, writeGap } from '../../ocf/postgres/archive-duty.ts';
import type { Context } from '../../ocf/postgres/parameters.ts';
import type { ServerStatus } from '../../ocf/postgres/server-status.ts';

test.each([
  ['no primary', undefined, 1000],
  ['a primary that reports nothing about its archive', { series: 'a' }, 1000],
  ['a primary with a newer gap', { series: 'a', archivedTo: 0n, archiveGapAtMs: 2000 }, 2000],
  ['a primary without a gap', { series: 'a', archivedTo: 0n }, undefined],
])('the gap that a standby remembers beside %s', (_, primary, expected) => {
  const pgdata = mkdtempSync(join(tmpdir(), 'holdfast-gap-'));
  onTestFinished(() => rmSync(pgdata, { recursive: true }));
  mkdirSync(join(pgdata, 'pg_wal/archive_status'), { recursive: true });
  writeGap(pgdata, 1000);
  noteArchiveEnd(
    { parameters: { pgdata } } as Context,
    { archiveMode: 'on', segment: '16777216' } as ServerStatus,
    primary as replication.CopyReport | undefined,
  );
  expect(readGap(pgdata)).toBe(expected);
});
