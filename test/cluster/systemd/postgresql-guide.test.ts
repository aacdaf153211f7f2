// @module-tag soak
// @module-tag exclusive

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { NEW_SERIES, OLD_SERIES } from '../../harness/containers/postgres-root.ts';
import { missingLines, readGuide, stepsOf } from '../../harness/guide-steps.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { REPOSITORY, ShopDatabase, shopSkipReason } from './shop-database.ts';

const reason = shopSkipReason();
if (reason) console.warn(`the PostgreSQL guides: skipped, ${reason}`);

const READ_ADDRESS = addressOf('public', 101);
/** What a major upgrade must carry over. */
const PROPERTIES = `select current_setting('data_checksums'), current_setting('work_mem'), datcollate, datctype,
  current_setting('max_connections'), current_setting('ssl') from pg_database where datname = current_database()`;

describe.skipIf(reason)('the PostgreSQL guides, at the default timing', { timeout: 600_000 }, () => {
  const shop = new ShopDatabase();
  const { cluster, reader } = shop;

  const holdfast = (line: string, node = 'm1') => shop.holdfast(line, node);
  const urlIn = (output: string) => /^postgresql:\S+/m.exec(output)?.[0] ?? '';
  const version = () => shop.sql("select split_part(current_setting('server_version'), ' ', 1)");

  beforeAll(async () => {
    await shop.open();
    // Autovacuum does this in the first minutes of a host.
    await reader.onAll('runuser -u postgres -- psql -qc analyze template1');
  }, 900_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await shop.explain();
  });

  test('lead from installed hosts to a commit in six commands', async () => {
    await shop.startClient(await reader.follow('postgresql.md', 'Create a database'));
    expect(reader.commands + 1).toBeLessThanOrEqual(6);
    await shop.healthy();
    expect(await holdfast('db check')).not.toContain('!');
    expect(await holdfast(`db create --address ${VIRTUAL_IP}`)).toContain('The password is unchanged');
  });

  test('open a session on the primary from every node, and from no client', async () => {
    await reader.follow('postgresql.md', 'Open a session');
    const password = await cluster.machine('m3').type('holdfast db psql -- -Atc "\\! echo \\$PGPASSWORD"');
    expect(password).toMatch(/^\w{32}\n$/);
    const ofClient = `postgresql://holdfast_pg_admin:${password.trim()}@${VIRTUAL_IP}/app`;
    await expect(shop.sql('select 1', ofClient)).rejects.toThrow(/rejects connection/);
    expect(await reader.onAll('holdfast db psql -- -Atc "select pg_is_in_recovery()"')).toEqual([
      'f\n',
      'f\n',
      'f\n',
    ]);
    await expect(holdfast('db psql -- -c "table absent"')).rejects.toThrow(/does not exist/);
    const logs = await reader.onAll(
      'journalctl --no-pager; cat /var/log/postgresql/*; holdfast history --all',
    );
    expect(logs.join()).not.toContain(password.trim());
  });

  test('keep the readers on a replica that applies the changes, or else on the primary', async () => {
    await reader.follow('postgresql.md', 'Add an address for readers');
    const url = shop.url.replace(VIRTUAL_IP, READ_ADDRESS);
    const reaches = (isReplica: string) =>
      until(
        'the readers',
        90_000,
        async () => (await shop.sql('select pg_is_in_recovery()', url)) === isReplica,
      );
    const holder = async () => /on: (m\d)/.exec(await holdfast('resource locate pg-read-address'))?.[1] ?? '';
    const replay = (node: string, verb: string) =>
      cluster.machine(node).type(`su - postgres -c "psql -c 'select pg_wal_replay_${verb}()'"`);
    await shop.expectNoFailure(async () => {
      await reaches('t');
      const first = await holder();
      await replay(first, 'pause');
      await shop.shows('resource locate pg-read-address', new RegExp(`on: (?!${first})m`));
      await reaches('t');
      const second = await holder();
      await replay(second, 'pause');
      await reaches('f');
      for (const node of [first, second]) await replay(node, 'resume');
      await reaches('t');
    });
  });

  test('show the replication of a healthy database', async () => {
    // The positions and the lag change with each commit of the client.
    const steady = (text: string) =>
      text.replace(/\d+:\w+\/\w+/g, 'POSITION').replace(/\S+ \w+,(?= \S+ s behind)/g, 'LAG,');
    const [step] = stepsOf(steady(readGuide('databases.md', 'Check replication')));
    if (!step) throw new Error('the section has no command');
    const output = await cluster.machine(step.node).type(step.command);
    expect(missingLines(step, steady(output)), output).toEqual([]);
  });

  test('change settings and rules on all nodes', async () => {
    await reader.follow('postgresql.md', 'Change settings');
    const values = `su - postgres -c "psql -Atc 'show work_mem' -c 'show max_connections'"`;
    expect(new Set(await reader.onAll(values))).toEqual(new Set(['16MB\n200\n']));
    await shop.expectCommits();
  });

  test('refuse what would stop a server or lock the replicas out, also in a direct edit', async () => {
    await shop.expectNoFailure(async () => {
      for (const [change, message] of [
        ['settings --set work_mem=lots', /invalid value for parameter "work_mem"/],
        ['settings --set wrok_mem=1MB', /unrecognized configuration parameter/],
        ['settings --set session_preload_libraries=absent', /absent is not installed/],
        ['settings --set listen_addresses=localhost', /cannot be shared/],
        ['access --add "host all all 10.0.0.0/8 scram"', /invalid authentication method "scram"/],
      ] as const)
        await expect(holdfast(`db ${change}`)).rejects.toThrow(message);
      const settings = (await holdfast('resource param pg show settings')).trim();
      await holdfast(`resource param pg set settings '${settings}; work_mem=lots'`);
      await shop.shows('db status', /the shared settings are not applied: invalid value/);
      await holdfast(`resource param pg set settings '${settings}'`);
      await holdfast('db settings --set default_transaction_isolation=serializable');
      await shop.healthy();
      await holdfast('db settings --reset default_transaction_isolation');
      const rejections = ['local all all', 'host replication all all', 'host postgres all all'];
      await holdfast(`db access ${rejections.map((each) => `--add "${each} reject"`).join(' ')}`);
      await shop.healthy();
    });
  });

  test('rotate the passwords without a failed commit, and log none of them', async () => {
    const secret = () => holdfast('resource param pg show replication_password').then((text) => text.trim());
    const before = await secret();
    await shop.expectNoFailure(async () => {
      const second = urlIn(await reader.follow('postgresql.md', 'Rotate the passwords'));
      expect(await shop.sql('select current_user from orders limit 1', second)).toBe('app');
    });
    const secrets = [
      before,
      await secret(),
      /:(\w+)@/.exec(shop.url)?.[1],
      reader.replacements.get('PASSWORD'),
    ];
    expect(new Set(secrets).size).toBe(4);
    const logs = await reader.onAll(
      'journalctl --no-pager; cat /var/log/postgresql/*; holdfast audit; holdfast history --all',
    );
    expect(secrets.filter((each) => logs.join().includes(each ?? ''))).toEqual([]);
  });

  test('set up the backups, and show their age', async () => {
    reader.replacements.set('/mnt/backup', REPOSITORY);
    // These pages prolong the checkpoint that follows the switchover, so the backup begins before its end.
    await shop.sql('create table ballast as select generate_series(1, 300000)');
    await reader.follow('postgresql-backups.md', 'Set up the backups');
    await shop.shows('db status', /last backup: .* ago/);
    await shop.expectNoFailure(() => reader.follow('postgresql-backups.md', 'Check the backups'));
  });

  test("install Debian's minor version with one switchover", async () => {
    await shop.healthy();
    const term = async () => Number(JSON.parse(await holdfast('db status --json'))[0].record.term);
    const [before, promotions] = [await version(), await term()];
    const printed = await cluster.machine('m1').type(`apt-cache policy postgresql-${OLD_SERIES}`);
    const candidate = /Candidate: ([\d.]+)/.exec(printed)?.[1] ?? '';
    reader.replacements.set('15.20', candidate);
    // After a point release, Debian has no earlier package to begin with.
    if (candidate === before) reader.replacements.set('--only-upgrade', '--reinstall');
    reader.replacements.set(
      'holdfast db upgrade',
      'until holdfast db status | grep -q "restart pending"; do sleep 1; done; holdfast db upgrade',
    );
    await reader.follow('postgresql.md', 'Install a minor version');
    reader.replacements.delete('holdfast db upgrade');
    expect(await term()).toBe(promotions + 1);
    await shop.expectCommits();
    expect(await version()).toBe(candidate);
    expect(await shop.healthy()).not.toContain('restart pending');
    expect(await holdfast('db upgrade')).toBe(`pg runs the installed version ${candidate}\n`);
  });

  test('rewind the first primary after its loss, instead of rebuilding it', async () => {
    await shop.healthy();
    const host = cluster.machine(await shop.primary());
    const aside = () => host.type('ls -d /var/lib/postgresql/*/main.aside-*');
    const before = await aside();
    await cluster.powerOff(host);
    await shop.expectCommits();
    await until('the boot', 60_000, () => host.type('holdfast status --wait quorum'));
    await shop.healthy();
    expect(await aside()).toBe(before);
  });

  test('fail over, and build the replica of a replaced host', async () => {
    await shop.healthy();
    const lost = await shop.primary();
    const other = lost === 'm1' ? 'm2' : 'm1';
    const host = cluster.machine(lost);
    cluster.power.keepsOff.add(lost);
    await cluster.powerOff(host);
    await shop.expectCommits();
    rmSync(join(cluster.disks.directory, lost), { recursive: true });
    await shop.expectNoFailure(async () => {
      cluster.power.keepsOff.delete(lost);
      await cluster.boot(host);
      // The other nodes have the minor version, and the package starts its own server.
      await host.type(`apt-get install -y postgresql-${OLD_SERIES}; systemctl enable --now postgresql`);
      await host.type('su - postgres -c "psql -c \'select 1\'"');
      const token = /^holdfast (cluster join \S+)/m.exec(
        await holdfast(`cluster token --node ${lost}`, other),
      )?.[1];
      await holdfast(`${token} --node ${lost}`, lost);
      await shop.healthy();
    });
  });

  test("upgrade to Debian's next major version, with all that belongs to the database", async () => {
    await shop.healthy();
    await shop.sql('create extension citext; create unlogged table drafts as select 7');
    const before = await shop.sql(PROPERTIES);
    await reader.follow('postgresql.md', 'Upgrade to a new major version');
    await shop.expectCommits();
    expect(await version()).toMatch(new RegExp(`^${NEW_SERIES}\\.`));
    expect(await shop.sql(PROPERTIES)).toBe(before);
    expect(await shop.sql("select *, 'A'::citext = 'a' from drafts")).toBe('7|t');
    expect(await shop.sql("select count(*) from pg_stats where tablename = 'ballast'")).toBe('1');
    await shop.sql('drop table drafts');
    for (const rules of await reader.onAll(`cat /etc/postgresql/${NEW_SERIES}/main/pg_hba.conf`))
      expect(rules).toContain('198.51.100.0/24');
    await reader.onAll(`test -s /var/lib/postgresql/${OLD_SERIES}/main/global/pg_control`);
    await shop.healthy();
    expect(await holdfast(`db upgrade --to ${NEW_SERIES}`)).toContain(`pg runs version ${NEW_SERIES}`);
  });

  test('recover to just before a DELETE, from the backup that preceded a failover', async () => {
    const host = cluster.machine(await shop.primary());
    await cluster.powerOff(host);
    await shop.expectCommits();
    await until('the boot', 60_000, () => host.type('holdfast status --wait quorum'));
    await shop.healthy();
    reader.replacements.set('2027-01-03 14:30:00+00', await shop.makeMistake('delete from orders'));
    const printed = await reader.follow('runbooks/recover-postgresql.md', 'Steps');
    expect(printed).toMatch(/give up every commit after .*, about \d+ transactions/);
    expect(await shop.sql('select count(*) from mistakes')).toBe('0');
    await shop.expectCommits();
    await shop.healthy();
    reader.replacements.set('m2', (await shop.primary()) === 'm2' ? 'm3' : 'm2');
    await reader.follow('databases.md', 'Planned work');
    reader.replacements.delete('m2');
    await shop.expectCommits();
    await reader.onAll(`test -s /var/lib/postgresql/${NEW_SERIES}/main.aside-*/global/pg_control`);
  });

  test('remove the database, and leave it to plain PostgreSQL and to an adoption', async () => {
    await shop.healthy();
    const node = await shop.primary();
    const acknowledged = shop.commits.map(({ id }) => id);
    reader.replacements.set(OLD_SERIES, NEW_SERIES);
    const printed = await reader.follow('postgresql.md', 'Remove a database');
    expect(await holdfast('configure show')).not.toMatch(/\bpgs?\b/);
    await cluster.machine(node).type(/To start it there: (.*)/.exec(printed)?.[1] ?? 'false');
    const url = shop.url.replace(VIRTUAL_IP, addressOf('public', Number(node.slice(1))));
    await shop.sql('insert into ballast values (0)', url);
    expect((await shop.sql('select id from orders', url)).split('\n')).toEqual(
      expect.arrayContaining(acknowledged),
    );
    const remains =
      "select rolname from pg_roles where rolname ~ 'holdfast' union select slot_name from pg_replication_slots";
    expect(await shop.sql(remains, url)).toBe('');
    const refusal = await holdfast(`db create --address ${VIRTUAL_IP} || true`);
    expect(refusal).toContain(`keep it with --adopt ${node}`);
    expect(refusal).not.toContain('away');
    await holdfast(`db create --address ${VIRTUAL_IP} --adopt ${node}`);
    await shop.expectCommits();
  });

  test('create a further database beside the first', async () => {
    await shop.expectNoFailure(async () => {
      const url = urlIn(await holdfast(`db create reports --address ${addressOf('public', 102)}`));
      expect(await shop.sql('create table sums (id int); show port', url)).toBe('5433');
    });
  });
});
