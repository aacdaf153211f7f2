// @module-tag soak
// @module-tag slow

import { spawn } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { replicaReportFromText, replicationRecordFromText } from '@holdfast/replication';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, PROGRAMS, prepareNodes } from '../postgres-node.ts';

const agents = new BuiltAgents();
const { directory } = agents;
const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: 60_000, interval: 200 };
const SETTINGS =
  'shared_buffers = 16MB\nwal_log_hints = on\nwal_level = logical\nwal_keep_size = 256MB\nwal_retrieve_retry_interval = 200ms\n';

/** These tests build on each other. At first n1 has the database, and n2 has a replica that lacks the last commit. */
describe.skipIf(isMissing(needs, 'adopting PostgreSQL'))('an existing PostgreSQL database', () => {
  // These ports are below the ephemeral range, so other tests' connections cannot occupy them.
  const [n1, n2] = [new PostgresNode(directory, 'n1', 5461), new PostgresNode(directory, 'n2', 5462)];
  const cluster = (name: string) => join(directory, 'cluster', name);
  const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
  const after = <T>(node: PostgresNode, read: () => T) =>
    expect.poll(() => node.monitor().then(read), POLL_OPTIONS);
  const reported = (node: PostgresNode) => after(node, () => reportOf(node));
  const run = async (node: PostgresNode, ...actions: string[]) => {
    for (const action of actions) expect(await node.run(action), action).toBe('0');
  };
  const inspected = (node: PostgresNode) =>
    run(node, 'inspect').then(() => replicaReportFromText('', node.output.trim()));
  const beside = (node: PostgresNode) =>
    readdirSync(join(directory, node.name)).filter((name) => name.startsWith('data.'));
  const becomesSynchronous = async (standby: PostgresNode, primary: PostgresNode) => {
    await reported(standby).toMatchObject({ upstream: primary.name });
    await after(primary, () => primary.record()).toContain(`wait=1 among=${standby.name}`);
  };

  beforeAll(async () => {
    await agents.start();
    prepareNodes(directory, [n1, n2]);
    appendFileSync(join(n1.pgdata, 'postgresql.conf'), SETTINGS);
    sh(`cp -a ${n1.pgdata} ${directory}/old-copy`);
  }, 120_000);

  afterEach(({ task }) => {
    if (task.result?.state === 'fail')
      console.error(
        sh(
          `tail -n 15 ${directory}/n?/data/startup.log ${directory}/n?/run/*.log ${cluster('*-pg/*')} ${cluster('record')} || true`,
        ),
      );
  });

  afterAll(async () => {
    await Promise.all([n1, n2].map((each) => each.run('stop')));
    await agents.stop();
  }, 60_000);

  test('is inspected while it is missing, stopped, running outside the cluster, or crashed', async () => {
    expect(await inspected(n2)).toMatchObject({ role: 'empty' });
    sh(`cp -a ${n1.pgdata}/. ${n2.pgdata} && touch ${n2.pgdata}/standby.signal`);
    n2.startManually();
    await run(n2, 'stop');
    n2.parameters = { options: '-c fsync=off' };
    const old = await inspected(n2);
    expect(old?.hazards).toContain('fsync is off, so a power failure loses commits');
    n1.startManually();
    n1.query('create role app; alter role app set synchronous_commit = local; create table only_on_n1 ()');
    const running = await inspected(n1);
    expect(running).toMatchObject({
      role: 'primary',
      hazards: expect.arrayContaining([expect.stringContaining('role app')]),
    });
    n1.kill();
    await run(n1, 'stop');
    const [behind = 0n, live = 0n, crashed = 0n] = [old, running, await inspected(n1)].map(
      (each) => Object.values(each?.position ?? {})[0]?.at,
    );
    expect([behind > 0n, live > behind, crashed >= live]).toEqual([true, true, true]);
  });

  test('is not promoted while a node is silent, even with synchronous=off, until clone-max is lowered', async () => {
    writeFileSync(cluster('members'), 'n2\n');
    n2.parameters = { synchronous: 'off', CRM_meta_clone_max: '2' };
    await run(n2, 'start');
    await reported(n2).toMatchObject({
      trouble: expect.stringMatching(/n1 may have newer commits.*lower clone-max/),
    });
    expect(n2.attribute('master-pg')).toBe('');
    n2.parameters = { CRM_meta_clone_max: '1' };
    await run(n2, 'promote');
  });

  test('keeps the commits that the promotion overlooked, until the operator moves them aside', async () => {
    writeFileSync(cluster('members'), 'n1 n2\n');
    await run(n1, 'start');
    await reported(n1).toMatchObject({
      hasLostCommits: true,
      trouble: expect.stringContaining('db reinit'),
    });
    expect(beside(n1)).toEqual([]);
    mkdirSync(cluster('reinit-of-pg'), { recursive: true });
    writeFileSync(cluster('reinit-of-pg/n1'), '1');
    await run(n1, 'stop', 'start');
    expect(n1.attribute('repair-of-pg')).toContain('data.aside-');
    await becomesSynchronous(n1, n2);
  });

  test('is not safe to lose while a role, a database or fsync voids the guarantee', async () => {
    n2.query('create role app; alter role app in database postgres set synchronous_commit = local');
    await after(n2, () => n2.record()).toContain('wait=0');
    expect(reportOf(n2)?.trouble).toContain('synchronous_commit is local for role app in database postgres');
    expect(n2.query('show synchronous_standby_names')).toBe('ANY 1 ("pg@n1")');
    n2.query('drop role app');
    await after(n2, () => n2.record()).toContain('wait=1');
    for (const statement of ['alter system set fsync = off', 'select pg_reload_conf()']) n1.query(statement);
    await reported(n1).toMatchObject({
      incomplete: true,
      trouble: expect.stringContaining('fsync is off'),
    });
    for (const statement of ['alter system reset fsync', 'select pg_reload_conf()']) n1.query(statement);
  });

  test('is not safe to lose while standbys acknowledge commits that they have not flushed', async () => {
    n2.query('create role app; alter role app set synchronous_commit = remote_write');
    await n2.monitor();
    expect(n2.record()).toContain('wait=0');
    expect(reportOf(n2)?.trouble).toContain('synchronous_commit is remote_write for role app');
    n2.query('drop role app');
    await after(n2, () => n2.record()).toContain('wait=1');
  });

  test('does not let a foreign standby acknowledge commits in place of a replica', async () => {
    const shown = () => n2.query('show synchronous_standby_names');
    n2.query(`alter system set synchronous_standby_names = 'ANY 1 (\\"pg@n1\\", barman)'`);
    n2.query('select pg_reload_conf()');
    await expect.poll(shown, POLL_OPTIONS).toContain('barman');
    await n2.monitor();
    expect(shown()).toBe('ANY 1 ("pg@n1")');
    await after(n2, () => n2.record()).toContain('wait=1');
  });

  test('warns of an unused slot, and is demoted at once despite a consumer that no longer answers', async () => {
    n2.query(
      "select pg_create_physical_replication_slot('forgotten', true); create table t (v text); checkpoint",
    );
    await reported(n2).toMatchObject({
      trouble: expect.stringContaining('unused replication slot forgotten'),
    });
    n2.query("select pg_drop_replication_slot('forgotten')");
    const connection = `-h 127.0.0.1 -p ${n2.port} -U postgres -d postgres`;
    const command = `exec ${PROGRAMS}/pg_recvlogical ${connection} -S cdc --create-slot --start --no-loop -f /dev/null`;
    const consumer = spawn('sh', ['-c', command], { stdio: 'ignore' });
    try {
      const streams = "select count(*) from pg_stat_replication where state = 'streaming'";
      await expect.poll(() => n2.query(streams), POLL_OPTIONS).toBe('2');
      consumer.kill('SIGSTOP');
      n2.query("insert into t values ('acknowledged')");
      await run(n2, 'demote');
    } finally {
      consumer.kill('SIGKILL');
    }
    expect(reportOf(n2)).toMatchObject({ verified: true });
    // The switchover fails after n2 has started as a standby, so n2 must take over again without any other report.
    writeFileSync(cluster('members'), 'n2\n');
    writeFileSync(join(directory, 'n2/run/postgres-pg.wake'), '');
    await reported(n2).toMatchObject({ verified: true, address: expect.any(String) });
    await run(n2, 'promote');
    writeFileSync(cluster('members'), 'n1 n2\n');
    await becomesSynchronous(n1, n2);
  });

  test('saves the unacknowledged commits of a former primary without counting them as lost', async () => {
    await run(n1, 'stop');
    n2.query("set synchronous_commit = local; insert into t values ('unacknowledged')");
    n2.kill();
    await run(n2, 'stop');
    await run(n1, 'start', 'promote');
    // No repair may begin while another instance disproves the promotion.
    writeFileSync(cluster('members'), 'n1 n2 n3\n');
    writeFileSync(cluster('replication-of-pg/n3'), 'role=stopped atMs=1 hasLostCommits=1');
    await run(n2, 'start');
    await reported(n2).toMatchObject({ trouble: expect.stringContaining('n3 has commits') });
    rmSync(cluster('replication-of-pg/n3'));
    await becomesSynchronous(n2, n1);
    expect(beside(n2)).toEqual([expect.stringMatching(/^data.unacknowledged-/)]);
    expect(sh(`cat ${directory}/n2/data.unacknowledged-*/* | grep -ac unacknowledged`)).toBe('1\n');
    expect(n2.attribute('repair-of-pg')).toContain('rewound');
    expect(replicationRecordFromText(n1.record())?.promotions.at(-1)?.lost).toBe(0n);
  });

  test('refuses the last primary once it has an old copy, under any resource name, and rebuilds nothing from it', async () => {
    const reached = () => Object.values(replicationRecordFromText(n1.record())?.since ?? {})[0]?.at ?? 0n;
    const written = BigInt(
      n1.query("insert into t values ('last'); select pg_current_wal_flush_lsn() - '0/0'"),
    );
    await expect
      .poll(
        () =>
          n2
            .monitor()
            .then(() => n1.monitor())
            .then(reached),
        POLL_OPTIONS,
      )
      .toBeGreaterThanOrEqual(written);
    await run(n1, 'stop');
    sh(`rm -r ${n1.pgdata} && cp -a ${directory}/old-copy ${n1.pgdata}`);
    n1.startManually();
    await reported(n1).toMatchObject({ role: 'primary', trouble: expect.stringContaining('old copy') });
    expect(n1.attribute('master-pg')).toBe('');
    await reported(n2).toMatchObject({
      role: 'replica',
      trouble: expect.stringContaining('n1 is still accepting writes'),
    });
    await Promise.all([run(n1, 'demote', 'stop'), run(n2, 'stop')]);
    writeFileSync(
      cluster('options'),
      `<nvpair name="replication-of-deleted" value="${n1.record().trim()}"/>`,
    );
    rmSync(cluster('record'));
    await run(n1, 'start');
    await reported(n1).toMatchObject({
      trouble: expect.stringMatching(/behind the position|have diverged/),
    });
    expect(n1.attribute('master-pg')).toBe('');
  });

  test('reports a recovery from the start on, but only while it makes progress', async () => {
    appendFileSync(
      join(n2.pgdata, 'postgresql.conf'),
      `restore_command = 'while [ ! -e ${directory}/go ]; do sleep 0.2; done; false'\n`,
    );
    await run(n2, 'start');
    expect(reportOf(n2)).toMatchObject({ recovering: true });
    const marker = join(directory, 'n2/run/postgres-pg.recovery');
    await expect
      .poll(() => {
        if (existsSync(marker)) utimesSync(marker, 0, 0);
        return reportOf(n2)?.recovering;
      }, POLL_OPTIONS)
      .toBeUndefined();
    writeFileSync(join(directory, 'go'), '');
    await run(n2, 'promote');
    expect(n2.query('select v from t')).toBe('acknowledged\nlast');
  });
});
