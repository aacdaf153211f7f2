// @module-tag soak

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { halfDroppedDatabase } from '../../ocf/postgres/half-dropped.ts';
import { PARAMETERS } from '../../ocf/postgres/parameters.ts';
import { backgroundContext } from '../../shared/processes/background-context.ts';
import { isMissing, isRoot, sh } from '../built-agents.ts';
import { PROGRAMS } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: 60_000, interval: 100 };

test.skipIf(isMissing(needs, 'a PostgreSQL recovery'))(
  'a recovery that has stopped inside a DROP DATABASE is told from one that precedes it',
  { timeout: 180_000 },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-drop-'));
    const asServer = (line: string) =>
      sh(`cd ${directory} && setpriv --reuid=postgres --regid=postgres --clear-groups ${line}`).trim();
    const start = (name: string, port: number) =>
      asServer(`${PROGRAMS}/pg_ctl start -D ${name} -l ${name}.log -o "-p ${port} -k ${directory} -h '' -F"`);
    const stop = (name: string, mode = 'immediate') =>
      asServer(`${PROGRAMS}/pg_ctl stop -D ${name} -m ${mode} 2>&1 || true`);
    const sql = (statement: string, port = 1, rest = '') =>
      asServer(`psql -h ${directory} -p ${port} -XAtqc "${statement}" ${rest}`);
    const commit = () => sql('select pg_current_xact_id()') && sql('select now()');
    const contextOf = (name: string) =>
      backgroundContext(PARAMETERS, 'setup', {
        PATH: process.env.PATH,
        OCF_RESOURCE_INSTANCE: 'pg',
        OCF_RESKEY_pgdata: join(directory, name),
        OCF_RESKEY_bindir: process.env.HOLDFAST_POSTGRES,
      });
    onTestFinished(() => {
      for (const name of ['present', 'recovered']) stop(name);
      rmSync(directory, { recursive: true });
    });

    sh(`chown postgres ${directory}`);
    asServer(`${PROGRAMS}/initdb -D present -A trust --no-sync`);
    asServer('cp -a present base');
    sh(`echo 'wal_keep_size = 1GB' >> ${directory}/present/postgresql.conf`);
    start('present', 1);
    for (const name of ['crm', 'stale']) sql(`create database ${name}`);
    // An interrupted DROP DATABASE leaves this mark.
    sql("update pg_database set datconnlimit = -2 where datname = 'stale'");
    sql('create database sums');
    const [earlier, beforeMark] = [commit(), commit()];
    // The statement waits for a checkpoint between its mark and the deletion of the files.
    const checkpointer = sql("select pid from pg_stat_activity where backend_type = 'checkpointer'");
    sh(`kill -STOP ${checkpointer}`);
    sql('drop database crm', 1, '> drop.log 2>&1 &');
    const limit = () => sql("select datconnlimit from pg_database where datname = 'crm'");
    await expect.poll(limit, POLL_OPTIONS).toBe('-2');
    commit();
    sh(`kill -CONT ${checkpointer}`);
    await expect.poll(limit, POLL_OPTIONS).toBe('');
    const beforeDeletion = commit();
    sql('drop database sums');

    for (const [time, expected] of [
      [earlier, undefined],
      [beforeMark, 'crm'],
      [beforeDeletion, 'sums'],
    ]) {
      sh(`cd ${directory} && rm -rf recovered && cp -a base recovered && cp -a present/pg_wal recovered &&
        touch recovered/recovery.signal && printf '%s\\n' "recovery_target_time = '${time}'" \\
        "restore_command = 'false'" "recovery_target_action = promote" >> recovered/postgresql.conf`);
      start('recovered', 2);
      await expect.poll(() => sql('select pg_is_in_recovery()', 2), POLL_OPTIONS).toBe('f');
      expect(await halfDroppedDatabase(contextOf('present'), contextOf('recovered')), time).toBe(expected);
      stop('recovered');
    }
  },
);
