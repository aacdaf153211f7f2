// @module-tag system

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentContext, parameter } from '@holdfast/agent-sdk';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { changeSettings } from '../../ocf/postgres/auto-conf.ts';
import { PARAMETERS } from '../../ocf/postgres/parameters.ts';
import { replicationError } from '../../ocf/postgres/remote-primary.ts';
import { asyncCommitHorizon } from '../../ocf/postgres/server-status.ts';
import {
  formatLsn,
  formatPosition,
  isOnOtherTimeline,
  newestTimelineStart,
  parseLsn,
  walPosition,
} from '../../ocf/postgres/wal-position.ts';
import { postmasterPid, serverProcesses } from '../../shared/processes/server-processes.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';

test('derives the timelines and their start positions from the files in pg_wal', () => {
  const pgdata = mkdtempSync(join(tmpdir(), 'postgres-'));
  const log = { system: '7', segment: String(16 * 1024 * 1024) };
  try {
    mkdirSync(join(pgdata, 'pg_wal'));
    const write = (name: string, text = '') => writeFileSync(join(pgdata, 'pg_wal', name), text);
    // The last segment is a leftover from a rewind.
    for (const name of [
      '000000010000000000000003',
      '000000020000000000000003',
      '000000030000000000000005',
      '000000040000000000000005',
    ])
      write(name);
    write('00000002.history', '1\t0/3000148\tno recovery target specified\n');
    write('00000003.history', '1\t0/3000148\tno recovery target specified\n\n2\t0/5000060\tthe same\n');
    const position = walPosition(pgdata, log, parseLsn('0/5000148'));
    expect(position).toEqual({
      7: {
        at: 0x5000148n,
        branches: [
          { name: '1', from: 0n },
          { name: '2', from: 0x3000148n },
          { name: '3', from: 0x5000060n },
        ],
      },
    });
    expect(formatPosition(position)).toBe('3:0/5000148');
    expect(formatPosition(newestTimelineStart(pgdata, '7'))).toBe('3:0/5000060');
    const standby = walPosition(pgdata, log, parseLsn('0/4000000')) ?? {};
    expect(isOnOtherTimeline(standby, position ?? {})).toBe(false);
    // Here the standby is on a newer timeline than the primary, as after a manual promotion.
    expect(isOnOtherTimeline(position ?? {}, standby)).toBe(true);
    // A position at a segment boundary belongs to the segment that ends there.
    expect(formatPosition(walPosition(pgdata, log, parseLsn('0/4000000')))).toBe('2:0/4000000');
    expect(formatLsn(parseLsn('1A/B374D848'))).toBe('1A/B374D848');
  } finally {
    rmSync(pgdata, { recursive: true });
  }
});

const agents = new BuiltAgents();
const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };

describe.skipIf(isMissing(needs, 'a database with standbys'))('a primary', () => {
  const pgdata = join(agents.directory, 'pgdata');
  const parameters = { pgdata };
  const asPostgres = (command: string) =>
    sh(`cd / && setpriv --reuid=postgres --regid=postgres --clear-groups ${command}`);
  const programs = '$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)';

  beforeAll(async () => {
    await agents.start();
    sh(`install -d -o postgres ${pgdata}`);
    asPostgres(`${programs}/initdb -D ${pgdata} -A trust > /dev/null`);
    // The tiny statement_timeout simulates a limit that a DBA has set for all sessions.
    const settings = `port = 54331\nlisten_addresses = ''\nunix_socket_directories = '${pgdata}'\nstatement_timeout = 1ms\n`;
    sh(`printf "%s" "${settings}" >> ${pgdata}/postgresql.conf`);
  }, 60_000);

  afterAll(async () => {
    await agents.run('postgres', 'stop', parameters);
    await agents.stop();
  }, 60_000);

  const context = () =>
    new AgentContext<typeof PARAMETERS>({
      parameters: parameter.readParameters(PARAMETERS, (name) => (name === 'pgdata' ? pgdata : undefined)),
      operation: 'monitor',
      environment: {},
      log: () => undefined,
    });

  test('keeps the settings that were made with ALTER SYSTEM', () => {
    const file = join(pgdata, 'postgresql.auto.conf');
    writeFileSync(file, "work_mem = '7MB'\nPrimary_Conninfo = 'host=old'\n");
    changeSettings(context(), { primary_conninfo: "host='it''s'" });
    changeSettings(context(), { synchronous_standby_names: '' });
    const lines = readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => !line.startsWith('#'));
    const own = ["primary_conninfo = 'host=''it''''s'''", "synchronous_standby_names = ''"];
    expect(lines).toEqual(["work_mem = '7MB'", ...own, '']);
    writeFileSync(file, '');
  });

  const start = () => {
    // PostgreSQL regards a killed postmaster as alive until it has been reaped, so remove its lock files.
    for (const file of ['postmaster.pid', '.s.PGSQL.54331.lock']) rmSync(join(pgdata, file), { force: true });
    asPostgres(`${programs}/pg_ctl start -w -D ${pgdata} -l ${pgdata}/startup.log > /dev/null`);
  };

  test('is healthy even if the cluster is unavailable and statement_timeout is very short', async () => {
    start();
    const recurring = { intervalMs: 2000 };
    expect(await agents.run('postgres', 'monitor', parameters, recurring)).toMatchObject({
      rcCode: 8,
      opStatus: 0,
    });
    // Poll, because the position is available only once the checkpointer is idle.
    await expect.poll(async () => (await asyncCommitHorizon(context())) ?? 0n).toBeGreaterThan(0n);
    const connection = `host='${pgdata}' port=54331 user=postgres`;
    expect(await replicationError(context(), connection)).toBeUndefined();
    // The result is the error itself, not the hint that PostgreSQL prints below it.
    expect(await replicationError(context(), `host='${pgdata}/nobody'`)).toMatch(
      /nobody.*failed: No such file/,
    );
    sh(`sed -i /replication/d ${pgdata}/pg_hba.conf`);
    asPostgres(`${programs}/pg_ctl reload -D ${pgdata} > /dev/null`);
    await expect
      .poll(() => replicationError(context(), connection))
      .toContain('no pg_hba.conf entry for replication');
    await agents.expectCode('postgres', 'validate-all', parameters, 0);
    await agents.expectCode('postgres', 'stop', parameters, 0);
    await agents.expectCode('postgres', 'monitor', parameters, 7);
  }, 60_000);

  test('that was killed leaves no processes that would block the next start', async () => {
    start();
    sh(`kill -STOP $(pgrep -P $(head -n 1 ${pgdata}/postmaster.pid) | head -n 1)`);
    sh(`kill -KILL $(head -n 1 ${pgdata}/postmaster.pid)`);
    await agents.expectCode('postgres', 'monitor', parameters, 1);
    await agents.expectCode('postgres', 'stop', parameters, 0);
    await agents.expectCode('postgres', 'monitor', parameters, 7);
    expect(serverProcesses(pgdata)).toEqual([]);
  }, 60_000);

  test('is demoted although standby.signal was created after its start', async () => {
    start();
    const primary = postmasterPid(pgdata);
    asPostgres(`touch ${pgdata}/standby.signal`);
    await agents.expectCode('postgres', 'demote', parameters, 0);
    expect(serverProcesses(pgdata)).not.toContain(primary);
  });
});
