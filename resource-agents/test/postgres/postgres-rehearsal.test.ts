// @module-tag soak

import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { obstacleText, REINIT_RESPONSE, rehearse, replicaReportFromText } from '@holdfast/replication';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { postmasterPid, signalAll } from '../../shared/processes/server-processes.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, PROGRAMS, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: 120_000, interval: 500 };
const MAX_CONNECTIONS = 6;
const SETTINGS = `max_connections = ${MAX_CONNECTIONS}\nshared_buffers = 16MB
max_standby_streaming_delay = -1\nmax_standby_archive_delay = -1\nwal_retrieve_retry_interval = 200ms\n`;

/** Before each test, n1 is the primary. n2 is its synchronous standby, and its data directory is a mount point. */
describe.skipIf(isMissing(needs, 'PostgreSQL under strain'))('PostgreSQL under strain', () => {
  const agents = new BuiltAgents();
  const { directory } = agents;
  const [n1, n2] = [new PostgresNode(directory, 'n1', 5471), new PostgresNode(directory, 'n2', 5472)];
  const clients: ChildProcess[] = [];
  const suspended: number[] = [];
  const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
  const obstacles = () =>
    rehearse([n1, n2].flatMap((each) => reportOf(each) ?? []))
      .obstacles.map(obstacleText)
      .join('\n');
  const after = <T>(node: PostgresNode, read: () => T) =>
    expect.poll(() => node.monitor().then(read), POLL_OPTIONS);
  const run = async (node: PostgresNode, ...actions: string[]) => {
    for (const action of actions) expect(await node.run(action), action).toBe('0');
  };
  const follows = async (standby: PostgresNode, primary: PostgresNode) => {
    await after(standby, () => reportOf(standby)).toMatchObject({ role: 'replica', upstream: primary.name });
    await after(primary, () => primary.record()).toContain(`wait=1 among=${standby.name}`);
  };
  const suspend = (pid: number) => {
    expect(pid).toBeGreaterThan(1);
    suspended.push(pid);
    process.kill(pid, 'SIGSTOP');
  };
  const resume = () => signalAll(suspended.splice(0), 'SIGCONT');
  const startClient = (node: PostgresNode, command: string) => {
    const client = spawn('sh', [
      '-c',
      `exec ${PROGRAMS}/${command} -h 127.0.0.1 -p ${node.port} -U postgres`,
    ]);
    clients.push(client);
    return client;
  };
  const connect = async (node: PostgresNode, first = '') => {
    const client = startClient(node, 'psql -XAtq');
    let output = '';
    client.stdout.on('data', (data) => {
      output += data;
    });
    const send = (statement: string) => client.stdin.write(`${statement};\n`);
    send(`${first}; select pg_backend_pid()`);
    await expect.poll(() => output, POLL_OPTIONS).not.toBe('');
    return { pid: Number(output), send, output: () => output };
  };
  const reinit = async () => {
    mkdirSync(join(directory, 'cluster/reinit-of-pg'), { recursive: true });
    writeFileSync(join(directory, 'cluster/reinit-of-pg/n2'), /term=(\d+)/.exec(n2.record())?.[1] ?? '');
    await run(n2, 'stop', 'start');
    await follows(n2, n1);
    return n2.attribute('reinit-of-pg');
  };

  beforeAll(async () => {
    await agents.start();
    prepareNodes(directory, [n1, n2]);
    sh(`mount -t tmpfs -o size=1g none ${n2.pgdata}`);
    appendFileSync(join(n1.pgdata, 'postgresql.conf'), SETTINGS);
    await run(n1, 'start', 'promote');
    n1.query('create table t (v text)');
    await run(n2, 'start');
  });
  // What has held for long is examined rarely.
  beforeEach(() => follows(n2, n1).then(() => void sh(`rm -f ${directory}/n?/run/*.rehearsal*`)));
  afterEach(({ task }) => {
    if (task.result?.state === 'fail')
      console.error(
        sh(
          `tail -n 12 ${directory}/n?/data/startup.log ${directory}/n?/run/*.log ${directory}/cluster/*-pg/* || true`,
        ),
      );
    resume();
    for (const each of clients.splice(0)) each.kill('SIGKILL');
    for (const each of [n1, n2]) each.parameters = {};
  });
  afterAll(async () => {
    await Promise.all([n1, n2].map((each) => each.run('stop')));
    sh(`umount -l ${n2.pgdata}`);
    await agents.stop();
  }, 60_000);

  test('commits continue if the standby stops while superusers hold every connection', async () => {
    n1.parameters = { synchronous: 'on' };
    const sessions = await Promise.all(Array.from({ length: MAX_CONNECTIONS }, () => connect(n1)));
    expect(() => n1.query('select 1')).toThrow('too many clients');
    await run(n2, 'stop');
    sessions[0]?.send("insert into t values ('alone') returning v");
    await after(n1, () => sessions[0]?.output()).toContain('alone');
    expect(n1.record()).toContain('wait=0');
    await run(n2, 'start');
  });

  test('a stall within the tolerance fails no monitor', async () => {
    n1.parameters = { CRM_meta_tolerance: '9000' };
    suspend(postmasterPid(n1.pgdata) ?? 0);
    const monitor = n1.monitor();
    await sleep(8500);
    resume();
    expect(await monitor).toBe('8');
  });

  test('one monitor reports commits that wait for a standby, and keeps the primary', async () => {
    suspend(Number(n2.query('select pid from pg_stat_wal_receiver')));
    (await connect(n1)).send("insert into t values ('waits')");
    await sleep(2000);
    await n1.monitor();
    expect(obstacles()).toContain('commits do not complete, because too few standbys confirm');
    expect(n1.attribute('master-pg')).toBe('1000');
    resume();
    await after(n1, obstacles).toBe('');
  });

  test('a primary that writes no WAL ranks below its standby after the tolerance', async () => {
    // This session holds the lock for writing WAL during nearly all of its time.
    const holder = await connect(
      n1,
      'set commit_delay = 100000; set commit_siblings = 0; set synchronous_commit = local',
    );
    const writer = await connect(n1);
    holder.send("insert into t values ('slow');\n".repeat(500));
    const freeze = async () => {
      resume();
      await sleep(250);
      suspend(holder.pid);
      writer.send("insert into t values ('hangs')");
      await sleep(1500);
      return n1.query(`select wait_event from pg_stat_activity where pid = ${writer.pid}`);
    };
    await expect.poll(freeze, POLL_OPTIONS).toBe('WALWrite');
    await n1.monitor();
    expect(obstacles()).toContain('commits do not complete, because the server writes no WAL');
    expect(n1.attribute('master-pg')).toBe('1000');
    // A multipath failover may take this long.
    await sleep(30_000);
    await after(n1, () => n1.attribute('master-pg')).toBe('10');
    await after(n2, () => n2.attribute('master-pg')).toBe('100');
  });

  test('an outside standby with the name of a replica ends the guarantee', async () => {
    mkdirSync(join(directory, 'outside'));
    startClient(n1, `pg_receivewal --synchronous -D ${directory}/outside -d application_name=pg@n2`);
    await after(n1, obstacles).toContain('several standbys acknowledge commits as pg@n2');
    expect(n1.record()).toContain('wait=0');
  });

  test('missing programs are named, and reinit keeps the data', async () => {
    const bindir = join(directory, 'bin');
    sh(`mkdir ${bindir} && cd ${bindir} && ln -s ${PROGRAMS}/* . && rm pg_basebackup pg_rewind pg_waldump`);
    n2.parameters = { bindir };
    await run(n2, 'inspect');
    expect(n2.output).toMatch(/pg_basebackup.*pg_rewind.*pg_waldump.* series=\d+/);
    await after(n2, obstacles).toContain('pg_waldump is missing');
    expect(await reinit()).toBe(REINIT_RESPONSE.declined);
  });

  test('a lack of space is named, and reinit keeps the data', async () => {
    sh(`mount -o remount,size=$(($(du -sm ${n2.pgdata} | cut -f 1) + 10))m ${n2.pgdata}`);
    await after(n2, obstacles).toContain('a new copy of the data needs');
    expect(await reinit()).toBe(REINIT_RESPONSE.declined);
    sh(`mount -o remount,size=1g ${n2.pgdata}`);
  });

  test('a tablespace that could not be emptied is named', async () => {
    const link = join(n2.pgdata, 'pg_tblspc/99999');
    sh(`mkdir -p ${directory}/shared/PG_15_1 ${directory}/shared/other && ln -s ${directory}/shared ${link}`);
    await run(n2, 'inspect');
    rmSync(link);
    expect(replicaReportFromText('', n2.output.trim())?.obstacles).toEqual([
      { prevents: 'rebuild', reason: expect.stringContaining('has other files') },
    ]);
  });

  test('a promotion ends the session that blocks the replay, and is deferred until that has finished', async () => {
    const dump = await connect(n2, 'begin; lock t in access share mode');
    suspend(dump.pid);
    n1.query("truncate t; insert into t values ('last')");
    n1.kill();
    await run(n1, 'stop');
    const [server, record] = [postmasterPid(n2.pgdata), n2.record()];
    expect(await n2.run('promote')).toMatch(/^75: /);
    expect(await n2.monitor()).toBe('0');
    expect(reportOf(n2)?.applying).toBe(true);
    expect(reportOf(n2)?.lag).toBeGreaterThan(0n);
    expect([n2.attribute('master-pg'), n2.record()]).toEqual(['', record]);
    resume();
    await after(n2, () => n2.attribute('master-pg')).toBe('100');
    await run(n2, 'promote');
    expect([n2.query('table t'), postmasterPid(n2.pgdata)]).toEqual(['last', server]);
    await run(n1, 'start');
    await follows(n1, n2);
    await run(n2, 'demote');
    await run(n1, 'promote');
  });

  test('a mount point is rebuilt, and keeps its old data through a later repair', async () => {
    const kept = () => readdirSync(join(n2.pgdata, '.holdfast-aside'));
    expect(await reinit()).toBe(REINIT_RESPONSE.accepted);
    const [first = ''] = kept();
    await run(n1, 'demote');
    await run(n2, 'promote');
    await follows(n1, n2);
    n2.kill();
    await run(n2, 'stop');
    await run(n1, 'promote');
    await run(n2, 'start');
    await follows(n2, n1);
    expect(readdirSync(join(n2.pgdata, '.holdfast-aside', first))).toContain('PG_VERSION');
  });
});
