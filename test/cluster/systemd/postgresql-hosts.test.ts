// @module-tag soak
// @module-tag exclusive

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { GuideReader } from '../../harness/containers/guide-reader.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { POSTGRES_VERSION } from '../../harness/postgres-version.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { pause, until } from '../../harness/timing.ts';
import { upgradeCommand } from './later-packages.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`changes to the hosts of PostgreSQL: skipped, ${reason}`);

const PACKAGE = `postgresql-${POSTGRES_VERSION}`;
const HOME = `/usr/lib/postgresql/${POSTGRES_VERSION}`;
const DATA = `/var/lib/postgresql/${POSTGRES_VERSION}/main`;
const TRIGGER = `create table orders (id int); create function stamp() returns trigger language plpgsql
  as 'begin return new; end'; create trigger stamp before insert on orders for each row execute function stamp()`;

/**
 * As between some minor versions, the new PL/pgSQL needs a symbol of the new server. The names have the same hash, so
 * no linker is needed.
 */
const upgrade = (symbol: string, renamed: string) =>
  upgradeCommand(
    [PACKAGE],
    `LC_ALL=C sed -i 's/${symbol}\\x00/${renamed}\\x00/g' .${HOME}/bin/postgres .${HOME}/lib/plpgsql.so`,
  );

describe.skipIf(reason)('changes to the hosts of PostgreSQL, in German', { timeout: 600_000 }, () => {
  const cluster = new SystemdCluster();
  const reader = new GuideReader(cluster);
  const acknowledged: number[] = [];
  let [url, lastId] = ['', 0];

  const holdfast = (line: string) => cluster.machine('m1').type(`holdfast ${line} 2>&1`);
  const sql = async (statement: string) =>
    (await cluster.network.run('psql', `${url}?connect_timeout=3`, '-XAtqc', statement)).trim();
  const shows = (line: string, text: RegExp) =>
    until(`${text} in ${line}`, 240_000, async () => {
      const shown = await holdfast(`${line} || true`);
      if (!text.test(shown)) throw new Error(shown);
      return shown;
    });
  const healthy = () => shows('db status', /^(?!.*\n {2}! ).*safe to lose: any one of m\d, m\d, m\d/s);
  const primary = async () => /(m\d) +primary/.exec(await holdfast('db status'))?.[1] ?? '';
  /** Waits for a commit through the trigger, and checks that the earlier ones are there. */
  const expectOrder = async () => {
    await until('an order', 240_000, () => sql(`insert into orders values (${++lastId}) returning id`));
    acknowledged.push(lastId);
    expect(await sql(`select count(*) from orders where id in (${acknowledged})`)).toBe(
      `${acknowledged.length}`,
    );
  };

  beforeAll(async () => {
    await cluster.open();
    await reader.formCluster();
    // The name of a locale selects the translation.
    await reader.onAll('cp -rT /usr/lib/locale/C.utf8 /usr/lib/locale/de_DE.utf8');
    url = /^postgresql:\S+/m.exec(await holdfast(`db create --address ${VIRTUAL_IP}`))?.[0] ?? '';
    await holdfast('db settings --set lc_messages=de_DE.utf8');
    await expect(sql('table absent')).rejects.toThrow('existiert nicht');
    await sql(TRIGGER);
    await expectOrder();
  }, 600_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      console.error(
        await holdfast('db status; holdfast status; holdfast history --all | tail -n 40').catch(String),
      );
  });

  test('an upgrade that breaks the triggers is rolled out by the agents', async () => {
    const before = await healthy().then(primary);
    await reader.onAll(upgrade('SPI_freetuptable', 'SPI_freetuptbAle'));
    await expectOrder();
    expect(await healthy()).not.toContain('restart pending');
    expect(await primary()).not.toBe(before);
  });

  test('a harmless upgrade waits for db restart, which switches over', async () => {
    const before = await healthy().then(primary);
    await reader.onAll(upgrade('SPI_freetuptbAle', 'SPI_freetuptbAle'));
    await shows('db status', /(restart pending \(installed program\).*){3}any one of m\d, m\d, m\d/s);
    expect(await holdfast('status || true')).toMatch(/has\s+been\s+replaced/);
    expect(await holdfast('db restart')).toContain(`switching over from ${before}`);
    await healthy();
    await expectOrder();
  });

  test('planned work does not promote a replica without an extension', async () => {
    const before = await healthy().then(primary);
    const unfit = before === 'm3' ? 'm2' : 'm3';
    await cluster.machine(unfit).type(`mv ${HOME}/lib/citext.so /root`);
    await sql('create extension citext');
    await shows('db status', new RegExp(`! ${unfit}: this instance cannot serve the database`));
    await expect(holdfast(`db switchover --to ${unfit}`)).rejects.toThrow(/citext/);
    await expect(holdfast(`configure location wanted pgs role=Promoted inf: ${unfit}`)).rejects.toThrow(
      /unfit-primary/,
    );
    await holdfast('db switchover');
    expect([before, unfit]).not.toContain(await primary());
    await cluster.machine(unfit).type(`mv /root/citext.so ${HOME}/lib`);
    await healthy();
  });

  test("a restore works with this host's pgBackRest, whatever the language of the messages", async () => {
    await cluster.machine('m1').type('install -d -o postgres /mnt/shared/backup; chmod 755 /mnt/shared');
    await healthy();
    await holdfast('db backup --repository /mnt/shared/backup');
    await expectOrder();
    // pgBackRest knows the end of a backup only to the second.
    await pause(1000);
    const time = await sql('select now()');
    await sql('delete from orders');
    // The application keeps the login that it has now, and a password that has leaked stays invalid.
    const leaked = url;
    url = /^postgresql:\S+/m.exec(await holdfast('db rotate'))?.[0] ?? '';
    await holdfast(`db psql -- -c 'alter role app password null'`);
    expect(await holdfast(`db restore --time "${time}" --yes`)).toContain('its last commit is of');
    await expect(cluster.network.run('psql', leaked, '-Xwc', 'select')).rejects.toThrow(/Passwor/);
    await expectOrder();
    await healthy();
  });

  test('a restore is refused if a dry run has discarded its data while it asked', async () => {
    const restore = `db restore --time "${await sql('select now()')}"`;
    const answer = 'until test -e /tmp/go; do sleep 0.3; done; echo y';
    const asking = cluster
      .machine('m1')
      .type(`(${answer}) | script -qfc 'holdfast ${restore} --wait 30s' /tmp/asked`);
    await until('the question', 120_000, () => cluster.machine('m1').type('grep y/n /tmp/asked'));
    await holdfast(`${restore} --dry-run; touch /tmp/go`);
    const printed = await asking;
    expect(printed).toContain('has discarded the new data');
    expect(printed).not.toContain('stopping the primary');
    await expectOrder();
  });

  test('a setting that keeps every server down can be reset', async () => {
    await reader.onAll(`cd /etc/ssl && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes \\
      -subj /CN=db -keyout db.key -out db.crt 2>&1 && chown postgres db.key db.crt`);
    await holdfast(
      'db settings --set ssl=on --set ssl_cert_file=/etc/ssl/db.crt --set ssl_key_file=/etc/ssl/db.key',
    );
    await reader.onAll(`chown root /etc/ssl/db.key`);
    await expect(holdfast('resource reload pg')).rejects.toThrow(/db\.key/);
    await reader.onAll(`kill -QUIT $(head -n 1 ${DATA}/postmaster.pid)`);
    await shows('db status', /the server failed to start/);
    expect(await holdfast('db settings --reset ssl --reset ssl_cert_file --reset ssl_key_file')).toContain(
      'the database has no primary',
    );
    await expectOrder();
    await healthy();
  });
});
