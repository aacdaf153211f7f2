// @module-tag soak
// @module-tag exclusive

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { NEW_SERIES } from '../../harness/containers/postgres-root.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { REPOSITORY, ShopDatabase, shopSkipReason } from './shop-database.ts';

const reason = shopSkipReason();
if (reason) console.warn(`the db commands on two nodes: skipped, ${reason}`);

/** The size of a new database, and the rows of 1,000 bytes that add a megabyte to it. */
const [EMPTY_MB, ROWS_PER_MB] = [30, 855];

describe.skipIf(reason)('the db commands on two nodes', { timeout: 600_000 }, () => {
  const shop = new ShopDatabase(['m1', 'm2']);
  const { cluster, reader } = shop;
  const holdfast = (line: string) => shop.holdfast(line);
  const admin = (statement: string) => holdfast(`db psql small -- -qc "${statement}"`);
  const urls = new Map<string, string>();

  async function fill(id: string, megabytes: number): Promise<void> {
    const rows = (megabytes - EMPTY_MB) * ROWS_PER_MB;
    await holdfast(
      `db psql ${id} -- -c "create table ballast as select repeat('x', 1000) from generate_series(1, ${rows})"`,
    );
  }

  /** Upgrades a database, and prints its expected pause beside the longest that the client has seen. */
  async function measureUpgrade(id: string): Promise<void> {
    await shop.healthy(id);
    const first = shop.commits.length;
    const printed = await holdfast(`db upgrade ${id} --to ${NEW_SERIES}`);
    await shop.expectCommits();
    const timesMs = shop.commits.slice(first - 1).map(({ atMs }) => atMs);
    const seconds = Math.max(...timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? 0))) / 1000;
    const [, expected, size] = /pause for about (\d+) s.*copy of its (\d+) MB/s.exec(printed) ?? [];
    console.log(
      `the upgrade of ${size} MB paused the commits for ${seconds.toFixed(1)} s; expected: ${expected} s`,
    );
    expect(Math.max(seconds / Number(expected), Number(expected) / seconds)).toBeLessThan(4);
  }

  beforeAll(async () => {
    await shop.open();
    for (const [id, address] of [
      ['small', VIRTUAL_IP],
      ['large', addressOf('public', 101)],
    ] as const)
      urls.set(id, await holdfast(`db create ${id} --address ${address} --synchronous strict`));
    await shop.startClient(urls.get('small') ?? '');
  }, 900_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await shop.explain();
  });

  test('an upgrade that cannot succeed is refused while the database serves', async () => {
    const refuses = (text: RegExp) =>
      expect(holdfast(`db upgrade small --to ${NEW_SERIES}`)).rejects.toThrow(text);
    const library = `/usr/lib/postgresql/${NEW_SERIES}/lib/citext.so`;
    await shop.expectNoFailure(async () => {
      await refuses(/m1, m2: PostgreSQL \d+ is not installed/);
      await reader.onAll(`apt-get install -y postgresql-${NEW_SERIES}`);
      await admin('create extension citext');
      await cluster.machine('m2').type(`mv ${library} /root`);
      await refuses(/m2: the library \S+citext is not installed/);
      await cluster.machine('m2').type(`mv /root/citext.so ${library}`);
      await admin('create table procedures (name regproc)');
      await refuses(/pg_upgrade failed: .*reg\* data type.*public\.procedures\.name/);
      await admin('drop table procedures');
      await holdfast('db settings small --set vacuum_defer_cleanup_age=0');
      await refuses(/refuses the settings.*vacuum_defer_cleanup_age/);
      await holdfast('db settings small --reset vacuum_defer_cleanup_age');
      await holdfast('db settings small --set archive_command=/bin/true');
      await refuses(/needs a WAL archive of its own/);
      await holdfast('db settings small --reset archive_command');
      await expect(holdfast('db upgrade small --to 13')).rejects.toThrow(/which is newer/);
    });
    expect(
      await reader.onAll(`find /var/lib/postgresql/${NEW_SERIES} -mindepth 1 2> /dev/null || true`),
    ).toEqual(['', '']);
  });

  test('the pause of a major upgrade is about as announced, with 100 MB', async () => {
    await fill('small', 100);
    await measureUpgrade('small');
  });

  test('the pause of a major upgrade is about as announced, with 1,000 MB', async () => {
    await fill('large', 1000);
    await shop.startClient(urls.get('large') ?? '');
    await measureUpgrade('large');
  });

  test('a removal that was killed at each step is completed by its repetition', async () => {
    await expect(holdfast('db remove large')).rejects.toThrow(/not confirmed/);
    await holdfast('configure primitive shop ocf:heartbeat:Dummy');
    await holdfast('configure colocation shop-with-db inf: shop larges:Promoted');
    await expect(holdfast('db remove large --yes')).rejects.toThrow(/other resources depend on it \(shop\)/);
    await holdfast('configure delete shop-with-db');
    for (const step of ['^stopping', '^deleted'])
      await cluster.machine('m1').type(`holdfast db remove large --yes > /tmp/out 2>&1 &
        until grep -q '${step}' /tmp/out; do kill -0 $! || { cat /tmp/out; exit 1; }; sleep 0.02; done; kill -9 $!`);
    const [, node = '', start] =
      /on (m\d)\nTo start it there: (.*)/.exec(await holdfast('db remove large --yes')) ?? [];
    expect(await holdfast('configure show')).not.toContain('large');
    await cluster.machine(node).type(`cd /; ${start}`);
    const url = shop.url.replace(addressOf('public', 101), addressOf('public', Number(node.slice(1))));
    const stored = await shop.sql('insert into orders values (0); select id from orders', url);
    expect(stored.split('\n')).toEqual(expect.arrayContaining(shop.commits.map(({ id }) => id)));
  });

  test('backups need consent to waiting writes, and a repository that the nodes share', async () => {
    await reader.onAll('install -d -o postgres /srv/backup');
    await expect(holdfast('db backup --repository /absent')).rejects.toThrow(/not a directory to which/);
    await expect(holdfast(`db backup --repository ${REPOSITORY} --schedule daily`)).rejects.toThrow(
      /not a cron/,
    );
    await expect(holdfast('db backup --repository /srv/backup')).rejects.toThrow(/waiting-writes/);
    await expect(holdfast('db backup --repository /srv/backup --accept waiting-writes')).rejects.toThrow(
      /not shared/,
    );
    expect(await holdfast('db settings')).not.toContain('archive');
  });

  test('the primary takes the scheduled backups, and an overdue one opens an incident', async () => {
    await holdfast('db psql -- -c "drop table ballast"');
    await holdfast(`db backup --repository ${REPOSITORY} --schedule "* * * * *" --accept waiting-writes`);
    const m1 = cluster.machine('m1');
    await until(
      'a scheduled backup',
      150_000,
      async () => (await m1.type(`ls -d ${REPOSITORY}/backup/small/*F`)).split('F\n').length > 2,
    );
    await holdfast('configure property incident-warning-delay=10s');
    await m1.type(`chmod 500 ${REPOSITORY}/backup/small`);
    await shop.shows('db status', /the last backup has failed: .*Permission denied/);
    await shop.shows('db status', /the last backup is .* old/);
    await shop.shows('history incident', /the last backup/);
    await m1.type(`chmod 750 ${REPOSITORY}/backup/small`);
    await shop.healthy('small');
  });

  test('a gap in the archive is closed by a backup outside the schedule', async () => {
    await holdfast('db backup small --schedule "0 0 29 2 *"');
    const path = `${/pgdata="?([^\s"]+)/.exec(await holdfast('configure show small'))?.[1]}/pg_wal`;
    await reader.onAll(`cd ${path} && date +%s%3N > holdfast-archive-gap`);
    for (const each of cluster.machines)
      await until(
        `${each.name} has learnt of a later backup`,
        150_000,
        async () => !(await each.type(`ls ${path}`)).includes('holdfast-archive-gap'),
      );
    await shop.healthy('small');
  });

  test('a restore on the only remaining node accepts commits, and waits for a replica once it has one', async () => {
    const primary = await shop.primary('small');
    const other = primary === 'm1' ? 'm2' : 'm1';
    const time = (await holdfast('db psql small -- -Atc "select clock_timestamp()"'))
      .trim()
      .split('\n')
      .at(-1);
    await holdfast(`node standby ${other} --accept waiting-writes --wait`);
    expect(await holdfast(`db restore small --time "${time}" --yes`)).toContain('on one disk');
    await cluster.machine(primary).type('timeout 30 holdfast db psql small -- -qc "create table alone ()"');
    await holdfast(`node online ${other}`);
    await shop.healthy('small');
    await expect(holdfast(`node standby ${other}`)).rejects.toThrow(/waiting-writes/);
  });
});
