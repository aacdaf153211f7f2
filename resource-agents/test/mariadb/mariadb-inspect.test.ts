// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentContext, executeAction, type ReplicationBoard } from '@holdfast/agent-sdk';
import { replicaReportFromText } from '@holdfast/replication';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { MARIADB } from '../../ocf/mariadb/flavor.ts';
import { mariadb } from '../../ocf/mariadb/mariadb.ts';
import type { Context } from '../../ocf/mariadb/parameters.ts';
import { withFlavor } from '../../shared/mysql-family/flavor.ts';
import { checkBeforeStart } from '../../shared/mysql-family/inspect.ts';
import { isMissing, isRoot, sh } from '../built-agents.ts';

const needs = { root: isRoot, MariaDB: existsSync('/usr/sbin/mariadbd') };

describe.skipIf(isMissing(needs, 'inspection of MariaDB'))('a MariaDB server outside the cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mariadb-'));
  const [datadir, socket, config] = [`${directory}/my_data`, `${directory}/sock`, `${directory}/my.cnf`];
  const environment = {
    PATH: `${directory}:${process.env.PATH}`,
    OCF_RESOURCE_INSTANCE: 'db',
    HA_RSCTMP: join(directory, 'run'),
    OCF_RESKEY_config: config,
    OCF_RESKEY_socket: socket,
    OCF_RESKEY_replication_password: 'secret',
  };
  const run = (action: string, more = {}) =>
    executeAction(mariadb, { action, environment: { ...environment, ...more }, log: () => undefined });
  const inspect = async (path = datadir) =>
    replicaReportFromText('', (await run('inspect', { OCF_RESKEY_datadir: path })).output?.trim() ?? '');
  const start = async () => {
    const server = spawn('/usr/sbin/mariadbd', [`--defaults-file=${config}`], { stdio: 'ignore' });
    onTestFinished(() => void server.kill('SIGKILL'));
    await expect.poll(() => existsSync(socket), { timeout: 30_000 }).toBe(true);
    return (signal: NodeJS.Signals) => server.kill(signal) && once(server, 'exit');
  };

  beforeAll(() => {
    const settings = `datadir=${datadir} socket=${socket} user=mysql skip_networking log_bin binlog_ignore_db=x`;
    writeFileSync(config, `[mysqld]\n${settings.replaceAll(' ', '\n')}\n`);
    writeFileSync(join(directory, 'systemctl'), '#!/bin/sh\necho mariadb.service enabled\n', { mode: 0o755 });
    sh(`chown mysql ${directory}; mariadb-install-db --no-defaults --datadir=${datadir} --user=mysql`);
  }, 60_000);
  afterAll(() => rmSync(directory, { recursive: true }));

  test('is inspected while it runs and after a shutdown, but has no known position after a crash', async () => {
    let stop = await start();
    sh(`mariadb --no-defaults -S ${socket} -e 'create database a; create database b'`);
    const running = await inspect();
    expect(running).toMatchObject({ role: 'primary', shown: '0-1-2', unit: 'transactions' });
    expect(running?.hazards?.join()).toMatch(/^binlog_ignore_db is set.*mariadb.service is enabled/);
    await stop('SIGTERM');
    expect(await inspect()).toMatchObject({ role: 'replica', position: running?.position });
    stop = await start();
    await stop('SIGKILL');
    const crashed = await inspect();
    expect(crashed?.position).toBeUndefined();
    expect(crashed?.trouble).toContain('not shut down cleanly');
  }, 90_000);

  test('gets a note if its version is newer than the tested ones', async () => {
    expect((await inspect())?.notes).toBeUndefined();
    const server = join(directory, 'mariadbd');
    const newer = `/usr/sbin/mariadbd "$@" | sed 's/ Ver [0-9.]*/ Ver 99.3.2/'`;
    writeFileSync(server, `#!/bin/sh\n${newer}\n`, { mode: 0o755 });
    onTestFinished(() => rmSync(server));
    expect((await inspect())?.notes).toEqual([expect.stringContaining('MariaDB 99.3 is untested')]);
  });

  test('is not replaced by a new database if the resource names no data directory', async () => {
    const empty = await inspect(join(directory, 'other'));
    expect(empty?.role).toBe('empty');
    expect(empty?.hazards?.join()).toContain(`datadir=${datadir}`);
    const parameters = { datadir: join(directory, 'default'), config, options: '' } as Context['parameters'];
    const context = withFlavor(
      new AgentContext({
        parameters,
        operation: 'start',
        environment,
        log: () => undefined,
      }),
      MARIADB,
    );
    const check = (record: unknown) =>
      checkBeforeStart(context, { readRecord: async () => record } as ReplicationBoard);
    await expect(check(undefined)).rejects.toThrow(`datadir=${datadir}, but the resource uses`);
    // A database that already runs in the default directory keeps running.
    await check({});
  });
});
