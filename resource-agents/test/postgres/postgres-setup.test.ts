// @module-tag system

import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentContext, parameter } from '@holdfast/agent-sdk';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ManagedSection } from '../../ocf/postgres/managed-section.ts';
import { isUnused } from '../../ocf/postgres/packaged-cluster.ts';
import { type Context, PARAMETERS } from '../../ocf/postgres/parameters.ts';
import { confirmLogin, createApplication, nextLogin } from '../../ocf/postgres/roles.ts';
import { initdb } from '../../ocf/postgres/setup.ts';
import { dissolveShared, writePassword } from '../../ocf/postgres/shared-configuration.ts';
import { versions } from '../../ocf/postgres/upgrade-host.ts';
import { makeDatabase } from '../../shared/database/new-database.ts';
import { runAsServerUser } from '../../shared/database/server-programs.ts';
import { isRoot } from '../built-agents.ts';

describe.skipIf(!isRoot)('a new database', { timeout: 120_000 }, () => {
  let directory = '';
  let pgdata = '';
  let context: Context;

  async function run(program: string, ...args: string[]): Promise<void> {
    const { code, stderr } = await runAsServerUser(context, program, args, 60_000);
    expect(code, stderr).toBe(0);
  }
  const start = () =>
    run('pg_ctl', 'start', '-D', pgdata, '-l', `${pgdata}/log`, '-o', `-h '' -k ${pgdata} -c fsync=off`);
  const stop = (mode: string) => run('pg_ctl', 'stop', '-D', pgdata, '-m', mode);
  const sql = (statement: string, database = 'postgres') =>
    run('psql', '-h', pgdata, '-Xqc', statement, database);

  beforeEach(async () => {
    directory = realpathSync(mkdtempSync(join(tmpdir(), 'postgres-setup-')));
    chmodSync(directory, 0o755);
    pgdata = join(directory, 'main');
    const parameters = parameter.readParameters(PARAMETERS, (name) =>
      name === 'pgdata' ? pgdata : undefined,
    );
    context = new AgentContext({
      parameters,
      operation: 'setup',
      environment: process.env,
      log: () => undefined,
    });
    await makeDatabase(context, (_, staging) => initdb(context, staging));
  });

  afterEach(async () => {
    await runAsServerUser(context, 'pg_ctl', ['stop', '-D', pgdata, '-m', 'immediate']);
    rmSync(directory, { recursive: true });
  });

  test("has only files of the server's user, because pg_rewind must be able to overwrite them", () => {
    const { uid } = statSync(pgdata);
    expect(readdirSync(pgdata).filter((name) => statSync(join(pgdata, name)).uid !== uid)).toEqual([]);
  });

  test('a rotation keeps what belongs to the login, whichever of the two it was changed on', async () => {
    const ask = async (login: string) => {
      const statement = `select current_user, current_setting('timezone'), current_setting('search_path'),
        current_setting('work_mem'), current_setting('shop.tenant', true), rolconnlimit, rolreplication
        from pg_roles where rolname = session_user`;
      const args = ['-h', pgdata, '-U', login, '-XAtc', statement, 'app'];
      const { stdout, stderr } = await runAsServerUser(context, 'psql', args);
      return `${stdout}${stderr}`.trim();
    };
    const rotate = async () => {
      const { login = '' } = (await nextLogin(context, 'secret')) ?? {};
      await confirmLogin(context, 'app', login);
      return ask(login);
    };
    writeFileSync(join(pgdata, 'pg_hba.conf'), 'local all all trust\n');
    await start();
    await createApplication(context, 'app', 'secret');
    await confirmLogin(context, 'app', 'app');
    await sql(`alter role app set timezone = 'America/New_York'; alter role app set shop.tenant = 'o''neil';
      alter role app in database app set search_path = "$user", "My, Shop"; alter role app replication connection limit 7`);
    expect(await rotate()).toBe(`app|America/New_York|"$user", "My, Shop"|4MB|o'neil|7|t`);
    await sql(`alter role app_2 set timezone = 'Asia/Tokyo'; alter role app_2 reset shop.tenant;
      alter role app set work_mem = '9MB'; alter role app noreplication nologin connection limit 0`);
    const changed = 'app|Asia/Tokyo|"$user", "My, Shop"|9MB||7|f';
    // A command that is interrupted before it shows the password is repeated.
    await nextLogin(context, 'unseen');
    expect([await rotate(), await rotate(), await rotate()]).toEqual([changed, changed, changed]);
  });

  test.each(['\n', '\r'])('a password with %j is not written to .pgpass', async (character) => {
    const parameters = { ...context.parameters, replication_password: `one${character}two` };
    const own = new AgentContext<typeof PARAMETERS>({
      parameters,
      operation: 'setup',
      environment: {},
      log: () => undefined,
    });
    // No user has this ID, so that no file of the host can be changed.
    await expect(writePassword(own, { uid: 2 ** 31 - 2, gid: 0 })).rejects.toThrow('line break');
  });

  const contextWith = (more: Partial<Context['parameters']>) =>
    new AgentContext<typeof PARAMETERS>({
      parameters: { ...context.parameters, ...more },
      operation: 'setup',
      environment: { PATH: process.env.PATH, OCF_RESOURCE_INSTANCE: 'released', HA_RSCTMP: directory },
      log: () => undefined,
    });

  test.each([
    ['replicator', 'host all "replicator" all reject\n'],
    ['holdfast_released', ''],
  ])('a removal leaves the role %s no login from the network', async (role, expected) => {
    const path = join(pgdata, 'pg_hba.conf');
    writeFileSync(path, '');
    new ManagedSection(path, { resource: 'released', place: 'first', owner: statSync(pgdata) }).write([
      `host postgres "${role}" samehost scram-sha-256`,
      `host all "${role}" all reject`,
      `host all "${role}_admin" all reject`,
    ]);
    await dissolveShared(contextWith({ replication_user: role }));
    expect(readFileSync(path, 'utf8')).toBe(expected);
  });

  test("root does not run the programs, which the server's user may be able to replace", async () => {
    for (const name of ['pg_ctl', 'postgres'])
      writeFileSync(join(directory, name), '#!/bin/sh\necho "(PostgreSQL) $(id -u)"\n', { mode: 0o755 });
    const { installed } = await versions(contextWith({ bindir: directory }));
    expect(installed).toBe(String(statSync(pgdata).uid));
  });

  // Autovacuum does this a minute after the first start. The statistics take object IDs for their long values.
  test('is unused after ANALYZE, but not after a crash', async () => {
    await start();
    await sql('analyze', 'template1');
    expect(await isUnused(context)).toBe(true);
    await stop('fast');
    expect(await isUnused(context)).toBe(true);
    await start();
    await stop('immediate');
    expect(await isUnused(context)).toBe(false);
  });

  test('is used as long as it has any object, even one without a file', async () => {
    await start();
    for (const [create, drop, database] of [
      ['create role shop', 'drop role shop'],
      ['create schema shop', 'drop schema shop'],
      ['create view answer as select 42', 'drop view answer', 'template1'],
      ["select lo_from_bytea(7, 'x')", 'select lo_unlink(7)'],
    ] as const) {
      await sql(create, database);
      expect(await isUnused(context), create).toBe(false);
      await stop('fast');
      expect(await isUnused(context), `${create}, stopped`).toBe(false);
      await start();
      await sql(drop, database);
      expect(await isUnused(context), drop).toBe(true);
    }
  });
});
