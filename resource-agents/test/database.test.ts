// @module-tag system

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';
import { PROGRAMS } from './postgres-node.ts';

const agents = new BuiltAgents();
const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };

describe.skipIf(isMissing(needs, 'a database'))('a PostgreSQL database', () => {
  const pgdata = join(agents.directory, 'pgdata');
  const parameters = { pgdata, initdb: 'yes', port: '54329', listen: '' };
  const query = (text: string) =>
    sh(
      `setpriv --reuid=postgres --regid=postgres --clear-groups psql -h ${pgdata} -p 54329 -d postgres -Atqc "${text}"`,
    ).trim();

  beforeAll(() => agents.start());
  afterAll(async () => {
    await agents.run('database', 'stop', parameters);
    await agents.stop();
  });

  test('is initialized, serves queries and keeps its data across restarts', async () => {
    await agents.checkLifecycle('database', parameters, () => {
      query('create table t (v text)');
      query("insert into t values ('kept')");
    });
    await agents.expectCode('database', 'start', parameters, 0);
    expect(query('select v from t')).toBe('kept');
    await agents.expectCode('database', 'monitor', { ...parameters, OCF_CHECK_LEVEL: '10' }, 0);
    await agents.expectCode('database', 'stop', parameters, 0);
  }, 90_000);

  test('that was killed is cleaned up, and recovers at the next start', async () => {
    await agents.expectCode('database', 'start', parameters, 0);
    query("insert into t values ('before the crash')");
    sh(`kill -9 $(head -1 ${pgdata}/postmaster.pid)`);
    // Surviving backends would block a new server, so the monitor may report a failure instead of "not running".
    expect([1, 7]).toContain((await agents.run('database', 'monitor', parameters)).rcCode);
    await agents.expectCode('database', 'stop', parameters, 0);
    await agents.expectCode('database', 'monitor', parameters, 7);
    await agents.expectCode('database', 'start', parameters, 0);
    expect(query('select count(*) from t')).toBe('2');
    await agents.expectCode('database', 'stop', parameters, 0);
  }, 90_000);

  test('whose data directory is missing fails its monitor and can be stopped', async () => {
    await agents.expectCode('database', 'start', parameters, 0);
    sh(`mv ${pgdata} ${pgdata}.gone`);
    await agents.expectCode('database', 'monitor', parameters, 1);
    await agents.expectCode('database', 'stop', parameters, 0);
    await agents.expectCode('database', 'monitor', parameters, 7);
    sh(`mv ${pgdata}.gone ${pgdata}`);
    await agents.expectCode('database', 'monitor', parameters, 7);
  }, 90_000);

  test('that refuses the query or lacks a tablespace is degraded, and does not start without the latter', async () => {
    const monitor = () =>
      agents.run(
        'database',
        'monitor',
        { ...parameters, OCF_CHECK_LEVEL: '10', CRM_meta_interval: '10000' },
        { intervalMs: 10_000 },
      );
    await agents.expectCode('database', 'start', parameters, 0);
    sh(
      `sed -i '1i local all all reject' ${pgdata}/pg_hba.conf; kill -HUP $(head -1 ${pgdata}/postmaster.pid)`,
    );
    await expect.poll(monitor).toMatchObject({ rcCode: 190, exitReason: expect.stringContaining('pg_hba') });
    sh(`sed -i 1d ${pgdata}/pg_hba.conf; kill -HUP $(head -1 ${pgdata}/postmaster.pid)`);
    sh(`ln -s ${agents.directory}/unmounted ${pgdata}/pg_tblspc/99999`);
    await expect
      .poll(monitor)
      .toMatchObject({ rcCode: 190, exitReason: expect.stringContaining('unmounted') });
    await agents.expectCode('database', 'stop', parameters, 0);
    expect((await agents.expectCode('database', 'start', parameters, 1)).exitReason).toContain(
      'mount its volume',
    );
    rmSync(`${pgdata}/pg_tblspc/99999`);
  }, 90_000);

  test('leaves alone a server in a container that has the same data directory', async () => {
    const [root, own] = [join(agents.directory, 'root'), join(agents.directory, 'contained')];
    sh(`mkdir ${root} && install -d -o postgres -m 700 ${own} && cp -a ${pgdata}/. ${own}`);
    const start = `setpriv --reuid=postgres --regid=postgres --clear-groups ${PROGRAMS}/pg_ctl start -D ${pgdata} -l ${pgdata}/log`;
    // The new root has the host's directories, and other data at the same path.
    sh(`unshare -m sh -c 'set -e; mount -t tmpfs none ${root}; cd ${root}
      for each in /bin /lib /lib64 /usr /etc /dev; do
        [ ! -e $each ] || { mkdir .$each; mount --rbind $each .$each; }; done
      mkdir -p .${pgdata}; mount --bind ${own} .${pgdata}
      chroot . ${start} -o "-k ${pgdata} -c listen_addresses="'`);
    onTestFinished(() => void sh(`kill -QUIT $(head -1 ${own}/postmaster.pid) || true`));
    await agents.expectCode('database', 'monitor', parameters, 7);
    await agents.expectCode('database', 'stop', parameters, 0);
    expect(sh(`psql -h ${own} -U postgres -Atc 'select 1' 2>&1 || true`)).toMatch(/^1$|Peer authentication/m);
  }, 90_000);

  test('that hangs fails its monitor and can be stopped', async () => {
    await agents.expectCode('database', 'start', parameters, 0);
    sh(`kill -STOP $(head -1 ${pgdata}/postmaster.pid)`);
    const result = await agents.expectCode('database', 'monitor', parameters, 1);
    expect(result.exitReason).toMatch(/does not accept connections/);
    expect((await agents.run('database', 'stop', parameters, { timeoutMs: 20_000 })).rcCode).toBe(0);
    await agents.expectCode('database', 'monitor', parameters, 7);
  }, 90_000);

  test('whose initdb was interrupted is initialized again, but never if it contains data', async () => {
    const half = { ...parameters, pgdata: join(agents.directory, 'half') };
    sh(`install -d -o postgres ${half.pgdata} ${half.pgdata}/lost+found`);
    // initdb runs the `postgres` in its own directory. This one hangs after the bootstrap, however fast the host is.
    const bindir = join(agents.directory, 'hanging');
    sh(`install -d ${bindir}; cp ${PROGRAMS}/initdb ${PROGRAMS}/pg_ctl ${bindir}`);
    const hang = 'while [ -e "$0" ]; do sleep 0.1; done; exit 1';
    const postgres = `#!/bin/sh\nif [ "$1" = --single ]; then ${hang}; fi\nexec ${PROGRAMS}/postgres "$@"\n`;
    writeFileSync(join(bindir, 'postgres'), postgres, { mode: 0o755 });
    const cut = await agents.run('database', 'start', { ...half, bindir }, { timeoutMs: 5000 });
    rmSync(bindir, { recursive: true });
    expect(cut.rcCode).toBe(1);
    const unset = await agents.expectCode('database', 'start', { ...half, initdb: 'no' }, 2);
    expect(unset.exitReason).toContain('was interrupted');
    expect(existsSync(join(half.pgdata, 'holdfast-initdb/PG_VERSION'))).toBe(true);
    await agents.expectCode('database', 'start', half, 0);
    await agents.expectCode('database', 'stop', half, 0);
    // Simulate a manual initdb that was killed early.
    sh(`rm -r ${half.pgdata}/base/[2-9]* ${half.pgdata}/global/pg_control`);
    await agents.expectCode('database', 'start', half, 0);
    await agents.expectCode('database', 'stop', half, 0);
    sh(`mkdir ${half.pgdata}/base/16384; rm -r ${half.pgdata}/base/[45] ${half.pgdata}/global/pg_control`);
    await agents.expectCode('database', 'start', half, 1);
    expect(existsSync(join(half.pgdata, 'base/16384'))).toBe(true);
  }, 90_000);

  test("finds its configuration in Debian's location and creates its socket directory", async () => {
    const name = `hf${process.pid}`;
    const directory = `/etc/postgresql/15/${name}`;
    const socket = join(agents.directory, 'run/socket');
    const splitConfig = { ...parameters, pgdata: join(agents.directory, 'apart') };
    await agents.expectCode('database', 'start', splitConfig, 0);
    await agents.expectCode('database', 'stop', splitConfig, 0);
    sh(
      `install -d ${directory}; mv ${splitConfig.pgdata}/postgresql.conf ${directory}; chmod 644 ${directory}/postgresql.conf`,
    );
    sh(`printf "data_directory = '%s'\nhba_file = '%s/pg_hba.conf'\nident_file = '%s/pg_ident.conf'\nwork_mem = 7MB\n" \
      ${splitConfig.pgdata} ${splitConfig.pgdata} ${splitConfig.pgdata} >> ${directory}/postgresql.conf`);
    try {
      await agents.expectCode('database', 'start', { ...splitConfig, socket_directory: socket }, 0);
      const psqlCommand = `psql -h ${socket} -p 54329 -d postgres -Atqc "show work_mem"`;
      expect(sh(`setpriv --reuid=postgres --regid=postgres --clear-groups ${psqlCommand}`).trim()).toBe(
        '7MB',
      );
      await agents.expectCode('database', 'stop', { ...splitConfig, socket_directory: socket }, 0);
    } finally {
      sh(`rm -r ${directory}`);
    }
  }, 90_000);

  test('with a missing data directory fails to start instead of creating it', async () => {
    const missing = { ...parameters, initdb: 'no', pgdata: join(agents.directory, 'not-mounted') };
    const result = await agents.expectCode('database', 'start', missing, 2);
    expect(result.exitReason).toContain('is not a PostgreSQL data directory');
    await agents.expectCode('database', 'monitor', missing, 7);
    await agents.expectCode('database', 'start', { ...missing, bindir: '/nowhere' }, 5);
    rmSync(join(agents.directory, 'not-mounted'), { recursive: true, force: true });
  });
});
