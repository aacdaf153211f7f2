// @module-tag soak
// @module-tag exclusive

import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { NEW_SERIES, OLD_SERIES } from '../../harness/containers/postgres-root.ts';
import type { SystemdContainer } from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { pause, until } from '../../harness/timing.ts';
import { REPOSITORY, ShopDatabase, shopSkipReason } from './shop-database.ts';

const reason = shopSkipReason();
if (reason) console.warn(`interrupted db commands: skipped, ${reason}`);

const UPGRADE = `db upgrade --to ${NEW_SERIES}`;
/** The new version's data directory, which is also that of the restores. */
const DATA = `/var/lib/postgresql/${NEW_SERIES}/main`;

/** A step has begun when the command has printed this text, or when this path appears on the primary's node. */
type Step = string;
/** A power loss is that of the primary's node. It takes the command with it, unless that runs elsewhere. */
type Fault = 'a kill' | 'a power loss' | 'a power loss that the command survives';

describe.skipIf(reason)('interrupted db commands', { timeout: 600_000 }, () => {
  const shop = new ShopDatabase();
  const { cluster, reader } = shop;
  const output = join(cluster.shared, 'out');
  const printed = () => (existsSync(output) ? readFileSync(output, 'utf8') : '');
  const series = () => shop.sql("select current_setting('server_version_num')::int / 10000");
  const isRestored = async () => (await shop.sql('select count(*) from mistakes')) === '0';
  const deleteOldData = () => reader.onAll('rm -rf /var/lib/postgresql/*/main.aside-*');

  /** Starts a command, and returns as soon as a step has begun. */
  async function begin(
    primary: SystemdContainer,
    command: string,
    step: Step,
    host = primary,
  ): Promise<void> {
    await primary.type(`rm -rf ${DATA}.holdfast-*`);
    rmSync(output, { force: true });
    await host.type(
      `systemd-run --unit command --collect sh -c '{ holdfast ${command}; echo "exit $?"; } > /mnt/shared/out 2>&1'`,
    );
    const file = join(cluster.disks.directory, primary.name, 'upper', step);
    // `until` polls too slowly for the shortest steps.
    while (!(step.startsWith('/') ? existsSync(file) : printed().includes(step))) {
      expect(printed(), `the step ${step} was not reached`).not.toMatch(/^exit/m);
      await pause(5);
    }
  }

  /** Runs a command until a step, and returns when the client commits again with all of its earlier orders. */
  async function interrupt(command: string, step: Step, fault: Fault): Promise<void> {
    const primary = cluster.machine(await shop.primary());
    const host =
      fault === 'a power loss that the command survives'
        ? cluster.machines.find((each) => each !== primary)!
        : primary;
    await begin(primary, command, step, host);
    if (fault === 'a kill') await host.type('systemctl kill --signal KILL command');
    else {
      await cluster.powerOff(primary);
      await until('the boot', 120_000, () => primary.type('holdfast status --wait quorum'));
    }
    if (host !== primary) await until('the end of the command', 240_000, () => /^exit/m.test(printed()));
    await shop.shows('db status', /^(?!.*a db command is running)/s);
    await shop.healthy();
    await shop.expectCommits();
  }

  beforeAll(async () => {
    await shop.open();
    await shop.startClient(await shop.holdfast(`db create --address ${VIRTUAL_IP}`));
    await shop.sql("create table ballast as select repeat('x', 1000) from generate_series(1, 30000)");
    await shop.holdfast(`db backup --repository ${REPOSITORY}`);
    await reader.onAll(`apt-get install -y postgresql-${NEW_SERIES}`);
    await deleteOldData();
    await shop.healthy();
  }, 900_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await shop.explain();
  });

  test.each<[Fault, Step]>([
    ['a kill', `${DATA}.holdfast-work/old/base`],
    ['a power loss', 'pg_upgrade --check'],
    ['a power loss', 'stopping the primary'],
    ['a power loss', `${DATA}.holdfast-work/old/base`],
    ['a power loss', `${DATA}.holdfast-work/new/pg_upgrade_output.d`],
    ['a power loss that the command survives', `${DATA}.holdfast-staged`],
  ])('the old version serves by itself after %s at %s', async (fault, step) => {
    await interrupt(UPGRADE, step, fault);
    expect(await series()).toBe(OLD_SERIES);
    if (fault === 'a power loss that the command survives')
      expect(printed()).toMatch(/former version is running.*exit 1/s);
  });

  test('the old version returns with its unlogged rows if the new primary does not start', async () => {
    await shop.sql('create unlogged table drafts as select 7');
    const file = `/etc/postgresql/${NEW_SERIES}/main/conf.d/broken.conf`;
    await reader.onAll(`printf "logging_collector = on\\nlog_directory = '/proc/absent'\\n" > ${file}`);
    await expect(shop.holdfast(UPGRADE)).rejects.toThrow(
      /switching to.*former version is running.*failed to start/s,
    );
    await reader.onAll(`rm ${file}`);
    await shop.expectCommits();
    expect([await series(), await shop.sql('table drafts')]).toEqual([OLD_SERIES, '7']);
    await shop.sql('drop table drafts');
    await shop.healthy();
  });

  test('the nodes go on with the new version after a power loss at the switch', async () => {
    await interrupt(UPGRADE, 'switching to', 'a power loss');
    expect(await series()).toBe(NEW_SERIES);
  });

  test('a repeated command completes the upgrade', async () => {
    await interrupt(UPGRADE, 'analyzing', 'a power loss');
    expect(await shop.holdfast(UPGRADE)).toContain(`pg runs version ${NEW_SERIES}`);
    await shop.shows('db status', /last backup: /);
    await shop.expectCommits();
  });

  test('the present data serves by itself after a restore was interrupted before its switch', async () => {
    const restore = `db restore --time "${await shop.makeMistake()}" --yes`;
    for (const [fault, step] of [
      ['a power loss', `${DATA}.holdfast-work/new/base`],
      ['a power loss', `${DATA}.holdfast-work/server.log`],
      ['a kill', 'stopping the primary'],
    ] as const) {
      await interrupt(restore, step, fault);
      expect(await isRestored(), step).toBe(false);
    }
    await shop.holdfast(restore);
    expect(await isRestored()).toBe(true);
    await shop.expectCommits();
  });

  test.each<[Fault, Step]>([
    ['a power loss', 'switching to'],
    ['a power loss', 'building the replicas'],
    ['a kill', 'switching to'],
  ])(
    'the nodes complete a restore after %s at %s, and its repetition gives up nothing',
    async (fault, step) => {
      await deleteOldData();
      await shop.healthy();
      const restore = `db restore --time "${await shop.makeMistake()}" --yes`;
      await interrupt(restore, step, fault);
      expect(await isRestored()).toBe(true);
      await shop.expectNoFailure(async () =>
        expect(await shop.holdfast(restore)).toContain('complete the interrupted'),
      );
      await reader.onAll(`test -s ${DATA}.aside-*/global/pg_control`);
    },
  );

  test('a restore whose data is lost after its switch is repeated on another node', async () => {
    await deleteOldData();
    await shop.healthy();
    const restore = `db restore --time "${await shop.makeMistake()}" --yes`;
    const lost = cluster.machine(await shop.primary());
    const other = cluster.machines.find((each) => each !== lost)!.name;
    await begin(lost, restore, 'switching to');
    cluster.power.keepsOff.add(lost.name);
    await cluster.powerOff(lost);
    for (const path of globSync(join(cluster.disks.directory, lost.name, 'upper', `${DATA}{.*,/*}`)))
      rmSync(path, { recursive: true });
    cluster.power.keepsOff.delete(lost.name);
    await cluster.boot(lost);
    await shop.shows('db status', /^(?!.*a db command is running).*put this node in standby/s, other);
    await shop.holdfast(`node standby ${lost.name} --wait`, other);
    await shop.holdfast(restore, other);
    await shop.holdfast(`node online ${lost.name}`, other);
    await shop.healthy();
    expect(await isRestored()).toBe(true);
    await shop.expectCommits();
  });

  test('a node that was down during a restore moves its data aside when it returns', async () => {
    await deleteOldData();
    await shop.healthy();
    const time = await shop.makeMistake();
    const primary = await shop.primary();
    const absent = cluster.machine(primary === 'm3' ? 'm2' : 'm3');
    await shop.expectCommits();
    cluster.power.keepsOff.add(absent.name);
    await cluster.powerOff(absent);
    await shop.holdfast(`status --wait ${absent.name}=offline --within 90s`);
    expect(await shop.holdfast(`db restore --time "${time}" --yes`)).toContain(`do that on ${absent.name}`);
    cluster.power.keepsOff.delete(absent.name);
    await cluster.boot(absent);
    await shop.healthy();
    await shop.expectCommits();
    expect(await absent.type('su - postgres -c "psql -Atc \'select count(*) from mistakes\' app"')).toBe(
      '0\n',
    );
  });

  test('the archive brings back a database whose directories are all lost', async () => {
    await shop.holdfast('db backup');
    const acknowledged = shop.commits.map(({ id }) => id);
    await shop.holdfast('resource stop pg --wait');
    await reader.onAll(`rm -rf ${DATA}.* ${DATA}/*`);
    await shop.holdfast('resource start pg');
    await shop.shows('db status', /(has no database.*){3}/s);
    await shop.holdfast('db restore --time latest --yes');
    expect((await shop.sql('select id from orders')).split('\n')).toEqual(
      expect.arrayContaining(acknowledged),
    );
    await shop.expectCommits();
  });
});
