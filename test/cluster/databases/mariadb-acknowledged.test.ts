// @module-tag soak

import { appendFileSync, chmodSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';
import { WriteObserver } from './fixtures/write-observer.ts';

const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/mariadbd') ? undefined : 'MariaDB is not installed');
if (reason) console.warn(`acknowledged commits of MariaDB: skipped, ${reason}`);

const SETTINGS = `
event_scheduler = ON
sql_mode = NO_BACKSLASH_ESCAPES
ssl_cert = /srv/server.pem
ssl_key = /srv/server.key
`;
/** Creates one self-signed certificate for all servers. */
const CERTIFICATE = `
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=db -keyout /srv/server.key -out /srv/server.pem \
  -addext subjectAltName=IP:10.77.0.1,IP:10.77.0.2,IP:10.77.0.3 2> /dev/null`;
const SMALL_DISK = `
mv /srv/mysql /srv/mysql.before && install -d -o mysql /srv/mysql &&
mount -t tmpfs -o size=600m,uid=$(id -u mysql) tmpfs /srv/mysql && cp -a /srv/mysql.before/. /srv/mysql`;
/** Fills the data file system until 48 MB are left. */
const FILL = 'fallocate -l $(($(df --output=avail -B 1M /srv/mysql | tail -n 1) - 48))M /srv/mysql/full';

describe.skipIf(reason)('MariaDB keeps every acknowledged commit', () => {
  const databases = new DatabaseCluster({
    ...holdfastMariadb,
    configuration: holdfastMariadb.configuration.replace(
      '=replicates',
      "='repli\\cates' tls_ca=/srv/server.pem",
    ),
    prepare: async (cluster) => {
      await holdfastMariadb.prepare(cluster);
      const first = cluster.machine('m1');
      await first.script(CERTIFICATE);
      for (const { disk } of cluster.machines) {
        appendFileSync(join(disk, 'my.cnf'), SETTINGS);
        for (const name of ['server.pem', 'server.key']) {
          writeFileSync(join(disk, name), readFileSync(join(first.disk, name)));
          chmodSync(join(disk, name), 0o644);
        }
      }
    },
  });
  const { cluster } = databases;
  let observer: WriteObserver;
  const replicasOf = (primary: string) => cluster.machines.filter(({ name }) => name !== primary);
  const sql = async (machine: Machine, statement: string) =>
    (
      await machine.exec('timeout', '15', 'mariadb', '-sN', '-S/run/mysqld/mysqld.sock', '-e', statement)
    ).trim();
  const prints = (machine: Machine, command: string, text: string | RegExp) =>
    until(`"${text}" in ${command}`, 60_000, async () => {
      const output = await machine.holdfast(`${command} || true`);
      expect(output.replace(/\s+/g, ' '), output).toMatch(text);
      return true;
    });
  const awaitHealthy = async () => {
    const primary = cluster.machine(await databases.ready());
    await prints(primary, 'db status', 'commits wait for 1 of');
    await until('every node to be safe to lose', 60_000, async () =>
      /safe to lose: any one of m\d, m\d, m\d/.test(await primary.holdfast('db status')),
    );
    return primary;
  };

  /** Blocks the replicas from applying the commits that they receive. Returns a function that unblocks them. */
  async function blockReplicas(primary: string): Promise<() => void> {
    const holders = replicasOf(primary).map((each) =>
      each.spawnInteractive('mariadb', '-n', '-S/run/mysqld/mysqld.sock'),
    );
    for (const { stdin } of holders) stdin?.write('lock tables app.written read;\n');
    await pause(4000);
    return () => {
      for (const { stdin } of holders) stdin?.end();
    };
  }

  beforeAll(async () => {
    await databases.open();
    observer = new WriteObserver(cluster.machines, databases.database);
  });
  afterAll(async () => {
    observer.stop();
    await databases.close();
  });
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40));
    expect(observer.overlaps()).toEqual([]);
  });

  test('when the primary hangs while the replicas lag, and is replaced within seconds', async () => {
    const before = await awaitHealthy();
    const { lost, awayMs } = await databases.underWriteLoad(async (primary) => {
      const unblock = await blockReplicas(primary);
      await cluster.machine(primary).exec('kill', '-STOP', await databases.serverPid(primary));
      await pause(15_000);
      unblock();
    });
    expect(lost).toEqual([]);
    expect(awayMs).toBeLessThan(50_000);
    expect(await databases.promoted()).not.toBe(before.name);
  });

  test('when the primary is killed while its monitor waits for an answer, and is replaced', async () => {
    const before = await awaitHealthy();
    const { lost } = await databases.underWriteLoad(async (primary) => {
      await before.exec('kill', '-STOP', await databases.serverPid(primary));
      // The monitor interval is 2 s, and its query times out after 10 s.
      await pause(5000);
      await databases.killServer(primary);
    });
    expect(lost).toEqual([]);
    expect(await databases.promoted()).not.toBe(before.name);
  });

  test('when all nodes lose power while the replicas lag, and the replicas boot first', async () => {
    await awaitHealthy();
    const { lost } = await databases.underWriteLoad(async (primary) => {
      await blockReplicas(primary);
      await Promise.all(cluster.machines.map((machine) => cluster.powerOff(machine)));
      // The fence device would switch the primary on again.
      cluster.power.keepsOff.add(primary);
      for (const machine of replicasOf(primary)) await cluster.boot(machine);
      await pause(20_000);
      await prints(
        replicasOf(primary)[0]!,
        'status',
        new RegExp(`the reachable instances may be missing the latest commits; waiting for ${primary}(?!,)`),
      );
      await expect(databases.queryPrimary(databases.database.write.statement(0))).rejects.toThrow();
      cluster.power.keepsOff.clear();
      await cluster.boot(cluster.machine(primary));
    });
    expect(lost).toEqual([]);
  });

  test('when the replicas have stopped with an error, which the status reports', async () => {
    await awaitHealthy();
    const { lost } = await databases.underWriteLoad(async (name) => {
      const primary = cluster.machine(name);
      const create = 'set sql_log_bin=0; create table app.scratch (a int)';
      await sql(primary, `${create}; set sql_log_bin=1; insert into app.scratch values (1)`);
      await prints(
        primary,
        'status',
        new RegExp(`A failure of ${name} would (stop vip and )?leave db without a promoted instance`),
      );
      await prints(primary, 'status', "Table 'app.scratch' doesn't exist");
      await prints(primary, `node standby ${name} --dry-run 2>&1`, 'no replica of db can take over');
      await pause(5000);
      await cluster.powerOff(primary);
      await until('the primary to be promoted again', 120_000, async () => {
        const promoted = await databases.promoted();
        return (
          primary.poweredOn &&
          promoted !== undefined &&
          (await sql(cluster.machine(promoted), 'select 1')) === '1'
        );
      });
      for (const replica of replicasOf(name)) await sql(replica, create);
    });
    expect(lost).toEqual([]);
    await awaitHealthy();
  });

  test('and promotes a replica that was stopped cleanly, without the old primary', async () => {
    const primary = await awaitHealthy();
    await primary.holdfast(`node standby ${primary.name}`);
    const next = await until('another primary', 60_000, async () => {
      const promoted = await databases.promoted();
      return promoted !== undefined && promoted !== primary.name && cluster.machine(promoted);
    });
    await prints(next, 'db status', /commits wait for m\d .*; synchronous safe to lose/);
    await next.holdfast('resource stop db');
    await next.holdfast(`node standby ${next.name}`);
    await next.holdfast('resource start db --wait 0');
    await until('the third node to be promoted', 90_000, () => databases.promoted());
    await next.holdfast(`node online ${primary.name} ${next.name}`);
  });

  test('and runs scheduled events on the primary only, across a switchover', async () => {
    const first = await awaitHealthy();
    await sql(
      first,
      `create table app.ticks (at timestamp(6));
       create event app.tick on schedule every 1 second do insert into app.ticks values (now(6));
       create event app.paused on schedule every 1 second disable do drop table app.ticks`,
    );
    await pause(8000);
    const asides = () => readdirSync(first.disk).filter((name) => name.includes('.aside-'));
    const before = asides();
    await first.holdfast(`node standby ${first.name}`);
    await until(
      'another primary',
      60_000,
      async () => ![undefined, first.name].includes(await databases.promoted()),
    );
    await first.holdfast(`node online ${first.name}`);
    const next = await awaitHealthy();
    expect(next.name).not.toBe(first.name);
    const ticks = async () => Number(await sql(next, 'select count(*) from app.ticks'));
    const counted = await ticks();
    await until('more ticks', 20_000, async () => (await ticks()) > counted + 2);
    const paused = "select status = 'ENABLED' from information_schema.events where event_name = 'paused'";
    expect([await sql(next, paused), asides()]).toEqual(['0', before]);
  });

  test('and releases a commit whose acknowledgement was lost', async () => {
    const primary = await awaitHealthy();
    await sql(primary, 'create table app.released (a int)');
    const reconnect = (acknowledges: string) =>
      Promise.all(
        replicasOf(primary.name).map((replica) =>
          sql(
            replica,
            `set global rpl_semi_sync_slave_enabled=off; stop slave io_thread;
             set global rpl_semi_sync_slave_enabled=${acknowledges}; start slave io_thread`,
          ),
        ),
      );
    const rows = () => sql(primary, 'select count(*) from app.released');
    await primary.holdfast('maintenance on');
    await pause(2000);
    await reconnect('off');
    void sql(primary, 'insert into app.released values (1)').catch(() => undefined);
    await pause(2000);
    await reconnect('on');
    await pause(3000);
    expect(await rows()).toBe('0');
    await primary.holdfast('maintenance off');
    await until('the commit', 30_000, async () => (await rows()) === '1');
    expect((await awaitHealthy()).name).toBe(primary.name);
  });

  test('and resumes waiting commits when a replica returns', async () => {
    const primary = await awaitHealthy();
    const [first, second] = replicasOf(primary.name) as [Machine, Machine];
    const statusOf = async (name: string) =>
      (await sql(primary, `show global status like 'rpl_semi_sync_master_${name}'`)).split('\t')[1];
    await sql(primary, 'create table app.resumed (a int)');
    await primary.holdfast(`node standby ${first.name}`);
    await prints(primary, 'db status', 'safe to lose: no');
    expect(await primary.holdfast(`node standby ${second.name} --accept waiting-writes 2>&1`)).toContain(
      'synchronous=strict',
    );
    await prints(primary, 'status', 'too few healthy replicas');
    await until('a primary alone', 60_000, async () => (await statusOf('clients')) === '0');
    const timesOff = await statusOf('no_times');
    // Two commits reach the binary log and wait there. The others queue behind them.
    const clients: Promise<string>[] = [];
    for (const value of [1, 2, 3, 4]) {
      const insert = `insert into app.resumed values (${value})`;
      const work = `${value % 2 ? insert : `begin; ${insert}; commit`}; select 1`;
      const client = primary.script('timeout 90 mariadb -S/run/mysqld/mysqld.sock -e "$0"', work);
      clients.push(client.then(() => 'committed', String));
      await pause(500);
    }
    await pause(5000);
    expect(await sql(primary, 'select count(*) from app.resumed')).toBe('0');
    await primary.holdfast(`node online ${first.name}`);
    const returnedMs = performance.now();
    expect(await Promise.all(clients)).toEqual(['committed', 'committed', 'committed', 'committed']);
    console.log(
      `commits resumed ${Math.round(performance.now() - returnedMs)} ms after the replica's return`,
    );
    await until(
      'the rows',
      30_000,
      async () => (await sql(first, 'select count(*) from app.resumed')) === '4',
    );
    expect([await statusOf('status'), await statusOf('no_times')]).toEqual(['ON', timesOff]);
    await primary.holdfast(`node online ${second.name}`);
  });

  test('and copies a row of 10 MB to a new replica', async () => {
    const primary = await awaitHealthy();
    await sql(
      primary,
      "create table app.files (a longblob); insert into app.files values (repeat('x', 10000000))",
    );
    const [replica = primary] = replicasOf(primary.name);
    await primary.holdfast(`node standby ${replica.name}`);
    await until('its server to stop', 60_000, async () => !(await databases.roles()).has(replica.name));
    await replica.exec('rm', '-rf', '/srv/mysql');
    await primary.holdfast(`node online ${replica.name}`);
    await awaitHealthy();
    expect(await sql(replica, 'select length(a), @@max_allowed_packet from app.files')).toBe(
      '10000000\t16777216',
    );
  });

  test('and replicates over TLS, with the certificate verified', async () => {
    for (const replica of replicasOf((await awaitHealthy()).name)) {
      const status = await replica.exec('mariadb', '-S/run/mysqld/mysqld.sock', '-Ee', 'show slave status');
      for (const field of ['Slave_IO_Running', 'Master_SSL_Allowed', 'Master_SSL_Verify_Server_Cert'])
        expect(status).toContain(`${field}: Yes`);
    }
  });

  test("and switches over when the primary's disk is nearly full", async () => {
    const [small = cluster.machine('m1')] = replicasOf((await awaitHealthy()).name);
    await small.holdfast(`node standby ${small.name}`);
    await until('its server to stop', 60_000, async () => !(await databases.roles()).has(small.name));
    await small.script(SMALL_DISK);
    await small.holdfast(`node online ${small.name}`);
    await awaitHealthy();
    const others = replicasOf(small.name)
      .map(({ name }) => name)
      .join(' ');
    await small.holdfast(`node standby ${others} --accept waiting-writes`);
    await until('its promotion', 90_000, async () => (await databases.promoted()) === small.name);
    await small.holdfast(`node online ${others}`);
    await awaitHealthy();
    const { lost } = await databases.underWriteLoad(async () => {
      await small.script(FILL);
      await until(
        'another primary',
        90_000,
        async () => ![undefined, small.name].includes(await databases.promoted()),
      );
    });
    expect(lost).toEqual([]);
  });
});
