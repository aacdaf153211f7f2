// @module-tag soak

import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { ENGINES } from './random/engines.ts';
import { RECOVERY_MS, TestedCluster } from './random/tested-cluster.ts';

const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/mariadbd') ? undefined : 'MariaDB is not installed');
if (reason) console.warn(`recovery of MariaDB: skipped, ${reason}`);

/** Longer than every timeout of the resource. */
const LONG_SECONDS = 65;
const MAX_CONNECTIONS = 20;
const ROOT = ['mariadb', '-n', '-S/run/mysqld/mysqld.sock'] as const;

describe.skipIf(reason)('MariaDB recovers without an administrator', () => {
  const cluster = new TestedCluster(ENGINES.find(({ name }) => name === 'MariaDB')!);
  const { cluster: namespaceCluster, query } = cluster;
  let primary: Machine;
  let replicas: [Machine, Machine];
  const cleanups: (() => unknown)[] = [];

  const isSetAside = ({ disk }: Machine) => readdirSync(disk).some((name) => name.includes('.aside-'));
  const serverPids = () => Promise.all(namespaceCluster.machines.map(({ name }) => cluster.serverPid(name)));
  const prints = (node: Machine, words: string, text: string) =>
    until(`"${text}" in ${words}`, 60_000, async () => {
      const output = await node.holdfast(`${words} || true`);
      if (!output.replace(/\s+/g, ' ').includes(text)) throw new Error(output);
      return true;
    });
  const anotherPrimary = () =>
    until('another primary', 60_000, async () => {
      const promoted = await cluster.promoted();
      return promoted !== undefined && promoted !== primary.name;
    });

  async function cleanUp(): Promise<void> {
    for (const cleanup of cleanups.splice(0)) await cleanup();
  }

  /** Waits for a healthy cluster in which every server has every acknowledged commit. Returns the primary. */
  async function recovered(): Promise<Machine> {
    await cleanUp();
    const node = await cluster.awaitHealthy();
    for (const each of namespaceCluster.machines) {
      const values = await query(each, cluster.engine.readValues);
      expect(cluster.missingFrom(values, cluster.replicatedCommits)).toEqual([]);
    }
    return node;
  }

  /** Fills the disk of the primary, and leaves a client waiting in the middle of an event. */
  async function blockBinaryLog(): Promise<void> {
    cleanups.push(() => namespaceCluster.freeDisk(primary));
    await namespaceCluster.fillDisk(primary, 0);
    // Whatever the other clients have written, this event needs a new page of the binary log.
    const statement = `insert into conflicts values (${Date.now()}, '${'x'.repeat(9000)}' = '')`;
    const client = cluster.database.client(primary.options.addresses[0]);
    void primary.exec(...client, '-e', statement).catch(() => undefined);
  }

  /** Opens idle connections until the server refuses more. Administrators also take the reserved one. */
  async function useUpConnections(node: Machine, user: 'application' | 'administrator'): Promise<() => void> {
    const client = user === 'administrator' ? ROOT : cluster.database.client(node.options.addresses[0]);
    await query(node, `set global max_connections = ${MAX_CONNECTIONS}`);
    const sessions: ReturnType<Machine['spawnInteractive']>[] = [];
    cleanups.push(async () => {
      for (const { stdin } of sessions) stdin?.end();
      await pause(1000);
      if (node.poweredOn) await query(node, 'set global max_connections = 151').catch(() => undefined);
    });
    const connect = () => {
      const session = node.spawnInteractive(...client);
      session.stdin?.on('error', () => undefined);
      sessions.push(session);
    };
    // The agent's own connections come and go, and leave gaps.
    for (let count = 0; count < 2 * MAX_CONNECTIONS; count++) {
      connect();
      await pause(60);
    }
    // On a busy host, the clients may not all have connected yet.
    await until('a refused connection', 30_000, async () => {
      connect();
      await expect(node.exec(...client, '-e', 'select 1')).rejects.toThrow('Too many connections');
      return true;
    });
    return connect;
  }

  /** Makes the replicas miss commits, runs `damage` on the primary, and expects one rebuild at a time. */
  async function expectRebuildsAfter(damage: () => Promise<unknown>): Promise<void> {
    await primary.holdfast('maintenance on');
    await pause(3000);
    await query(primary, 'set global rpl_semi_sync_master_enabled = off');
    for (const replica of replicas) await query(replica, 'stop slave io_thread');
    await cluster.awaitCommit(10_000);
    await damage();
    await primary.holdfast('maintenance off');
    const hasData = (node: Machine) =>
      !isSetAside(node) || !existsSync(join(node.disk, 'mysql/holdfast-empty'));
    await until('both rebuilds to begin', 120_000, () => replicas.every(isSetAside));
    expect(hasData(replicas[0])).toBe(true);
    expect(await recovered()).toBe(primary);
  }

  beforeAll(() => cluster.open());
  afterAll(async () => {
    cluster.stopClients();
    await cluster.close();
  });
  beforeEach(async () => {
    await namespaceCluster.machine('m1').holdfast('resource cleanup db');
    primary = await cluster.awaitHealthy();
    replicas = namespaceCluster.machines.filter((node) => node !== primary) as typeof replicas;
    cluster.removeSetAside();
  });
  afterEach(async (context) => {
    namespaceCluster.keepsFiles ||= context.task.result?.state === 'fail';
    if (context.task.result?.state === 'fail')
      console.error(`Logs and data are in ${namespaceCluster.directory}.`);
    await cleanUp();
    expect(cluster.observer.overlaps()).toEqual([]);
  });

  test("switches over when the primary's disk is full", async () => {
    await blockBinaryLog();
    await anotherPrimary();
    await cluster.awaitCommit(30_000);
    await prints(replicas[0], 'status', 'is full');
    await recovered();
    expect(replicas.filter(isSetAside)).toEqual([]);
  });

  test('keeps the replicas when disk space is freed during the switchover', async () => {
    await blockBinaryLog();
    await until('the demotion', 30_000, async () => !(await cluster.isWritable(primary).catch(() => false)));
    await namespaceCluster.freeDisk(primary);
    await anotherPrimary();
    await recovered();
    expect(replicas.filter(isSetAside)).toEqual([]);
  });

  test('rebuilds one replica at a time when the binary log is damaged', () =>
    expectRebuildsAfter(async () => {
      const [file = '', position] = (await query(primary, 'show master status')).split('\t');
      await cluster.awaitCommit(10_000);
      await primary.exec(
        ...['dd', 'if=/dev/zero', `of=/srv/mysql/${file}`, 'bs=1', 'count=19', `seek=${position}`],
        'conv=notrunc',
      );
    }));

  test('rebuilds one replica at a time when the binary logs are purged', () =>
    expectRebuildsAfter(async () => {
      await query(primary, 'flush binary logs');
      const [file] = (await query(primary, 'show master status')).split('\t');
      await until('the purge', 30_000, async () => {
        // The server keeps a file while a replica's connection or crash recovery still needs it.
        await query(primary, `flush engine logs; purge binary logs to '${file}'`);
        return (await query(primary, 'show binary logs')).startsWith(`${file}`);
      });
    }));

  test('rebuilds one replica at a time when the binary log lacks changes', async () => {
    await query(primary, 'create table app.unlogged (a int) engine = MyISAM');
    await expectRebuildsAfter(async () => {
      await query(primary, 'set global binlog_stmt_cache_size = 4096, max_binlog_stmt_cache_size = 4096');
      // The rows cannot be rolled back, so the server logs an incident event in their place.
      const insert = 'set binlog_format = row; insert into app.unlogged select seq from app.seq_1_to_9000';
      await expect(query(primary, insert)).rejects.toThrow('max_binlog_stmt_cache_size');
      await query(primary, 'set global max_binlog_stmt_cache_size = default');
    });
    const counts = namespaceCluster.machines.map((node) => query(node, 'select count(*) from app.unlogged'));
    expect(new Set(await Promise.all(counts)).size).toBe(1);
    // A later test needs a dump, which is refused beside a MyISAM table.
    await query(primary, 'drop table app.unlogged');
  });

  test('keeps the replicas when a crash has left half an event at the end of the binary log', async () => {
    await primary.holdfast('maintenance on');
    await pause(3000);
    await query(primary, 'set global rpl_semi_sync_master_enabled = off');
    // The replicas then lag and cannot prove that they have every commit, so the same node is promoted again.
    for (const replica of replicas) await query(replica, 'stop slave');
    await cluster.awaitCommit(10_000);
    const [file = ''] = (await query(primary, 'show master status')).split('\t');
    await cluster.killServer(primary.name);
    const path = join(primary.disk, 'mysql', file);
    appendFileSync(path, readFileSync(path).subarray(4, 40));
    await primary.holdfast('maintenance off');
    await recovered();
    expect(replicas.filter(isSetAside)).toEqual([]);
  });

  test('does not restart servers that have no free connection, and warns', async () => {
    const before = await serverPids();
    const crowded = [primary, replicas[0]];
    const connectors = await Promise.all(crowded.map((node) => useUpConnections(node, 'administrator')));
    // A monitor that was connected all that time frees its connection afterwards.
    const refill = setInterval(() => {
      for (const connect of connectors) connect();
    }, 1000);
    try {
      for (const { name } of crowded) await prints(primary, 'status', `${name}: too many connections`);
    } finally {
      clearInterval(refill);
    }
    await pause(10_000);
    await cluster.awaitCommit(5000);
    expect((await cluster.databaseStatus()).safeToLose).not.toContain(primary.name);
    expect(await recovered()).toBe(primary);
    expect(await serverPids()).toEqual(before);
  });

  test('reports a replica as incomplete once its monitor has failed, before it is stopped', async () => {
    const [hung] = replicas;
    const pid = await cluster.serverPid(hung.name);
    await primary.holdfast('resource unmanage db');
    cleanups.push(
      () => hung.exec('kill', '-CONT', pid),
      () => primary.holdfast('resource manage db'),
    );
    await hung.exec('kill', '-STOP', pid);
    await prints(primary, 'db status', 'the server is not responding');
    expect((await cluster.databaseStatus()).copies.find(({ node }) => node === hung.name)).toMatchObject({
      incomplete: true,
    });
    await recovered();
  });

  test('switches over when applications use all connections of the primary', async () => {
    const before = await serverPids();
    await useUpConnections(primary, 'application');
    await cluster.command(primary, 'db switchover --wait 60');
    expect(await recovered()).not.toBe(primary);
    expect(await serverPids()).toEqual(before);
  });

  test('fails over when applications use all connections of the replicas', async () => {
    await Promise.all(replicas.map((node) => useUpConnections(node, 'application')));
    cleanups.push(() => namespaceCluster.restorePower(primary));
    await namespaceCluster.losePower(primary);
    await pause(1000);
    await cluster.awaitCommit(60_000);
    await recovered();
    expect(replicas.filter(isSetAside)).toEqual([]);
  });

  test('keeps the replicas through a change of the replication password', async () => {
    const hosts = await query(primary, "select host from mysql.user where user = 'holdfast'");
    const accounts = hosts.split('\n').map((host) => `holdfast@'${host}' identified by 'changed'`);
    await query(primary, `alter user ${accounts.join(', ')}`);
    await pause(1000);
    for (const replica of replicas) await query(replica, 'stop slave io_thread');
    await prints(primary, 'status', 'Access denied');
    await prints(primary, 'db status', 'commits are blocked');
    await primary.holdfast('resource param db set replication_password changed');
    await pause(5000);
    await recovered();
    // Now change the parameter first. The servers get the new password at the next promotion.
    await primary.holdfast('resource param db set replication_password again');
    await pause(5000);
    await query(await recovered(), 'select 1');
    await replicas[0].exec('mariadb', `-h${primary.name}`, '-uholdfast', '-pagain', '-e', 'select 1');
    expect(namespaceCluster.machines.filter(isSetAside)).toEqual([]);
  });

  test('waits for the only complete server while its start outlasts every timeout', async () => {
    const settings = join(primary.disk, 'my.cnf');
    const before = readFileSync(settings);
    // As during crash recovery, the server accepts no connection until this file has been run.
    writeFileSync(join(primary.disk, 'slow.sql'), 'do sleep(1);\n'.repeat(LONG_SECONDS));
    appendFileSync(settings, 'init_file = /srv/slow.sql\n');
    cleanups.push(() => writeFileSync(settings, before));
    await Promise.all(namespaceCluster.machines.map((node) => namespaceCluster.losePower(node)));
    await Promise.all(namespaceCluster.machines.map((node) => namespaceCluster.restorePower(node)));
    await until('the replicas', 60_000, () => Promise.all(replicas.map((node) => query(node, 'select 1'))));
    await pause(10_000);
    const pid = await cluster.serverPid(primary.name);
    await expect(cluster.awaitCommit(20_000)).rejects.toThrow();
    await cluster.awaitCommit(RECOVERY_MS);
    await recovered();
    expect(await cluster.serverPid(primary.name)).toBe(pid);
  });

  test('finishes a dump that outlasts every timeout', async () => {
    const [replica] = replicas;
    await query(primary, 'create table app.locked (a int)');
    const holder = primary.spawnInteractive(...ROOT);
    cleanups.push(() => holder.stdin?.end());
    await primary.holdfast(`node standby ${replica.name}`);
    await until('its server to stop', 60_000, async () => !(await cluster.roles()).has(replica.name));
    rmSync(join(replica.disk, 'mysql'), { recursive: true });
    const tool = '/usr/bin/mariadb-backup';
    if (existsSync(tool)) {
      // Hide `mariadb-backup`, which the agent would prefer to a dump.
      await replica.exec('mount', '--bind', '/dev/null', tool);
      cleanups.push(() => replica.exec('umount', tool));
    }
    holder.stdin?.write('lock tables app.locked write;\n');
    await primary.holdfast(`node online ${replica.name}`);
    const blockedDump =
      "select id from information_schema.processlist where user = 'holdfast' and state like '%lock'";
    const dump = await until(
      'the dump',
      60_000,
      async () => (await query(primary, blockedDump)) || undefined,
    );
    await pause(LONG_SECONDS * 1000);
    expect(await query(primary, blockedDump)).toBe(dump);
    expect(await recovered()).toBe(primary);
  });
});
