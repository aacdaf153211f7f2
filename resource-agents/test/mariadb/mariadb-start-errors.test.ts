// @module-tag system

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executeAction } from '@holdfast/agent-sdk';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { mariadb } from '../../ocf/mariadb/mariadb.ts';
import { installationProblem } from '../../shared/mysql-family/data-directory.ts';

/** Some of the files in a new data directory of MySQL 8.4.2 and 9.6.0. */
const FILES_OF_MYSQL = ['auto.cnf', 'ibdata1', 'mysql.ibd', 'undo_001', 'undo_002'];
const PROGRAMS = ['mariadbd', 'mariadb-install-db', 'mariadb', 'mariadb-dump'];

const directory = mkdtempSync(join(tmpdir(), 'mariadb-refusals-'));
const datadir = join(directory, 'data');

beforeAll(() => {
  for (const each of ['of-mariadb', 'of-mysql', 'data/mysql'])
    mkdirSync(join(directory, each), { recursive: true });
  // The programs are empty files, so any step that depends on running them fails.
  for (const name of PROGRAMS) writeFileSync(join(directory, 'of-mariadb', name), '', { mode: 0o755 });
  writeFileSync(join(directory, 'of-mysql/mysqld'), '', { mode: 0o755 });
  for (const name of FILES_OF_MYSQL) writeFileSync(join(datadir, name), '');
});
afterAll(() => rmSync(directory, { recursive: true }));

function start(bindir: string): ReturnType<typeof executeAction> {
  const environment = {
    OCF_RESOURCE_INSTANCE: 'db',
    HA_RSCTMP: join(directory, 'run'),
    OCF_RESKEY_bindir: join(directory, bindir),
    OCF_RESKEY_datadir: datadir,
    OCF_RESKEY_socket: join(directory, 'sock'),
    OCF_RESKEY_replication_password: 'secret',
  };
  return executeAction(mariadb, { action: 'start', environment, log: () => undefined });
}

test('start leaves a MySQL data directory untouched', async () => {
  const before = readdirSync(directory, { recursive: true });
  const { code, reason } = await start('of-mariadb');
  expect(reason).toContain(`${datadir} contains a MySQL database, which MariaDB cannot read`);
  expect(code).toBe(2);
  expect(readdirSync(directory, { recursive: true })).toEqual(before);
});

test('start reports that the server binary is MySQL, not MariaDB', async () => {
  const reason = `${join(directory, 'of-mysql/mysqld')} is a MySQL server: use ocf:holdfast:mysql`;
  expect(await start('of-mysql')).toEqual({ code: 5, reason });
});

test("a failed initialization is explained by the server's error, or else by the installer's", () => {
  const own = 'FATAL ERROR: Could not find /usr/share/mariadb/fill_help_tables.sql';
  expect(installationProblem(`\n${own}\n\nIf you compiled from source`)).toBe(own.slice(13));
  const server =
    "2026-12-24  8:19:30 0 [ERROR] Can't create test file '/srv/mysql/m1.lower-test' (Errcode: 13)";
  expect(installationProblem(`${server}\nInstallation of system tables failed!`)).toBe(server.slice(30));
  expect(installationProblem('Killed')).toBeUndefined();
});
