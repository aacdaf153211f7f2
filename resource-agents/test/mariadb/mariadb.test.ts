// @module-tag system

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { AgentContext, replication } from '@holdfast/agent-sdk';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { requireKnownSource } from '../../ocf/mariadb/backup-position.ts';
import { MARIADB } from '../../ocf/mariadb/flavor.ts';
import {
  binlogStateAt,
  newestOf,
  positionAfterPromotion,
  positionOf,
  primaryServerId,
} from '../../ocf/mariadb/gtid.ts';
import type { Context } from '../../ocf/mariadb/parameters.ts';
import { isPositionDurable, readState } from '../../ocf/mariadb/read-state.ts';
import { choosePrimary, refusalText } from '../../shared/mysql-family/choose-primary.ts';
import { isProofValid } from '../../shared/mysql-family/completeness.ts';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import { withFlavor } from '../../shared/mysql-family/flavor.ts';
import { hasLostPosition } from '../../shared/mysql-family/replication-state.ts';
import { serverOn } from '../../shared/mysql-family/server.ts';
import type { ReplicationState } from '../../shared/mysql-family/server-state.ts';
import { closeClients } from '../../shared/mysql-family/sessions.ts';
import { quoted, Sql } from '../../shared/mysql-family/sql.ts';
import { isMissing, isRoot, sh } from '../built-agents.ts';

const { compareData } = replication;

test('a replica that only lacks transactions is behind, and one that wrote after a promotion elsewhere has diverged', () => {
  const first = positionOf('0-1-100', '0-1-100');
  const behind = positionOf('0-1-98', '0-1-98');
  const promoted = positionOf('0-1-100,0-2-130', '0-2-130');
  expect(compareData(behind, first)).toBe('behind');
  expect(compareData(behind, promoted)).toBe('behind');
  expect(compareData(first, promoted)).toBe('behind');
  expect(compareData(positionOf('0-1-102', '0-1-102'), promoted)).toBe('diverged');
});

test('the starting position of a promotion identifies diverged replicas before the first write', () => {
  const since = positionAfterPromotion(positionOf('0-1-100', '0-1-100'), 2);
  expect(compareData(positionOf('0-1-100,0-2-101', '0-2-101'), since)).toBe('same');
  expect(compareData(positionOf('0-1-102', '0-1-102'), since)).toBe('diverged');
  expect(compareData(positionAfterPromotion(positionOf('', ''), 1), positionOf('0-1-1', '0-1-1'))).toBe(
    'same',
  );
});

test('the newest GTID of each domain comes from the binary log or the applied position, whichever is later', () => {
  expect(newestOf('0-3-120', '0-2-100')).toBe('0-3-120');
  expect(newestOf('0-1-90,1-1-4', '0-2-100')).toBe('0-2-100,1-1-4');
});

test('a replica has lost its position if the binary log is purged or damaged, but not on a transient error', () => {
  const read = 'Got fatal error 1236 from master when reading data from binary log:';
  const isLost = (problem: string) => hasLostPosition({ error: 1236, problem: `${read} '${problem}'` });
  expect(isLost('Could not find GTID state requested by slave in any binlog files.')).toBe(true);
  expect(isLost('binlog truncated in the middle of event; consider out of disk space on master')).toBe(true);
  expect(isLost('memory allocation failed reading log event')).toBe(false);
});

test('a new replica inherits the history up to the position at which it was seeded', () => {
  const state = '0-1-100,0-2-130,0-3-190,1-1-7';
  expect(binlogStateAt(state, '0-3-170,1-1-6')).toBe('0-1-100,0-2-130,0-3-170,1-1-6');
  expect(binlogStateAt(state, '0-2-120')).toBe('0-1-100,0-2-120');
});

describe('the first replica to be promoted', () => {
  const parameters = { synchronous: 'on' } as Context['parameters'];
  const environment = { OCF_RESKEY_CRM_meta_clone_max: '3', OCF_RESKEY_CRM_meta_on_node: 'n2' };
  const context = withFlavor(
    new AgentContext({
      parameters,
      operation: 'monitor',
      environment,
      log: () => undefined,
    }),
    MARIADB,
  );
  const empty = (node: string): replication.CopyReport => ({ node, role: 'empty', atMs: 0 });
  const withData = (node: string, gtid: string): replication.CopyReport => ({
    ...empty(node),
    role: 'replica',
    position: positionOf(gtid, gtid),
  });
  const chosen = (...reports: replication.CopyReport[]) => {
    const choice = choosePrimary(context, undefined, reports, ['n1', 'n2', 'n3']);
    return choice.kind === 'chosen' ? choice.node : choice.why;
  };

  test('is the one with the most data, once all have reported', () => {
    expect(chosen(empty('n1'), withData('n3', ''))).toBe('too-few');
    expect(chosen(empty('n1'), empty('n2'), withData('n3', ''))).toBe('n3');
    expect(chosen(withData('n1', '0-1-5'), empty('n2'), withData('n3', '0-1-7'))).toBe('n3');
  });

  test('is any of them if none has data', () => {
    expect(chosen(empty('n3'), empty('n1'))).toBe('no-data');
    expect(chosen(empty('n3'), empty('n1'), empty('n2'))).toBe('n1');
  });

  test('is chosen again if it was recorded as primary but stopped before its first write', () => {
    const since = positionAfterPromotion(positionOf('', ''), 1_000_001);
    const record = replication.promotedRecord(undefined, { node: 'n2', atMs: 0, since });
    const reports = [empty('n1'), withData('n2', ''), empty('n3')].map((each) => ({ ...each, cutAt: 1 }));
    expect(choosePrimary(context, record, reports)).toMatchObject({ kind: 'chosen', node: 'n2' });
  });

  test('is neither of two replicas whose data may be unrelated', () => {
    expect(chosen(withData('n1', ''), empty('n2'), withData('n3', ''))).toBe('unrelated');
    expect(chosen(withData('n1', ''), empty('n2'), withData('n3', '0-1-1'))).toBe('unrelated');
    expect(chosen(withData('n1', '0-1-5'), empty('n2'), withData('n3', '0-2-7'))).toBe('unrelated');
  });

  test('is the server that wrote the data, and neither of two that wrote under the same server ID', () => {
    const original = (node: string, gtid: string) => ({ ...withData(node, gtid), verified: true as const });
    expect(chosen(empty('n1'), withData('n2', '0-1-5'), original('n3', '0-1-5'))).toBe('n3');
    expect(chosen(empty('n1'), original('n2', '0-1-7'), original('n3', '0-1-5'))).toBe('unrelated');
  });

  test('waits only for the nodes that have not reported', () => {
    const choice = choosePrimary(context, undefined, [empty('n1'), withData('n3', '')], ['n1', 'n2', 'n3']);
    expect(choice.kind === 'refused' && refusalText(choice, undefined)).toMatch(
      /waiting for n2 .*lower clone-max/,
    );
  });
});

test('programs are looked up in bindir and its sibling directories, and only clients also in PATH', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mariadb-'));
  const place = (name: string) => {
    mkdirSync(join(directory, name, '..'), { recursive: true });
    writeFileSync(join(directory, name), '', { mode: 0o755 });
    return join(directory, name);
  };
  const context = withFlavor(
    new AgentContext({
      parameters: { bindir: join(directory, 'new/sbin') } as Context['parameters'],
      operation: 'start',
      environment: { PATH: join(directory, 'old') },
      log: () => undefined,
    }),
    MARIADB,
  );
  for (const name of ['mariadbd', 'mariadb', 'mariadb-dump']) place(`old/${name}`);
  expect(() => findProgram(context, 'mariadbd')).toThrow('cannot find mariadbd in');
  const own = ['new/sbin/mariadbd', 'new/bin/mariadb', 'new/scripts/mariadb-install-db'].map(place);
  expect(own.map((path) => findProgram(context, basename(path)))).toEqual(own);
  expect(findProgram(context, 'mariadb-dump')).toBe(join(directory, 'old/mariadb-dump'));
  rmSync(directory, { recursive: true });
});

const needs = { root: isRoot, MariaDB: existsSync('/usr/sbin/mariadbd') };

describe.skipIf(isMissing(needs, 'a server of MariaDB'))('SQL statements for a MariaDB server', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mariadb-'));
  const socket = join(directory, 'sock');
  let server: ChildProcess;

  beforeAll(async () => {
    sh(`chown mysql ${directory}`);
    const place = ['--no-defaults', `--datadir=${directory}/data`, '--user=mysql'];
    sh(`mariadb-install-db ${place.join(' ')} --skip-test-db`);
    const options = [`--socket=${socket}`, '--skip-networking', `--log-bin=${directory}/log/bin`];
    const smallLogDisk = 'mkdir "$0" && mount -t tmpfs -o size=1m tmpfs "$0" && exec /usr/sbin/mariadbd "$@"';
    server = spawn('unshare', ['-m', 'sh', '-c', smallLogDisk, `${directory}/log`, ...place, ...options], {
      stdio: 'ignore',
    });
    while (!existsSync(socket)) await new Promise((resolve) => setTimeout(resolve, 100));
  }, 60_000);

  afterAll(async () => {
    const exited = new Promise((resolve) => server.once('exit', resolve));
    server.kill('SIGKILL');
    await exited;
    rmSync(directory, { recursive: true });
  });

  /** Returns a client for which the server's variables that match have this value. */
  function sqlWith(variables: RegExp, value: string): Sql {
    const parameters = { socket, admin_user: 'root', admin_password: '' } as Context['parameters'];
    const environment = { PATH: process.env.PATH };
    const context = new AgentContext({ parameters, operation: 'monitor', environment, log: () => undefined });
    return new (class extends Sql {
      override rows(statements: string) {
        return super.rows(statements.replace(variables, quoted(value)));
      }
    })(withFlavor(context, MARIADB));
  }

  test('are not passed as command-line arguments, which every local user can see', async () => {
    const seen = join(directory, 'arguments');
    const client = sh('command -v mariadb').trim();
    writeFileSync(join(directory, 'mariadb'), `#!/bin/sh\necho "$*" > ${seen}\nexec ${client} "$@"\n`, {
      mode: 0o755,
    });
    const context = withFlavor(
      new AgentContext({
        parameters: { socket, admin_user: 'root', admin_password: '' } as Context['parameters'],
        operation: 'monitor',
        environment: { PATH: `${directory}:${process.env.PATH}` },
        log: () => undefined,
      }),
      MARIADB,
    );
    const statements = `set @word=${quoted("it's a \\secret")};\nselect @word as word; select 2 as two`;
    expect(await new Sql(context).query(statements)).toEqual({ word: "it's a \\secret", two: '2' });
    expect(readFileSync(seen, 'utf8')).not.toContain('secret');
    await expect(new Sql(context).query('select 1; nonsense; select 3')).rejects.toThrow('syntax');
  });

  // Since MariaDB 12.0, read_only is an enumeration, and a query returns the name of its value.
  test.each([
    ['OFF', true],
    ['ON', false],
    ['NO_LOCK', false],
    ['NO_LOCK_NO_ADMIN', false],
  ])('show whether it is writable if read_only is %s', async (value, isWritable) => {
    const state = await readState(sqlWith(/@@global\.read_only/g, value));
    expect(state.isWritable).toBe(isWritable);
  });

  test('do not guess the meaning of another value of read_only', async () => {
    await expect(readState(sqlWith(/@@global\.read_only/g, 'SOMETIMES'))).rejects.toThrow('read-only');
  });

  test('show that semi-synchronous replication is enabled if its variables are ON', async () => {
    const state = await readState(sqlWith(/@@global\.rpl_semi_sync_\w+_enabled/g, 'ON'));
    expect(state).toMatchObject({ waits: true, acknowledges: true });
  });

  test('reach a remote server that has no certificate', async () => {
    const elsewhere = createServer((connection) => connection.end()).listen(0, '127.0.0.1');
    await once(elsewhere, 'listening');
    const { port } = elsewhere.address() as AddressInfo;
    const parameters = { port, replication_user: 'r', replication_password: '' } as Context['parameters'];
    const environment = { PATH: process.env.PATH };
    const context = withFlavor(
      new AgentContext({ parameters, operation: 'monitor', environment, log: () => undefined }),
      MARIADB,
    );
    const sql = new Sql(context, '127.0.0.1');
    expect(sql.connection.args).toContain('--skip-ssl-verify-server-cert');
    // This error shows that the client accepted the option and opened the connection.
    await expect(sql.query('select 1')).rejects.toThrow('Lost connection');
    elsewhere.close();
  });

  test('can address a server that the cluster did not start, found by its data directory', () => {
    expect(serverOn(`${directory}/data/`)).toBe(server.pid);
    expect(serverOn(directory)).toBeUndefined();
  });

  test('close the existing client connections, even while new ones keep arriving', async () => {
    const client = `mariadb --no-defaults -S ${socket} -uroot -e`;
    const datadir = join(directory, 'data');
    const parameters = { socket, datadir, admin_user: 'root', admin_password: '' } as Context['parameters'];
    const environment = { PATH: process.env.PATH };
    const context = withFlavor(
      new AgentContext({
        parameters,
        operation: 'promote',
        environment,
        log: () => undefined,
      }),
      MARIADB,
    );
    const old = spawn('sh', ['-c', `${client} 'select sleep(60)'`], { stdio: 'ignore' });
    const exited = new Promise((resolve) => old.once('exit', resolve));
    const connected = `select count(*) as number from information_schema.processlist where info like 'select sleep(60)'`;
    await expect.poll(async () => (await new Sql(context).query(connected)).number).toBe('1');
    const loop = `while :; do ${client} 'select sleep(0.3)'; done`;
    const others = ['', ''].map(() => spawn('sh', ['-c', loop], { stdio: 'ignore', detached: true }));
    try {
      await closeClients(context, new Sql(context));
      expect(await exited).toBe(1);
    } finally {
      for (const { pid } of others) process.kill(-pid!, 'SIGKILL');
    }
  }, 50_000);

  test('tell a backup of this database from one of another with the same GTIDs', async () => {
    const sql = sqlWith(/^$/, '');
    const row = await sql.query(`set server_id = 1000001; flush engine logs; show master status;
      select @@gtid_binlog_pos as gtid`);
    const backup = { file: row.File ?? '', offset: BigInt(row.Position ?? ''), gtid: row.gtid ?? '' };
    await requireKnownSource([sql], backup);
    const other = { ...backup, offset: backup.offset - 7n };
    await expect(requireKnownSource([sql], other)).rejects.toThrow('may be of another database');
  });

  test('show that the GTID position is not durable while a commit waits for disk space', async () => {
    const parameters = { socket, admin_user: 'root', admin_password: '' } as Context['parameters'];
    const environment = { PATH: process.env.PATH };
    const sql = new Sql(
      withFlavor(
        new AgentContext({ parameters, operation: 'monitor', environment, log: () => undefined }),
        MARIADB,
      ),
    );
    await sql.query('create database app; create table app.large (data longtext)');
    const before = await readState(sql);
    expect(await isPositionDurable(sql)).toBe(true);
    void sql.query("set binlog_format = row; insert into app.large values (repeat('x', 2e6))").catch(String);
    await expect.poll(async () => (await readState(sql)).gtid, { timeout: 20_000 }).not.toBe(before.gtid);
    expect([await isPositionDurable(sql), await isPositionDurable(sql)]).toEqual([false, false]);
    const blocked = "select count(*) as number from information_schema.processlist where info like 'show%'";
    expect(await sql.query(blocked)).toEqual({ number: '1' });
  }, 50_000);
});

describe('the evidence that a replica has kept its relay log', () => {
  const withThreads = (threads: ReplicationState['threads']) => ({ threads }) as ReplicationState;

  test('holds while one of its replication threads is still running', () => {
    for (const threads of [{ io: '7', sql: '8' }, { sql: '8' }, { io: '7', sql: '21' }])
      expect(isProofValid('7,8', withThreads(threads))).toBe(true);
  });

  test('is void once both threads have stopped, or if the report has none', () => {
    for (const threads of [{}, { io: '20', sql: '21' }])
      expect(isProofValid('7,8', withThreads(threads))).toBe(false);
    expect(isProofValid('idle', withThreads({ io: '7', sql: '8' }))).toBe(false);
    expect(isProofValid(undefined, withThreads({}))).toBe(false);
  });
});

test('a primary never gets a server ID that was used before, even without the replication record', () => {
  const adopted = positionOf('0-1-9', '0-1-9');
  const used = positionOf('0-1-9,0-1000001-20,0-1000002-30', '0-1000002-30');
  expect(primaryServerId(undefined, [adopted, undefined], 0)).toBe(1_000_001);
  // Two new databases get different histories.
  expect(primaryServerId(undefined, [adopted], 0.5)).not.toBe(primaryServerId(undefined, [adopted], 0.6));
  expect(primaryServerId({ term: 2, since: used }, [used], 0.5)).toBe(1_000_003);
  const first = primaryServerId(undefined, [used], 0.25);
  expect(first).toBeGreaterThan(1_500_000);
  expect(primaryServerId(undefined, [used], 0.75)).not.toBe(first);
  // The new replication record starts again at term 1.
  expect(primaryServerId({ term: 1, since: positionAfterPromotion(used, first) }, [used], 0)).toBe(first + 1);
});
