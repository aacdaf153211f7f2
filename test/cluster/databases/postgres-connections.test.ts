// @module-tag soak

import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`passwords and connection limits of PostgreSQL: skipped, ${reason}`);

const MAX_CONNECTIONS = 10;
/** The default of `superuser_reserved_connections`. */
const RESERVED = 3;
/** Time for several monitors. */
const MONITORS_MS = 7000;
/** The nodes share the home directory of the system user, so each has its password file on its own disk. */
const PASSFILE = '/srv/pg/pgpass';
const SETUP = `
cd /srv/pg/data && echo 'max_connections = ${MAX_CONNECTIONS}' >> postgresql.conf &&
sed -i '1i host all,replication replicator 10.77.0.0/16 scram-sha-256' pg_hba.conf &&
printf '%s\\n' "$@" | su postgres -c '${PROGRAMS}/postgres --single -D /srv/pg/data -c exit_on_error=on postgres'`;
const ROLES = [
  'create role application login',
  "create role replicator login replication password 'first'",
  'grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), ' +
    'pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) to replicator',
];

function writePassword(machine: Machine, password: string): Promise<string> {
  const script = `umask 077 && echo "*:*:*:replicator:$0" > ${PASSFILE} && chown postgres ${PASSFILE}`;
  return machine.script(script, password);
}

describe.skipIf(reason)('passwords and connection limits of PostgreSQL', () => {
  const databases = new DatabaseCluster({
    ...holdfastPostgres,
    configuration: holdfastPostgres.configuration.replace(
      'params ',
      `params replication_user=replicator conninfo="connect_timeout=5 passfile=${PASSFILE}" `,
    ),
    prepare: async (cluster) => {
      await holdfastPostgres.prepare(cluster);
      await cluster.machines[0]?.script(SETUP, 'setup', ...ROLES);
      for (const machine of cluster.machines) await writePassword(machine, 'first');
    },
  });
  const { cluster } = databases;
  const sql = async (machine: Machine, statement: string) =>
    (await machine.exec(...holdfastPostgres.client(), '-c', statement)).trim();
  const serverPids = () => Promise.all(cluster.machines.map(({ name }) => databases.serverPid(name)));
  const streams = (primary: Machine) =>
    sql(primary, "select count(*) from pg_stat_replication where state = 'streaming'");
  const awaitHealthy = () =>
    until('a primary with two synchronous standbys', 120_000, async () => {
      const primary = cluster.machine(await databases.ready());
      const text = await primary.holdfast('db status');
      if (text.match(/; synchronous$/gm)?.length !== 2 || (await streams(primary)) !== '2')
        throw new Error(text);
      return primary;
    });

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40));
  });

  test('exhausted connections cause neither a failover nor a restart', async () => {
    const primary = await awaitHealthy();
    const before = await serverPids();
    const sessions: ChildProcess[] = [];
    const psql = (user: string) =>
      [`${PROGRAMS}/psql`, `host=/srv/pg/socket dbname=postgres user=${user}`] as const;
    const connect = (user: string) =>
      new Promise<void>((resolve) => {
        const session = primary.spawnInteractive(...psql(user));
        session.stdout?.once('data', () => {
          sessions.push(session);
          resolve();
        });
        session.once('close', () => resolve());
        session.stdin?.write('select 1;\n');
      });
    // A monitor may hold the last free connection for a moment.
    const fill = (user: string, count: number) =>
      until(`${count} sessions`, 60_000, async () => {
        await connect(user);
        return sessions.length === count;
      });
    try {
      await fill('application', MAX_CONNECTIONS - RESERVED);
      await expect(primary.exec(...psql('application'), '-c', 'select 1')).rejects.toThrow(
        'connection slots',
      );
      await pause(MONITORS_MS);
      await fill('postgres', MAX_CONNECTIONS);
      await expect(sql(primary, 'select 1')).rejects.toThrow('too many clients');
      await pause(MONITORS_MS);
      expect(sessions.filter(({ exitCode }) => exitCode !== null)).toEqual([]);
    } finally {
      for (const session of sessions) session.stdin?.end();
    }
    expect((await awaitHealthy()).name).toBe(primary.name);
    expect(await serverPids()).toEqual(before);
  });

  test('a former primary is rewound although the commits that wait for it have used up the connections', async () => {
    const former = await awaitHealthy();
    const [primary, absent] = cluster.machines.filter((each) => each !== former) as [Machine, Machine];
    await sql(former, 'create table orders (id int); grant all on orders to application');
    await former.holdfast(`node standby ${absent.name} --wait 1min`);
    await until('a successor', 60_000, async () =>
      (await former.holdfast('db status')).includes(`commits wait for ${primary.name}`),
    );
    cluster.power.keepsOff.add(former.name);
    await cluster.powerOff(former);
    const insert = `timeout -s KILL 0.3 ${PROGRAMS}/psql -h /srv/pg/socket -U application postgres -c 'insert into orders values (1)'`;
    const retrying = primary.spawnInteractive('sh', '-c', `until ${insert}; do sleep 0.1; done`);
    await until('no free connection', 60_000, async () => {
      const waiting = await sql(
        primary,
        "select count(*) from pg_stat_activity where wait_event = 'SyncRep'",
      );
      return Number(waiting) >= MAX_CONNECTIONS - RESERVED;
    });
    cluster.power.keepsOff.delete(former.name);
    await cluster.boot(former);
    await until('an acknowledged commit', 90_000, () => retrying.exitCode === 0);
    await primary.holdfast(`node online ${absent.name}`);
    expect((await awaitHealthy()).name).toBe(primary.name);
  });

  test('a changed replication password needs no restart, and a failover works with it', async () => {
    const primary = await awaitHealthy();
    const before = await serverPids();
    await sql(primary, "alter role replicator password 'second'");
    expect(await streams(primary)).toBe('2');
    await sql(primary, 'select pg_terminate_backend(pid) from pg_stat_replication');
    await until('the old password to be refused', 30_000, () =>
      readFileSync(join(primary.disk, 'pg/data/startup.log'), 'utf8').includes(
        'password authentication failed',
      ),
    );
    await until('status to show it', 30_000, async () =>
      (await primary.holdfast('db status || true')).includes(
        `the standby is not receiving WAL from ${primary.name}`,
      ),
    );
    for (const machine of cluster.machines) await writePassword(machine, 'second');
    await awaitHealthy();
    expect(await serverPids()).toEqual(before);
    expect((await databases.underWriteLoad(() => databases.killServer(primary.name))).lost).toEqual([]);
    expect((await awaitHealthy()).name).not.toBe(primary.name);
  });
});
