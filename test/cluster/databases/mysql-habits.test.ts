// @module-tag soak

import { appendFileSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { BACKUP_USER, OutsideReplica } from './fixtures/outside-replica.ts';
import { ENGINES } from './random/engines.ts';

/** The data directory is a mount point, and the binary log has a small file system of its own. */
const VOLUMES = `
install -d -o mysql /srv/mysql /srv/logs && install -d -m 700 /srv/mysql/lost+found &&
mount --bind /srv/mysql /srv/mysql && mount -t tmpfs -o size=900m,uid=$(id -u mysql) tmpfs /srv/logs`;
const BOTH_SAFE = /safe to lose: any one of m\d, m\d/;
/** A statement that outlasts the promote timeout, but only where it is applied from the relay log. */
const SLOW_ON_REPLICA = `set binlog_format = statement;
  insert into app.notes select 1 + sleep(if(@@global.read_only, 65, 0))`;

for (const engine of ENGINES.filter(({ name }) => name !== 'PostgreSQL')) {
  const { name, database } = engine;
  const isMysql = name === 'MySQL';
  const reason =
    namespacesSkipReason() ?? (existsSync(engine.server) ? undefined : `${name} is not installed`);
  if (reason) console.warn(`${name} in ordinary use: skipped, ${reason}`);

  describe.skipIf(reason)(`a ${name} pair in ordinary use`, () => {
    const databases = new DatabaseCluster({
      ...database,
      configuration: `${database.configuration.replace('params', 'params synchronous=on').replace('notify=true', 'notify=true clone-max=2')}location two dbs -inf: m3`,
      prepare: async (cluster) => {
        await database.prepare(cluster);
        for (const machine of cluster.machines.slice(0, 2)) {
          appendFileSync(join(machine.disk, 'my.cnf'), 'log_bin = /srv/logs/bin\n');
          await machine.script(VOLUMES);
        }
      },
      hasPromotableReplica: async (cluster, promoted) => {
        await database.hasPromotableReplica(cluster, promoted);
        return shows('db status', BOTH_SAFE);
      },
    });
    const { cluster } = databases;
    let primary: Machine;
    let replica: Machine;

    const holdfast = (command: string) => cluster.machine('m3').holdfast(command, 180_000);
    const sql = async (machine: Machine, statement: string) =>
      (await machine.exec(...database.client(), '-e', statement)).trim();
    const shows = (command: string, text: string | RegExp) =>
      until(`"${text}" in ${command}`, 90_000, async () => {
        await pause(1500);
        const output = await holdfast(`${command} 2>&1 || true`);
        expect(output.replace(/\s+/g, ' '), output).toMatch(text);
        return true;
      });
    const openSession = (machine: Machine, statements: string) => {
      const { stdin } = machine.spawnInteractive(...database.client());
      stdin?.on('error', () => undefined).write(`${statements};\n`);
      return () => stdin?.end();
    };
    const asideOf = ({ disk }: Machine) => join(disk, 'mysql/.holdfast-aside');
    const pids = () => Promise.all([primary, replica].map((each) => databases.serverPid(each.name)));
    const takesOver = () => shows('db status', `${replica.name} primary`);
    const writeOnReplica = (statement: string) =>
      sql(replica, `${isMysql ? 'set global super_read_only = off;' : ''} ${statement}`);
    const losesNothing = async (event: () => Promise<unknown>) =>
      expect((await databases.underWriteLoad(event, 20_000, 100)).lost).toEqual([]);
    const replicates = async () => {
      const value = Date.now();
      await sql(primary, `insert into app.notes values (${value})`);
      await until(
        'the row',
        60_000,
        async () => (await sql(replica, 'select max(a) from app.notes')) === `${value}`,
      );
    };

    beforeAll(async () => {
      await databases.open(SHIPPED_TIMING);
      await sql(cluster.machine(await databases.ready()), 'create table app.notes (a bigint)');
    });
    afterAll(() => databases.close());
    beforeEach(async () => {
      await databases.ready();
      primary = cluster.machine((await databases.promoted()) ?? '');
      replica = cluster.machine(primary.name === 'm1' ? 'm2' : 'm1');
      for (const each of [primary, replica]) rmSync(asideOf(each), { recursive: true, force: true });
    });
    afterEach(async (context) => {
      if (context.task.result?.state === 'fail') console.error(cluster.logs(25), await holdfast('db status'));
    });

    test('keeps a replica after statements that change no data', async () => {
      const before = await pids();
      await sql(replica, 'flush privileges; flush status');
      await pause(8000);
      await replicates();
      await shows('db check', /m1 \w+ \S+ same as m2/);
      expect(await pids()).toEqual(before);
    });

    test('rebuilds a replica on a mount point, but moves no data aside before it can', async () => {
      await replica.script(
        'mkdir -p /srv/mysql/.holdfast-aside/1 /srv/mysql/.holdfast-aside/2 /srv/mysql/.holdfast-aside/3',
      );
      await shows('db status', /could not be rebuilt, because .* 3 old data .* safe to lose: any one of/);
      const before = await pids();
      await writeOnReplica('create table app.errant (a int)');
      await shows(
        'status',
        'it has 1 transactions that the primary lacks; this instance could not be rebuilt',
      );
      await expect(holdfast(`db reinit ${replica.name}`)).rejects.toThrow('could not be rebuilt');
      expect(await pids()).toEqual(before);
      rmSync(asideOf(replica), { recursive: true });
      await shows('db status', /^(?!.* ! ).*; synchronous.*safe to lose: any one of/);
      // The other direction copies from a server that has old data in its directory.
      await holdfast('db switchover');
      await holdfast(`db reinit ${primary.name}`);
      const [aside = ''] = readdirSync(asideOf(replica));
      expect(readdirSync(join(asideOf(replica), aside, 'app'))).toContain('errant.ibd');
      expect(await sql(replica, "show tables from app like 'errant'; show databases like '%aside%'")).toBe(
        '',
      );
    });

    test('keeps a replica that restarts with a MEMORY table', async () => {
      await sql(
        primary,
        'create table app.sessions (a int) engine = memory; insert into app.sessions values (1)',
      );
      await shows('db status', /lack the rows of app.sessions \(MEMORY\)/);
      await holdfast(`node standby ${replica.name} --wait 1min`);
      await holdfast(`node online ${replica.name} --wait 1min`);
      await until('the server', 60_000, () => sql(replica, 'select count(*) from app.sessions'));
      await pause(8000);
      await sql(primary, 'drop table app.sessions');
      await replicates();
      expect(existsSync(asideOf(replica))).toBe(false);
    });

    test('rotates both passwords without a restart', async () => {
      const before = await pids();
      await holdfast('resource param db set replication_password rotated');
      const canLogIn = (each: Machine) =>
        each.exec(...database.client(each.options.addresses[0]), '-uholdfast', '-protated', '-e', 'select 1');
      await until('the new password', 30_000, () => Promise.all([primary, replica].map(canLogIn)));
      await sql(replica, 'stop replica io_thread');
      await replicates();
      // The administrator is authenticated by its system user, whatever the password.
      await holdfast('resource param db set admin_password rotated');
      await pause(5000);
      expect(await pids()).toEqual(before);
    });

    test('ends a dump on the replica and fails over, although a new policy refuses the password', async () => {
      const policy = isMysql
        ? "component 'file://component_validate_password'"
        : "soname 'simple_password_check'";
      await writeOnReplica(`install ${policy}`);
      const [, pid] = await pids();
      await losesNothing(async () => {
        const endDump = openSession(replica, 'lock tables app.written read local');
        await pause(3000);
        await databases.killServer(primary.name);
        await takesOver();
        endDump();
      });
      expect(await databases.serverPid(replica.name)).toBe(pid);
      await sql(replica, `uninstall ${policy}`);
    });

    test('awaits a replica that applies a slow statement, and shows its progress', async () => {
      await holdfast('resource cleanup db');
      const [, pid] = await pids();
      await losesNothing(async () => {
        await sql(primary, SLOW_ON_REPLICA);
        await pause(1000);
        await databases.killServer(primary.name);
        await holdfast(`node standby ${primary.name} --wait 0`);
        await shows('db status', /is applying the changes that it has received, with \d+ transactions left/);
        await takesOver();
      });
      expect(await databases.serverPid(replica.name)).toBe(pid);
      expect((await cluster.status()).failures.filter(({ node }) => node === replica.name)).toEqual([]);
      await holdfast(`node online ${primary.name}`);
    });

    test('survives stalls within the tolerance', async () => {
      const before = await pids();
      for (let stall = 0; stall < 3; stall++)
        await primary.script(`kill -STOP ${before[0]}; sleep 4.7; kill -CONT ${before[0]}; sleep 1`);
      await replicates();
      expect(await pids()).toEqual(before);
    });

    test('reports commits that wait for a global lock', async () => {
      const unlock = openSession(primary, 'flush tables with read lock');
      await pause(1000);
      const endWrite = openSession(primary, 'insert into app.notes values (0)');
      await shows('status', 'commits do not complete, because a session holds a global lock');
      unlock();
      endWrite();
    });

    test('names a large transaction, and rolls it back in a demotion without a restart', async () => {
      const thousand =
        'with recursive n (i) as (select 1 union all select i + 1 from n where i < 999) select i from n';
      const rows = `select 0 from (${thousand}) a, (${thousand}) b, (select 1 union select 2) c limit 1100000`;
      const end = openSession(primary, `begin; insert into app.notes ${rows}`);
      await shows('db switchover --dry-run', /a transaction has changed \d+ rows/);
      const before = await pids();
      await holdfast(`configure location away dbs role=Promoted -inf: ${primary.name}`);
      await takesOver();
      await holdfast('configure delete away');
      end();
      expect(await pids()).toEqual(before);
    });

    test("switches over when the binary log's disk is full", async () => {
      await losesNothing(async () => {
        await primary.script('cat /dev/zero > /srv/logs/full 2> /dev/null || true');
        await takesOver();
      });
      await shows('status', 'the file system of /srv/logs is full');
      await primary.script('rm /srv/logs/full');
    });

    test('names an outside replica only if it acknowledges, and then promotes no replica that lacks commits', async () => {
      const outside = new OutsideReplica(cluster.machine('m3'), engine);
      await sql(primary, BACKUP_USER);
      await outside.start((statement) => sql(primary, statement));
      await outside.receive({ acknowledges: false });
      await pause(6000);
      expect(await holdfast('db status')).toMatch(BOTH_SAFE);
      await losesNothing(async () => {
        await outside.receive({ acknowledges: true });
        await shows(
          'db status',
          new RegExp(`outside the cluster acknowledges commits \\(backup@.* safe to lose: ${replica.name} `),
        );
        await shows('db check', 'outside the cluster acknowledges commits');
        const block = (action: string) =>
          replica.script(`iptables -${action} INPUT -p tcp --sport 3306 -j DROP`);
        await block('A');
        await pause(1000);
        await databases.killServer(primary.name);
        await pause(8000);
        await block('D');
      });
      await outside.receive({ acknowledges: false });
      await shows('db status', BOTH_SAFE);
      await outside.stop();
    });
  });
}
