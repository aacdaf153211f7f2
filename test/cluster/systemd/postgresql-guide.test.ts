// @module-tag soak
// @module-tag exclusive

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { GuideReader } from '../../harness/containers/guide-reader.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { missingLines, readGuide, stepsOf } from '../../harness/guide-steps.ts';
import { POSTGRES_VERSION } from '../../harness/postgres-version.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { until } from '../../harness/timing.ts';

const reason =
  installedMachinesSkipReason() ??
  (existsSync('/usr/bin/pgbackrest') ? undefined : 'pgBackRest is not installed');
if (reason) console.warn(`the PostgreSQL guides: skipped, ${reason}`);

/** Commits one row after another, each on a new connection, and prints its number or `failed`. */
const WRITER = `n=0
while n=$((n + 1)); sleep 0.3; do
  psql "$0?connect_timeout=2&tcp_user_timeout=5000" -XAtqc "insert into orders values ($n)" 2> /dev/null && echo $n || echo failed
done`;

describe.skipIf(reason)('the PostgreSQL guides, at the default timing', { timeout: 600_000 }, () => {
  const cluster = new SystemdCluster();
  const reader = new GuideReader(cluster);
  const answers: string[] = [];
  let url = '';

  const holdfast = (line: string, node = 'm1') => cluster.machine(node).type(`holdfast ${line} 2>&1`);
  const sql = async (statement: string, as = url) =>
    (await cluster.network.run('psql', `${as}?connect_timeout=3`, '-XAtqc', statement)).trim();
  const urlIn = (output: string) => /^postgresql:\S+/m.exec(output)?.[0] ?? '';
  const primary = async () => /(m\d) +primary/.exec(await holdfast('db status'))?.[1] ?? '';
  const shows = (line: string, text: RegExp, node = 'm1') =>
    until(`${text} in ${line}`, 180_000, async () => {
      const shown = await holdfast(line, node);
      if (!text.test(shown)) throw new Error(shown);
      return shown;
    });
  const healthy = () => shows('db status', /^(?!.*\n {2}! ).*safe to lose: any one of m\d, m\d, m\d/s);
  const acknowledged = () => answers.filter((each) => each !== 'failed');
  const missing = async (rows: readonly string[]) => {
    const stored = new Set((await until('the rows', 60_000, () => sql('select id from orders'))).split('\n'));
    return rows.filter((each) => !stored.has(each));
  };

  /** Waits for further commits, and checks that the database has all that were acknowledged. */
  async function expectCommits(): Promise<void> {
    const { length } = acknowledged();
    await until('commits', 120_000, () => acknowledged().length > length + 3);
    expect(await missing(acknowledged())).toEqual([]);
  }

  async function expectNoFailure(work: () => Promise<unknown>): Promise<void> {
    const { length } = answers;
    await work();
    await expectCommits();
    expect(answers.slice(length)).not.toContain('failed');
  }

  beforeAll(async () => {
    await cluster.open();
    await reader.formCluster();
    // Autovacuum does this in the first minutes of a host.
    await reader.onAll('runuser -u postgres -- psql -qc analyze template1');
  }, 600_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      console.error(
        await holdfast('db status; holdfast status; holdfast history --all | tail -n 60').catch(String),
        await reader.onAll('journalctl --no-pager -q -n 20 -u pg-backup.service').catch(String),
      );
  });

  test('lead from installed hosts to a commit in six commands', async () => {
    url = urlIn(await reader.follow('postgresql.md', 'Create a database'));
    await sql('create table orders (id int)');
    expect(reader.commands + 1).toBeLessThanOrEqual(6);
    cluster
      .spawnClient('sh', '-c', WRITER, url)
      .stdout?.on('data', (lines) => answers.push(...String(lines).trim().split('\n')));
    await expectCommits();
    await healthy();
    expect(await holdfast('db check')).not.toContain('!');
    expect(await holdfast(`db create --address ${VIRTUAL_IP}`)).toContain('The password is unchanged');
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
    await expectCommits();
  });

  test('refuse what would stop a server or lock the replicas out, also in a direct edit', async () => {
    await expectNoFailure(async () => {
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
      await shows('db status', /the shared settings are not applied: invalid value/);
      await holdfast(`resource param pg set settings '${settings}'`);
      await holdfast('db settings --set default_transaction_isolation=serializable');
      await healthy();
      await holdfast('db settings --reset default_transaction_isolation');
      const rejections = ['local all all', 'host replication all all', 'host postgres all all'];
      await holdfast(`db access ${rejections.map((each) => `--add "${each} reject"`).join(' ')}`);
      await healthy();
    });
  });

  test('rotate the passwords without a failed commit, and log none of them', async () => {
    const secret = () => holdfast('resource param pg show replication_password').then((text) => text.trim());
    const before = await secret();
    await expectNoFailure(async () => {
      const second = urlIn(await reader.follow('postgresql.md', 'Rotate the passwords'));
      expect(await sql('select current_user from orders limit 1', second)).toBe('app');
    });
    const secrets = [before, await secret(), /:(\w+)@/.exec(url)?.[1], reader.replacements.get('PASSWORD')];
    expect(new Set(secrets).size).toBe(4);
    const logs = await reader.onAll(
      'journalctl --no-pager; cat /var/log/postgresql/*; holdfast audit; holdfast history --all',
    );
    expect(secrets.filter((each) => logs.join().includes(each ?? ''))).toEqual([]);
  });

  test('take a backup, and show its age', async () => {
    reader.replacements.set('/mnt/backup', '/mnt/shared/backup');
    await cluster.machine('m1').type('install -d -o postgres /mnt/shared/backup; chmod 755 /mnt/shared');
    // These pages prolong the checkpoint that follows the switchover, so the backup begins before its end.
    await sql('create table ballast as select generate_series(1, 300000)');
    await reader.follow('postgresql-backups.md', 'Set up the backups');
    await shows('db status', /archive_command is failing/);
    reader.replacements.set('primary', await primary());
    await reader.follow('postgresql-backups.md', 'Take the first backup');
    await shows('db status', /last backup: .* ago/);
  });

  test('rewind the first primary after its loss, instead of rebuilding it', async () => {
    await healthy();
    const host = cluster.machine(await primary());
    const aside = () => host.type('ls -d /var/lib/postgresql/*/main.aside-*');
    const before = await aside();
    await cluster.powerOff(host);
    await expectCommits();
    await until('the boot', 60_000, () => host.type('holdfast status --wait quorum'));
    await healthy();
    expect(await aside()).toBe(before);
  });

  test('fail over, and build the replica of a replaced host', async () => {
    await healthy();
    const lost = await primary();
    const other = lost === 'm1' ? 'm2' : 'm1';
    const host = cluster.machine(lost);
    await cluster
      .machine(other)
      .type(`tar -cf /mnt/shared/files.tar /etc/pgbackrest.conf /etc/systemd/system/pg-backup.*`);
    cluster.power.keepsOff.add(lost);
    await cluster.powerOff(host);
    await expectCommits();
    await shows('resource locate pg-backup', new RegExp(`on: (?!${lost})m`), other);
    rmSync(join(cluster.disks.directory, lost), { recursive: true });
    await expectNoFailure(async () => {
      cluster.power.keepsOff.delete(lost);
      await cluster.boot(host);
      await host.type(
        'tar -xf /mnt/shared/files.tar -C /; systemctl daemon-reload; systemctl enable --now postgresql',
      );
      const token = /^holdfast (cluster join \S+)/m.exec(
        await holdfast(`cluster token --node ${lost}`, other),
      )?.[1];
      await holdfast(`${token} --node ${lost}`, lost);
      await healthy();
    });
  });

  test('recover to just before a DELETE, from the backup that preceded the failover', async () => {
    const kept = acknowledged();
    reader.replacements.set('2027-01-03 14:30:00+00', await sql('select now()'));
    await sql('delete from orders');
    await reader.follow('runbooks/recover-postgresql.md', 'Steps');
    expect(await missing(kept)).toEqual([]);
    answers.length = 0;
    await expectCommits();
    await healthy();
    reader.replacements.set('m2', (await primary()) === 'm2' ? 'm3' : 'm2');
    await reader.follow('databases.md', 'Planned work');
    await expectCommits();
    expect(await cluster.machine('m2').type(`ls /var/lib/postgresql/${POSTGRES_VERSION}`)).toContain(
      'main.old',
    );
  });
});
