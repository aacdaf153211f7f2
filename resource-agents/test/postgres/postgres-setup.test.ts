// @module-tag system

import { chmodSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentContext, parameter } from '@holdfast/agent-sdk';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { isUnused } from '../../ocf/postgres/packaged-cluster.ts';
import { type Context, PARAMETERS } from '../../ocf/postgres/parameters.ts';
import { initdb } from '../../ocf/postgres/setup.ts';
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
