// @module-tag soak

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { DEBIAN_DATA, DEBIAN_PROGRAMS, DebianPostgres, NEW_PROGRAMS } from './fixtures/debian-postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(DEBIAN_PROGRAMS) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`procedures for PostgreSQL: skipped, ${reason}`);
const hasPgBackRest = spawnSync('pgbackrest', ['version']).status === 0;
if (!hasPgBackRest) console.warn('a replica from pgBackRest: skipped, pgbackrest is not installed');

if (!NEW_PROGRAMS) console.warn('the major upgrade: skipped, HOLDFAST_POSTGRES_NEW is not set');

/** These tests build on each other. */
describe.skipIf(reason)("the procedures of the PostgreSQL guide, on Debian's layout", () => {
  const databases = new DebianPostgres();
  const { cluster } = databases;
  const expectRows = async (rows: string) => {
    for (const each of await databases.healthy())
      await expect.poll(() => databases.sql(each, 'table t'), { timeout: 20_000 }).toBe(rows);
  };

  beforeAll(() => databases.open({ witness: false }));
  afterAll(() => cluster.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40));
  });

  test('adopt a single server', async () => {
    await databases.sql(cluster.machine('m1'), 'create table t as select 1');
    await databases.follow('Set up PostgreSQL by hand', cluster.machine('m1'));
    await expectRows('1');
  });

  test('restore a backup', async () => {
    const [primary] = await databases.healthy();
    await primary.script('pg_basebackup -h m1 -U postgres -c fast -Ft -z -X fetch -D /srv/backup');
    await databases.sql(primary, 'delete from t');
    await databases.follow('Restore a backup', primary);
    await expectRows('1');
  });

  test.skipIf(!hasPgBackRest)('create a replica with pgBackRest', async () => {
    const repository = mkdtempSync(join(tmpdir(), 'pgbackrest-'));
    onTestFinished(() => rmSync(repository, { recursive: true, force: true }));
    const settings = `[pg]\npg1-path=${DEBIAN_DATA}\n[global]\nrepo1-path=${repository}\nlock-path=/run/postgresql\nlog-level-file=off\nstart-fast=y\n`;
    // pgBackRest reads /etc/pgbackrest.conf, so give each host its own /etc.
    const configure = `set -e; cp -a /etc /run/etc; printf %s "$0" > /run/etc/pgbackrest.conf
      mount --bind /etc/postgresql /run/etc/postgresql; mount --rbind /run/etc /etc
      install -d -o postgres ${repository}
      printf '%s\\n' archive_mode=on "archive_command='pgbackrest --stanza=pg archive-push %p'" >> /etc/postgresql/15/main/postgresql.conf`;
    for (const each of databases.nodes) await each.script(configure, settings);
    await databases.follow('Create replicas with a backup tool', cluster.machine('m1'));
    await cluster.machine('m1').holdfast('resource restart pg', 120_000);
    const [primary, replica] = await databases.healthy();
    for (const command of ['stanza-create', 'backup'])
      await primary.script(`runuser -u postgres -- pgbackrest --stanza=pg ${command}`);
    await primary.holdfast(`db reinit ${replica.name} --accept waiting-writes`, 120_000);
    await expectRows('1');
    expect(await databases.sql(replica, 'show restore_command')).toContain(`--pg1-path=${DEBIAN_DATA} `);
  });

  test.skipIf(!NEW_PROGRAMS)('upgrade to a new major version', async () => {
    const [primary] = await databases.healthy();
    const version = /\d+/.exec(await primary.exec(`${NEW_PROGRAMS}/postgres`, '--version'))?.[0] ?? '';
    // Install the new version where Debian's package would, so that the agent has to find it.
    const install = `set -e; mkdir -p /run/versions/15; mount --bind /usr/lib/postgresql/15 /run/versions/15
      ln -s "$(dirname "$0")" /run/versions/$1; mount --rbind /run/versions /usr/lib/postgresql`;
    for (const each of databases.nodes) await each.script(install, NEW_PROGRAMS ?? '', version);
    await primary.holdfast(`db upgrade --to ${version}`, 240_000);
    await expectRows('1');
    for (const each of databases.nodes) {
      expect(await databases.sql(each, 'show data_directory')).toBe(`/var/lib/postgresql/${version}/main`);
      expect(await databases.sql(each, 'show server_version')).toMatch(new RegExp(`^${version}\\.`));
    }
  });
});
