// @module-tag soak

import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replicaReportFromText } from '@holdfast/replication';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { scaled } from '../../../test/harness/timing.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: scaled(30_000), interval: 300 };

/** The `archive_command` is that of PostgreSQL's manual, which fails if the archive already has the file. */
describe.skipIf(isMissing(needs, 'PostgreSQL with a WAL archive'))('the WAL archive of a new primary', () => {
  let agents: BuiltAgents;
  let [n1, n2] = [] as unknown as [PostgresNode, PostgresNode];
  let archive = '';
  const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
  const after = <T>(node: PostgresNode, read: () => T) =>
    expect.poll(() => node.monitor().then(read), POLL_OPTIONS);
  const run = async (node: PostgresNode, ...actions: string[]) => {
    for (const action of actions) expect(await node.run(action, 0, 120_000), action).toBe('0');
  };
  const setMembers = (names: string) => writeFileSync(join(agents.directory, 'cluster/members'), names);
  const breakArchive = () => writeFileSync(`${archive}.down`, '');
  const repairArchive = () => rmSync(`${archive}.down`);
  const writeSegment = (node: PostgresNode) =>
    node.query('insert into t values (1)') + node.query('select pg_walfile_name(pg_switch_wal())');
  const failOver = async () => {
    const end = n1.query('select pg_current_wal_lsn()');
    await expect.poll(() => n2.query(`select pg_last_wal_replay_lsn() >= '${end}'`), POLL_OPTIONS).toBe('t');
    n1.kill();
    await run(n1, 'stop');
    setMembers(`${n2.name}\n`);
    await run(n2, 'promote');
    await after(n2, () => n2.query('show synchronous_standby_names')).toBe('');
  };
  const expectArchived = async (names: readonly string[]) => {
    const last = writeSegment(n2);
    await after(n2, () => readdirSync(archive)).toEqual(expect.arrayContaining([...names, last]));
  };

  beforeEach(async () => {
    agents = new BuiltAgents();
    const { directory } = agents;
    archive = join(directory, 'archive');
    [n1, n2] = [new PostgresNode(directory, 'n1', 5491), new PostgresNode(directory, 'n2', 5492)];
    await agents.start();
    prepareNodes(directory, [n1, n2]);
    sh(`install -d -o postgres ${archive}`);
    appendFileSync(
      join(n1.pgdata, 'postgresql.conf'),
      `shared_buffers = 16MB\nwal_retrieve_retry_interval = 200ms\narchive_mode = on
      archive_command = 'test ! -e ${archive}.down && test ! -f ${archive}/%f && cp %p ${archive}/%f'\n`,
    );
    for (const each of [n1, n2]) each.parameters = { synchronous: 'on' };
    setMembers('n1\n');
    await run(n1, 'start', 'promote');
    n1.query('create table t (v integer)');
    setMembers('n1 n2\n');
    await run(n2, 'start');
    await after(n1, () => n1.record()).toContain('wait=1 among=n2');
    await after(n2, () => reportOf(n2)).toMatchObject({ role: 'replica', upstream: 'n1' });
  });

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(sh(`tail -n 25 ${n2.pgdata}/startup.log || true`));
    await Promise.all([n1, n2].map((each) => each.run('stop')));
    await agents.stop();
  });

  test('gets the files that a failed primary had not archived, although checkpoints have passed them', async () => {
    breakArchive();
    const names: string[] = [];
    for (let round = 0; round < 4; round++) {
      names.push(writeSegment(n1));
      n1.query('checkpoint');
      // The report of a position is rate-limited, and the slots follow the reports.
      rmSync(join(agents.directory, 'cluster/replication-of-pg/n1'));
      for (const each of [n1, n2]) await each.monitor();
      n2.query('checkpoint');
    }
    await failOver();
    n2.query('checkpoint');
    repairArchive();
    await expectArchived(names);
  });

  test('gets the files that a demoted primary could not archive', async () => {
    breakArchive();
    const names = [writeSegment(n1), writeSegment(n1)];
    await run(n1, 'demote');
    await run(n2, 'promote');
    await after(n1, () => reportOf(n1)).toMatchObject({ role: 'replica', upstream: 'n2' });
    repairArchive();
    await expectArchived(names);
  });

  test('gets the files that it had not archived itself, after a rewind and a second failover', async () => {
    breakArchive();
    const names = [writeSegment(n1), writeSegment(n1)];
    n1.query('checkpoint');
    await n1.monitor();
    await n2.monitor();
    await failOver();
    setMembers('n1 n2\n');
    await run(n1, 'start');
    await after(n1, () => reportOf(n1)).toMatchObject({ role: 'replica', upstream: 'n2' });
    await after(n2, () => n2.record()).toContain('wait=1 among=n1');
    names.push(writeSegment(n2));
    n2.query('checkpoint');
    await after(n1, () => n1.query('checkpoint') + n1.query('select count(*) from t')).toBe('3');
    [n1, n2] = [n2, n1];
    await failOver();
    repairArchive();
    await expectArchived(names);
  });

  test('gets the files from before its own creation', async () => {
    await run(n2, 'stop');
    setMembers('n1\n');
    await after(n1, () => n1.query('show synchronous_standby_names')).toBe('');
    rmSync(n2.pgdata, { recursive: true });
    breakArchive();
    const names = [writeSegment(n1), writeSegment(n1)];
    setMembers('n1 n2\n');
    await run(n2, 'start');
    await after(n2, () => reportOf(n2)).toMatchObject({ role: 'replica', upstream: 'n1' });
    await after(n1, () => n1.record()).toContain('wait=1 among=n2');
    names.push(writeSegment(n1));
    n1.query('checkpoint');
    await after(n2, () => n2.query('checkpoint') + n2.query('select count(*) from t')).toBe('3');
    await failOver();
    repairArchive();
    await expectArchived(names);
    for (const name of names)
      expect(readFileSync(join(archive, name)).equals(readFileSync(join(n1.pgdata, 'pg_wal', name)))).toBe(
        true,
      );
  });

  test('has a gap if the promoted replica lacks a file, and warns until that is dealt with', async () => {
    breakArchive();
    const [lost] = [writeSegment(n1), writeSegment(n1)];
    await after(n2, () => n2.query('select count(*) from t')).toBe('2');
    rmSync(join(n2.pgdata, 'pg_wal', lost));
    await failOver();
    repairArchive();
    await expectArchived([]);
    const file = join(n2.pgdata, 'pg_wal/holdfast-archive-gap');
    await after(n2, () => reportOf(n2)?.warnings).toEqual([
      `the WAL archive may have a gap since a promotion: take a base backup, and delete ${file}`,
    ]);
    rmSync(file);
    await after(n2, () => reportOf(n2)?.warnings ?? []).toEqual([]);
  });

  test('still has its gap after the loss of the node that has found it', async () => {
    breakArchive();
    const [lost] = [writeSegment(n1), writeSegment(n1)];
    await after(n2, () => n2.query('select count(*) from t')).toBe('2');
    rmSync(join(n2.pgdata, 'pg_wal', lost));
    await failOver();
    repairArchive();
    await expectArchived([]);
    rmSync(n1.pgdata, { recursive: true });
    setMembers('n1 n2\n');
    await run(n1, 'start');
    await after(n1, () => reportOf(n1)).toMatchObject({ role: 'replica', upstream: 'n2' });
    await after(n2, () => n2.record()).toContain('wait=1 among=n1');
    await n1.monitor();
    expect(reportOf(n1)?.warnings).toBeUndefined();
    [n1, n2] = [n2, n1];
    await failOver();
    await after(n2, () => reportOf(n2)?.warnings).toEqual([expect.stringContaining('may have a gap')]);
  });

  test('passes over a file that is already there, without a warning', async () => {
    const present = writeSegment(n1);
    await expect.poll(() => readdirSync(archive), POLL_OPTIONS).toContain(present);
    breakArchive();
    const absent = writeSegment(n1);
    await expect
      .poll(() => n1.query('select last_failed_wal from pg_stat_archiver'), POLL_OPTIONS)
      .toBe(absent);
    n1.kill();
    await run(n1, 'stop');
    repairArchive();
    setMembers('n2\n');
    await run(n2, 'promote');
    const warnings: string[] = [];
    await after(n2, () => {
      warnings.push(...(reportOf(n2)?.warnings ?? []));
      return readdirSync(archive);
    }).toContain(absent);
    await expectArchived([]);
    expect(warnings).toEqual([]);
  });
});
