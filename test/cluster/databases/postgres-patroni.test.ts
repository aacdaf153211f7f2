// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, describe, expect, onTestFailed, onTestFinished, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause } from '../../harness/timing.ts';
import { DEBIAN_PROGRAMS, DebianPostgres } from './fixtures/debian-postgres.ts';
import { postgres } from './fixtures/postgres.ts';
import { WriteObserver } from './fixtures/write-observer.ts';

const ETCD = `${addressOf('link0', 3)}:2379`;
const START_ETCD = `setsid --fork etcd --data-dir /srv/etcd --listen-client-urls http://${ETCD} \
  --advertise-client-urls http://${ETCD} > /srv/etcd.log 2>&1 < /dev/null`;
/** Sets up Patroni with Debian's template, in synchronous mode and with a short loop. `$0` is the host's address. */
const START_PATRONI = `set -e; cd /
pg_dropcluster --stop 15 main
cp -a /etc/patroni /srv; mount --bind /srv/patroni /etc/patroni
printf 'etcd3:\\n  host: ${ETCD}\\n' > /etc/patroni/dcs.yml
pg_createconfig_patroni --hostip=$0 --network=10.77.0.0/16 15 main
sed -i 's/loop_wait: 10/loop_wait: 1\\n    synchronous_mode: true/' /etc/patroni/15-main.yml
start-stop-daemon --start --background --chuid postgres --make-pidfile --pidfile /run/patroni.pid \
  --output /srv/patroni.log --startas /usr/bin/patroni -- /etc/patroni/15-main.yml`;

const missing = [DEBIAN_PROGRAMS, '/usr/bin/pg_createconfig_patroni', '/usr/bin/etcd'].some(
  (each) => !existsSync(each),
);
const reason =
  namespacesSkipReason() ?? (missing ? 'postgresql, patroni or etcd-server is not installed' : undefined);
if (reason) console.warn(`the move from Patroni: skipped, ${reason}`);

describe.skipIf(reason)("PostgreSQL under Patroni, on Debian's layout", () => {
  const databases = new DebianPostgres();
  const { cluster } = databases;
  afterAll(() => cluster.close());

  test('is moved to Holdfast under load, with every commit and never two primaries', async () => {
    await databases.open({ witness: true });
    const [m1, m2] = [cluster.machine('m1'), cluster.machine('m2')];
    onTestFailed(async () =>
      console.error(cluster.logs(40), await m1.script('tail -n 30 /srv/patroni.log /var/log/postgresql/*')),
    );
    const sees = (statement: string) => expect.poll(() => databases.sql(m1, statement), { timeout: 60_000 });
    await cluster.machine('m3').script(START_ETCD);
    await m1.script(START_PATRONI, addressOf('link0', 1));
    await sees('select pg_is_in_recovery()').toBe('f');
    await m2.script(START_PATRONI, addressOf('link0', 2));
    await sees('select sync_state from pg_stat_replication').toBe('sync');
    await databases.sql(m1, 'create table t (id uuid default gen_random_uuid())');

    const observer = new WriteObserver(databases.nodes, {
      ...postgres,
      client: () => ['runuser', '-u', 'postgres', '--', ...postgres.client('/run/postgresql')],
    });
    const acknowledged: string[] = [];
    let isWriting = true;
    const writers = databases.nodes.map(async (each) => {
      for (; isWriting; await pause(50))
        await databases.sql(each, 'insert into t default values returning id').then(
          (id) => acknowledged.push(id),
          () => undefined,
        );
    });
    const stopClients = async () => {
      isWriting = false;
      observer.stop();
      await Promise.all(writers);
    };
    onTestFinished(stopClients);
    const writesContinue = () =>
      expect.poll(() => acknowledged.length, { timeout: 30_000 }).toBeGreaterThan(acknowledged.length + 10);

    await writesContinue();
    // The leader stops first, so the other Patroni would promote its replica if it were not paused.
    await databases.follow('Move from Patroni', m1);
    expect([m1, m2].map(({ name }) => observer.wasWritable(name, 0))).toEqual([true, false]);
    // This is step 2 of the setup.
    for (const each of databases.nodes)
      await each.script(
        "sed -i '1i host all,replication postgres 10.77.0.0/16 trust' /etc/postgresql/15/main/pg_hba.conf",
      );
    await databases.follow('Set up PostgreSQL by hand', m1);
    const [first, second] = await databases.healthy();
    await writesContinue();
    // Patroni has left its replication settings in postgresql.conf, so try each server in the other role.
    await first.holdfast('db switchover');
    await expect.poll(async () => (await databases.healthy())[0].name).toBe(second.name);
    await writesContinue();
    await stopClients();

    const rows = new Set((await databases.sql(second, 'table t')).split('\n'));
    expect(acknowledged.filter((id) => !rows.has(id))).toEqual([]);
    expect(observer.wasWritable(second.name, 0)).toBe(true);
    expect(observer.overlaps()).toEqual([]);
    for (const each of databases.nodes) expect(await each.script('ls /var/lib/postgresql/15')).toBe('main\n');
  });
});
