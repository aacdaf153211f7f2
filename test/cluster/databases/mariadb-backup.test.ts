// @module-tag soak

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';

const TOOL = '/usr/bin/mariadb-backup';
const reason =
  namespacesSkipReason() ??
  (existsSync('/usr/sbin/mariadbd') && existsSync(TOOL) ? undefined : 'mariadb-backup is not installed');
if (reason) console.warn(`MariaDB replicas from backups: skipped, ${reason}`);

const LARGE_ROW = `
create database large; create table large.row (content longblob);
insert into large.row values (repeat(random_bytes(1000), 10000))`;
const CHECKSUM = 'select length(content), md5(content) from large.row';
const TAKE_BACKUP = `
mariadb-backup --no-defaults --backup -S/run/mysqld/mysqld.sock -uroot --target-dir=/srv/backup 2> /srv/backup.log &&
mariadb-backup --prepare --target-dir=/srv/backup 2>> /srv/backup.log && chown -R mysql /srv/backup`;
const RESTORE = 'cp -a /srv/backup/. "$HOLDFAST_DATADIR"';
const firewall = (rule: string) =>
  `nft 'add table inet backup; add chain inet backup in { type filter hook input priority 0; };
    add rule inet backup in tcp dport 4444 ${rule}'`;
/**
 * A replica becomes the only synchronous one after it has caught up. It applies with one thread, so on a busy machine
 * it does that only if the clients write slowly.
 */
const CATCH_UP_PAUSE_MS = 100;
const NO_FIREWALL = 'nft delete table inet backup';
/** A firewall rule that stalls a backup after its first 15 MB. */
const STALL = firewall('quota over 15 mbytes drop');

describe.skipIf(reason)('a MariaDB replica is built from a backup', () => {
  const databases = new DatabaseCluster(holdfastMariadb);
  const { cluster } = databases;
  let checksum = '';
  const sql = async (machine: Machine, statement: string) =>
    (await machine.exec('mariadb', '-sN', '-S/run/mysqld/mysqld.sock', '-e', statement)).trim();
  const logOf = ({ disk }: Machine) => readFileSync(join(disk, 'mysql.log'), 'utf8');
  const status = async (machine: Machine) =>
    (await machine.holdfast('db status || true')).replace(/\s+/g, ' ');

  /** Waits until all replicas are replicating, and returns the nodes by role. */
  async function nodes(): Promise<{ primary: Machine; replica: Machine; other: Machine }> {
    await databases.ready();
    await until('every node to be safe to lose', 60_000, async () =>
      /safe to lose: any one of m\d, m\d, m\d/.test(await status(cluster.machine('m1'))),
    );
    const primary = cluster.machine(await databases.ready());
    const [replica, other] = cluster.machines.filter((each) => each !== primary) as [Machine, Machine];
    return { primary, replica, other };
  }

  /** Wipes a replica, waits until it is rebuilt, and returns the lines that its agent logged. */
  async function rebuild(replica: Machine, meanwhile?: () => Promise<unknown>): Promise<string> {
    await replica.holdfast(`node standby ${replica.name}`);
    await until('the server to stop', 60_000, async () => !(await databases.roles()).has(replica.name));
    await replica.script('rm -r /srv/mysql && : > /srv/mysql.log');
    await replica.holdfast(`node online ${replica.name}`);
    await meanwhile?.();
    await until('a complete replica', 120_000, () => logOf(replica).includes('finished copying the data'));
    await nodes();
    expect(await sql(replica, CHECKSUM)).toBe(checksum);
    expect(existsSync(join(replica.disk, 'mysql/holdfast-backup'))).toBe(false);
    return (logOf(replica).match(/^holdfast: .*/gm) ?? []).join('\n');
  }

  async function rebuildUnderWrites(replica: Machine, meanwhile?: () => Promise<unknown>): Promise<string> {
    let log = '';
    const { lost } = await databases.underWriteLoad(async () => {
      log = await rebuild(replica, meanwhile);
    });
    expect(lost).toEqual([]);
    return log;
  }

  /** Rebuilds a replica, and kills the primary when only that replica can take over. */
  async function rebuildAndFailOver({ primary, replica, other }: Awaited<ReturnType<typeof nodes>>) {
    let log = '';
    const failOver = async () => {
      log = await rebuild(replica);
      await primary.holdfast(`node standby ${other.name}`);
      await until('one synchronous replica', 60_000, async () =>
        new RegExp(`commits wait for (1 of )?${replica.name}(?!,)`).test(await status(primary)),
      );
      await databases.killServer(primary.name);
    };
    try {
      const { lost } = await databases.underWriteLoad(failOver, undefined, CATCH_UP_PAUSE_MS);
      expect(lost).toEqual([]);
      expect(await databases.promoted()).toBe(replica.name);
    } finally {
      await primary.holdfast(`node online ${other.name}`);
    }
    return log;
  }

  /** Waits until a part of a backup has arrived, and checks that it does not count as data. */
  async function midTransfer(replica: Machine): Promise<void> {
    await until('the transfer', 60_000, () =>
      replica.script('find /srv/mysql/holdfast-backup -size +1M').then(Boolean),
    );
    expect(existsSync(join(replica.disk, 'mysql/holdfast-empty'))).toBe(true);
    expect(await replica.exec('ss', '-Hltn', 'sport = 4444')).toBe('');
  }

  beforeAll(async () => {
    await databases.open();
    const { primary } = await nodes();
    await sql(primary, LARGE_ROW);
    checksum = await sql(primary, CHECKSUM);
    expect(checksum).toMatch(/^10000000\t/);
  });
  afterAll(() => databases.close());
  afterEach(async (context) => {
    if (context.task.result?.state !== 'fail') return;
    const logs = cluster.machines.map((each) =>
      logOf(each)
        .match(/^holdfast: .*/gm)
        ?.join('\n'),
    );
    console.error(cluster.logs(8), logs, await status(cluster.machine('m1')));
  });

  test('that the primary sends, and takes over without losing a commit', async () => {
    expect(await rebuildAndFailOver(await nodes())).toMatch(
      /^holdfast: finished copying the data .* from mariadb-backup$/,
    );
  });

  test.each([
    ['killed', (primary: Machine) => databases.killServer(primary.name)],
    ['switched off', (primary: Machine) => cluster.powerOff(primary)],
    [
      'demoted',
      (primary: Machine, other: Machine) => primary.holdfast(`db switchover --to ${other.name}`, 90_000),
    ],
  ])('of the next primary when the first one is %s during the transfer', async (_how, event) => {
    const { primary, replica, other } = await nodes();
    await replica.script(STALL);
    await rebuildUnderWrites(replica, async () => {
      await midTransfer(replica);
      await until('one synchronous replica', 60_000, async () =>
        new RegExp(`commits wait for (1 of )?${other.name}(?!,)`).test(await status(primary)),
      );
      expect(logOf(replica)).not.toContain('finished copying the data at');
      await event(primary, other);
      await until('the failover', 60_000, async () => (await databases.promoted()) === other.name);
      await replica.script(NO_FIREWALL);
      if (!primary.poweredOn) await cluster.boot(primary);
    });
    expect(await primary.script('pgrep -c -x mariadb-backup || true')).toBe('0\n');
  });

  test('again when its own server is killed during the transfer', async () => {
    const { replica } = await nodes();
    await replica.script(STALL);
    const log = await rebuildUnderWrites(replica, async () => {
      await midTransfer(replica);
      const before = await databases.serverPid(replica.name);
      await databases.killServer(replica.name);
      await until('a new server', 60_000, async () => (await databases.serverPid(replica.name)) !== before);
      await replica.script(NO_FIREWALL);
    });
    expect(log).toContain('from mariadb-backup');
  });

  test('or from a dump when the primary lacks the tool', async () => {
    const { primary, replica } = await nodes();
    await primary.exec('mount', '--bind', '/dev/null', TOOL);
    const log = await rebuildUnderWrites(replica).finally(() => primary.exec('umount', TOOL));
    expect(log).toMatch(/error on the primary: cannot find mariadb-backup.*\n.*from a dump/);
  });

  test('again, and not from a dump, when a MyISAM table makes the backup block the primary', async () => {
    const { primary, replica } = await nodes();
    await sql(primary, 'create table large.slow (value integer) engine=myisam');
    const log = await rebuild(replica, async () => {
      const client = primary.spawnInteractive('mariadb', '-S/run/mysqld/mysqld.sock');
      client.stdin?.write("do get_lock('slow', 0);\n");
      await until('the lock', 5000, async () => (await sql(primary, "select is_free_lock('slow')")) === '0');
      // A backup waits for a write to a non-transactional table.
      const writer = primary.spawnInteractive('mariadb', '-S/run/mysqld/mysqld.sock');
      writer.stdin?.end("insert into large.slow select get_lock('slow', 100);\n");
      await until('the cancellation', 60_000, () =>
        logOf(replica).includes('cannot use mariadb-backup'),
      ).finally(() => client.stdin?.end());
    });
    expect(log).toMatch(
      /sessions waited for the backup lock for 10 s\n.*large\.slow.*\n.*from mariadb-backup/s,
    );
    await sql(primary, 'drop table large.slow');
  });

  describe('that create_replica_command restores', () => {
    /** Takes a backup of the replica's own server and installs `script` as its restore command. */
    async function provide(replica: Machine, script: string): Promise<void> {
      await replica.script(`rm -rf /srv/backup && ${TAKE_BACKUP}`);
      writeFileSync(join(replica.disk, 'restore.sh'), script);
    }

    beforeAll(async () => {
      await cluster
        .machine('m1')
        .holdfast("resource param db set create_replica_command 'sh /srv/restore.sh'");
      await pause(5000);
    });

    test('in longer than any operation timeout, and takes over without losing a commit', async () => {
      const all = await nodes();
      const copyBack =
        'mariadb-backup --no-defaults --copy-back --target-dir=/srv/backup --datadir="$HOLDFAST_DATADIR"';
      await provide(all.replica, `test "$(id -un)" = mysql && sleep 62 && ${copyBack}`);
      expect(await rebuildAndFailOver(all)).toMatch(
        /^holdfast: finished copying the data .* from create_replica_command$/,
      );
      expect(existsSync(join(all.replica.disk, 'mysql.restored'))).toBe(false);
    });

    test('or from a dump when the command fails and a firewall blocks the port', async () => {
      const { primary, replica } = await nodes();
      await provide(replica, `${RESTORE}; echo "no tape in $HOLDFAST_PRIMARY_PORT"; exit 3`);
      await replica.script(firewall('drop'));
      const log = await rebuildUnderWrites(replica, () =>
        until('the failure in the status', 60_000, async () =>
          (await status(primary)).includes(
            'create_replica_command: the command exited with status 3: no tape in 3306',
          ),
        ),
      ).finally(() => replica.script(NO_FIREWALL));
      expect(log).toMatch(/the primary did not connect to \S+ port 4444 within 20 s\n.*from a dump/);
    });

    const position = (gtid: string) => `printf 'binlog.000001\\t4\\t${gtid}\\n' > xtrabackup_binlog_info`;
    test.each([
      ['has no position', 'rm xtrabackup_*info', 'the backup has no GTID position'],
      ['has diverged', position('0-FIRST-99999999'), 'not in the history of the primary'],
      ['is older than the binary log', position('0-FIRST-1'), 'the binary log of the primary starts after'],
      [
        'is damaged',
        'truncate -s 100 ibdata1',
        'the server failed to start from the last backup of this type',
      ],
    ])('unless the backup %s', async (_what, damage, message) => {
      const { primary, replica } = await nodes();
      await until('one binary log', 60_000, async () => {
        await sql(
          primary,
          'flush local binary logs; do sleep(1); purge binary logs before now() + interval 1 day',
        );
        return !(await sql(primary, 'show binary logs')).includes('binlog.000001');
      });
      const serverIds = (await sql(primary, 'select @@gtid_binlog_state')).match(/(?<=\b0-)\d+/g) ?? [];
      const step = damage.replace('FIRST', String(Math.min(...serverIds.map(Number))));
      await provide(replica, `${RESTORE} && cd "$HOLDFAST_DATADIR" && ${step}`);
      expect(await rebuild(replica)).toMatch(new RegExp(`${message}.*\\n.*from mariadb-backup`));
    });
  });
});
