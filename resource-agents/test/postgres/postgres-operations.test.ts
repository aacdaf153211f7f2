// @module-tag soak
// @module-tag slow

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { replicaReportFromText } from '@holdfast/replication';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { scaled } from '../../../test/harness/timing.ts';
import { slotName } from '../../ocf/postgres/slot-names.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const agents = new BuiltAgents();
const { directory } = agents;
const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: scaled(40_000), interval: 200 };
const TEST_MS = scaled(120_000);
/** The grants that docs/postgresql.md prescribes for the replication role. */
const GRANTS = `grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
  pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) to replicator`;

test('different node names yield different, valid replication slot names', () => {
  const names = ['db_1', 'db-1', 'DB_1', 'x'.repeat(70), 'x'.repeat(71)].map(slotName);
  expect(new Set(names).size).toBe(names.length);
  for (const name of names) expect(name).toMatch(/^holdfast_[a-z0-9_]{1,54}$/);
});

/** These tests build on each other. All of them replicate with a role that is not a superuser. */
describe.skipIf(isMissing(needs, 'operating PostgreSQL'))('operating PostgreSQL', () => {
  // These ports are below the ephemeral range, so other tests' connections cannot occupy them.
  const [n1, n2] = [new PostgresNode(directory, 'n1', 5451), new PostgresNode(directory, 'n2', 5452)];
  const configure = (parameters: Readonly<Record<string, string>> = {}) => {
    for (const each of [n1, n2])
      each.parameters = { replication_user: 'replicator', synchronous: 'on', ...parameters };
  };
  const members = (names: string) => writeFileSync(join(directory, 'cluster/members'), `${names}\n`);
  const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
  const monitored = (node: PostgresNode) => node.monitor().then(() => reportOf(node));
  const monitorBoth = async () => [await n1.monitor(), await n2.monitor()];
  const eventually = <T>(read: () => T) => expect.poll(() => monitorBoth().then(read), POLL_OPTIONS);
  const follows = (standby: PostgresNode, primary: PostgresNode) =>
    eventually(() => [
      reportOf(standby)?.upstream,
      primary.query('select active from pg_replication_slots'),
    ]).toEqual([primary.name, 't']);
  const edit = (node: PostgresNode, line: string) =>
    appendFileSync(join(node.pgdata, 'postgresql.conf'), `${line}\n`);
  const slots = (node: PostgresNode) => node.query('select slot_name from pg_replication_slots order by 1');
  const asides = (node: PostgresNode) =>
    readdirSync(join(directory, node.name)).filter((name) => /aside/.test(name));
  const logOf = (node: PostgresNode) =>
    readFileSync(join(directory, node.name, 'run/postgres-pg-bring-up.log'), 'utf8');
  const writeSegments = (node: PostgresNode, count: number) => {
    for (let each = 0; each < count; each++) node.query('insert into t values (0); select pg_switch_wal()');
    node.query('checkpoint');
  };
  const stopStandby = async () => {
    expect(await n2.run('stop')).toBe('0');
    await expect.poll(() => n1.monitor().then(() => n1.record()), POLL_OPTIONS).toContain('wait=0');
  };
  const reinit = async (node: PostgresNode) => {
    expect(await node.run('stop')).toBe('0');
    for (const name of asides(node)) rmSync(join(directory, node.name, name), { recursive: true });
    mkdirSync(join(directory, 'cluster/reinit-of-pg'), { recursive: true });
    writeFileSync(
      join(directory, 'cluster/reinit-of-pg', node.name),
      /term=(\d+)/.exec(node.record())?.[1] ?? '',
    );
    expect(await node.run('start')).toBe('0');
  };

  beforeAll(async () => {
    await agents.start();
    prepareNodes(directory, [n1, n2]);
    edit(n1, 'port = 5\nwal_buffers = -1\nshared_buffers = 16MB\nwal_retrieve_retry_interval = 200ms');
    configure();
    members('n1');
    expect([await n1.run('start'), await n1.run('promote')]).toEqual(['0', '0']);
    n1.query('create role replicator login replication; create table t (v integer)');
    members('n1 n2');
    expect(await n2.run('start')).toBe('0');
  }, TEST_MS);

  afterEach(({ task }) => {
    if (task.result?.state === 'fail')
      console.error(
        sh(
          `tail -n 25 ${directory}/n?/data/startup.log ${directory}/n?/run/*.log ${directory}/cluster/*-pg/* || true`,
        ),
      );
  });

  afterAll(async () => {
    await Promise.all([n1, n2].map((each) => each.run('stop')));
    await agents.stop();
  }, 60_000);

  test(
    'each server keeps a size-limited slot for the other, which retains WAL while that node is down',
    async () => {
      await follows(n2, n1);
      // Poll, because a standby reports that it is streaming before it maintains its slots.
      await eventually(() => [slots(n1), slots(n2)]).toEqual(['holdfast_n2', 'holdfast_n1']);
      for (const each of [n1, n2])
        await eventually(() => each.query('show max_slot_wal_keep_size')).toMatch(/^\d+[MGT]B$/);
      await stopStandby();
      writeSegments(n1, 3);
      expect(await n2.run('start')).toBe('0');
      await follows(n2, n1);
      await expect.poll(() => n2.query('select count(*) from t'), POLL_OPTIONS).toBe('3');
      expect(asides(n2)).toEqual([]);
      // The slot on the standby must advance, or it would retain those segments forever.
      const restart = () => n2.query('select restart_lsn from pg_replication_slots');
      const before = restart();
      n2.query('checkpoint');
      await eventually(restart).not.toBe(before);
    },
    TEST_MS,
  );

  test(
    "respects the DBA's slots and size limit, and drops lost or abandoned slots",
    async () => {
      const limit = () => n1.query('show max_slot_wal_keep_size');
      n1.query(
        "select pg_create_physical_replication_slot(n, true) from unnest(array['theirs', 'holdfast_gone']) n",
      );
      await eventually(limit).toBe('-1');
      expect(slots(n1)).toBe('holdfast_gone\nholdfast_n2\ntheirs');
      utimesSync(join(directory, 'n1/run/postgres-pg.absent-holdfast_gone'), 0, 0);
      await n1.monitor();
      expect(slots(n1)).toBe('holdfast_n2\ntheirs');
      n1.query("select pg_drop_replication_slot('theirs')");
      await eventually(limit).not.toBe('-1');
      edit(n1, 'max_slot_wal_keep_size = 16MB');
      await eventually(limit).toBe('16MB');
      await stopStandby();
      writeSegments(n1, 3);
      expect(n1.query('select wal_status from pg_replication_slots')).toBe('lost');
      await n1.monitor();
      expect(slots(n1)).toBe('');
      edit(n1, 'max_slot_wal_keep_size = 1GB');
    },
    TEST_MS,
  );

  test(
    'a damaged replica is set aside on request and rebuilt even if no slot is free',
    async () => {
      n1.query("select pg_create_physical_replication_slot('theirs' || n) from generate_series(1, 10) n");
      writeFileSync(join(n2.pgdata, 'PG_VERSION'), 'damaged');
      writeFileSync(join(n2.pgdata, 'global/pg_control'), 'damaged');
      await reinit(n2);
      await eventually(() => reportOf(n2)).toMatchObject({ role: 'replica', upstream: 'n1' });
      expect(readFileSync(join(directory, 'n2', asides(n2)[0] ?? '', 'PG_VERSION'), 'utf8')).toBe('damaged');
      expect(n2.query('show primary_slot_name')).toBe('');
      n1.query('select pg_drop_replication_slot(slot_name) from pg_replication_slots');
      await follows(n2, n1);
    },
    TEST_MS,
  );

  test(
    'a replica built by create_replica_command counts as incomplete until it has caught up',
    async () => {
      sh(`install -d -o postgres -m 700 ${directory}/backup`);
      n1.query("select pg_create_physical_replication_slot('archive', true)");
      sh(
        `cd / && su postgres -c '${process.env.HOLDFAST_POSTGRES || '/usr/bin'}/pg_basebackup -h 127.0.0.1 -p ${n1.port} -c fast -D ${directory}/backup'`,
      );
      writeFileSync(join(directory, 'backup/from-the-backup'), '', { mode: 0o644 });
      writeSegments(n1, 1);
      // A standby that cannot stream simulates one that is far behind.
      configure({
        create_replica_command: `cp -r ${directory}/backup/. "$PGDATA"`,
        options: `-p ${n2.port} -c primary_slot_name=missing`,
      });
      n1.parameters = { replication_user: 'replicator', synchronous: 'on' };
      await reinit(n2);
      await expect
        .poll(() => monitored(n2), POLL_OPTIONS)
        .toMatchObject({ role: 'replica', incomplete: true });
      expect(existsSync(join(n2.pgdata, 'from-the-backup'))).toBe(true);
      configure();
      expect([await n2.run('stop'), await n2.run('start')]).toEqual(['0', '0']);
      await eventually(() => [reportOf(n2)?.upstream, reportOf(n2)?.incomplete]).toEqual(['n1', undefined]);
      n1.query("select pg_drop_replication_slot('archive')");
    },
    TEST_MS,
  );

  test(
    'commits do not wait for the WAL stream of a base backup',
    async () => {
      const command = 'pg_basebackup -D "$PGDATA" -d "$HOLDFAST_PRIMARY_CONNINFO" -c fast --max-rate=32k';
      configure({ create_replica_command: command });
      await reinit(n2);
      const states = "select string_agg(state, ' ' order by state) from pg_stat_replication";
      await eventually(() => n1.query(states)).toBe('backup streaming');
      await monitorBoth();
      const awaited = n1.query('show synchronous_standby_names');
      n1.query('select pg_terminate_backend(pid) from pg_stat_replication');
      await follows(n2, n1);
      expect(awaited).toBe('');
    },
    TEST_MS,
  );

  test(
    'falls back to pg_basebackup when create_replica_command fails',
    async () => {
      configure({ create_replica_command: 'touch "$PGDATA/half"; echo no such backup >&2; exit 3' });
      await reinit(n2);
      await follows(n2, n1);
      expect(logOf(n2)).toContain('status 3: no such backup; using pg_basebackup');
      expect(existsSync(join(n2.pgdata, 'half'))).toBe(false);
      configure();
    },
    TEST_MS,
  );

  test(
    'reports a pending restart until it happens, and requires the primary first when a limit is lowered',
    async () => {
      const pending = (node: PostgresNode) =>
        monitored(node).then((report) => [report?.pendingRestart, report?.primaryFirst]);
      const restartStandby = async () => {
        expect([await n2.run('stop'), await n2.run('start')]).toEqual(['0', '0']);
        await follows(n2, n1);
      };
      for (const each of [n1, n2]) expect(await pending(each)).toEqual([undefined, undefined]);
      for (const each of [n1, n2]) edit(each, 'shared_buffers = 20MB\nwork_mem = 5MB');
      expect(await pending(n1)).toEqual([['shared_buffers=20MB'], undefined]);
      for (const each of [n1, n2]) edit(each, 'max_connections = 50');
      expect(await pending(n1)).toEqual([['max_connections=50', 'shared_buffers=20MB'], true]);
      await restartStandby();
      expect(await pending(n2)).toEqual([['max_connections=50'], true]);
      expect([await n1.run('demote'), await n1.run('promote')]).toEqual(['0', '0']);
      expect(n1.query('show max_connections')).toBe('50');
      expect(await pending(n1)).toEqual([undefined, undefined]);
      n1.query('insert into t values (50)');
      await eventually(() => n2.query('select max(v) from t')).toBe('50');
      await restartStandby();
      expect(await pending(n2)).toEqual([undefined, undefined]);
      sh(`sed -i /^shared_buffers/d ${n2.pgdata}/postgresql.conf`);
      expect(await pending(n2)).toEqual([[expect.stringMatching(/^shared_buffers=/)], undefined]);
    },
    TEST_MS,
  );

  test(
    'a standby beyond maximum_lag_on_failover is not promoted, even though it does not know its own lag',
    async () => {
      configure({ synchronous: 'off', maximum_lag_on_failover: '1048576' });
      await eventually(() => n1.record()).toMatch(/wait=0 .*withinLagLimit=n2/);
      const rules = join(n1.pgdata, 'pg_hba.conf');
      const allowed = readFileSync(rules, 'utf8');
      writeFileSync(rules, `host replication all 127.0.0.1/32 reject\n${allowed}`);
      n1.query('select pg_reload_conf(), pg_sleep(0.3)');
      n1.query('select pg_terminate_backend(pid) from pg_stat_replication');
      writeSegments(n1, 2);
      await n1.monitor();
      expect(n1.record()).not.toContain('withinLagLimit');
      n1.kill();
      writeFileSync(rules, allowed);
      members('n2');
      await n2.monitor();
      expect(n2.attribute('master-pg')).toBe('');
      expect(await n2.run('promote')).toContain('within maximum_lag_on_failover; waiting for n1');
      configure({ synchronous: 'off' });
      expect(await n2.run('promote')).toBe('0');
    },
    TEST_MS,
  );

  test(
    'the former primary is rewound once the replication role has its grants, and keeps its data until then',
    async () => {
      members('n1 n2');
      expect([await n1.run('stop'), await n1.run('start')]).toEqual(['0', '0']);
      await eventually(() => logOf(n1)).toContain('GRANT EXECUTE ON FUNCTION pg_ls_dir');
      n2.query(GRANTS);
      await follows(n1, n2);
      expect(asides(n1)).toEqual([]);
      n2.query('insert into t values (99)');
      await expect.poll(() => n1.query('select max(v) from t'), POLL_OPTIONS).toBe('99');
      expect(n1.query('select count(*) from t')).toBe(n2.query('select count(*) from t'));
    },
    TEST_MS,
  );

  test(
    'a hanging archive_command delays a switchover only by seconds and loses no data',
    async () => {
      edit(n2, "archive_mode = on\narchive_command = 'sleep 600'");
      expect([await n2.run('demote'), await n2.run('promote')]).toEqual(['0', '0']);
      await follows(n1, n2);
      n2.query('insert into t values (100); select pg_switch_wal()');
      const startMs = performance.now();
      expect(await n2.run('demote', 0, 120_000)).toBe('0');
      expect(performance.now() - startMs).toBeLessThan(30_000);
      expect(n2.record()).toContain('shutdown=');
      expect(await n1.run('promote')).toBe('0');
      expect(n1.query('select max(v) from t')).toBe('100');
    },
    2 * TEST_MS,
  );
});
