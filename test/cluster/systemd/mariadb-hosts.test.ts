// @module-tag soak
// @module-tag exclusive

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { GuideReader } from '../../harness/containers/guide-reader.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { until } from '../../harness/timing.ts';
import { upgradeCommand } from './later-packages.ts';

const reason =
  installedMachinesSkipReason() ?? (existsSync('/usr/sbin/mariadbd') ? undefined : 'MariaDB is missing');
if (reason) console.warn(`changes to the hosts of MariaDB: skipped, ${reason}`);

const UPGRADE = upgradeCommand(['mariadb-server-core', 'mariadb-server']);
const SETTINGS = '[mysqld]\\nlc_messages=de_DE\\nskip-name-resolve\\ninnodb_log_file_size=8M\\n';
const SHOP = `create database shop; create table shop.orders (id int primary key);
  create user clerk; grant all on shop.* to clerk`;

describe.skipIf(reason)('changes to the hosts of MariaDB, in German', { timeout: 600_000 }, () => {
  const cluster = new SystemdCluster();
  const reader = new GuideReader(cluster);
  const acknowledged: number[] = [];
  let lastId = 0;

  const holdfast = (line: string) => cluster.machine('m1').type(`holdfast ${line} 2>&1`);
  const sql = async (statement: string) => {
    const login = ['--no-defaults', '--connect-timeout=3', '-h', VIRTUAL_IP, '-u', 'clerk'];
    return (await cluster.network.run('mariadb', ...login, '-BNe', statement, 'shop')).trim();
  };
  const shows = (line: string, text: RegExp) =>
    until(`${text} in ${line}`, 240_000, async () => {
      const shown = await holdfast(`${line} || true`);
      if (!text.test(shown)) throw new Error(shown);
      return shown;
    });
  const healthy = () => shows('db status', /^(?!.*\n {2}! ).*safe to lose: any one of m\d, m\d, m\d/s);
  const primary = async () => /(m\d) +primary/.exec(await holdfast('db status'))?.[1] ?? '';
  const serverPids = () => reader.onAll('pidof mariadbd');
  /** Waits for a commit, and checks that the earlier ones are there. */
  const expectOrder = async () => {
    await until('an order', 240_000, () => sql(`insert into orders values (${++lastId}) returning id`));
    acknowledged.push(lastId);
    expect(await sql(`select count(*) from orders where id in (${acknowledged})`)).toBe(
      `${acknowledged.length}`,
    );
  };

  beforeAll(async () => {
    await cluster.open();
    await reader.formCluster('mariadb');
    await reader.onAll(`printf '${SETTINGS}' > /etc/mysql/mariadb.conf.d/99-test.cnf
      systemctl disable --now mariadb && mv /var/lib/mysql /var/lib/mysql.old`);
    const values = `--set address=${VIRTUAL_IP} --set power=none --set password=replicates`;
    await holdfast(`example mariadb --nodes m1,m2,m3 ${values} --load`);
    await cluster.machine(await healthy().then(primary)).type(`mariadb -e '${SHOP}'`);
    await expectOrder();
    await expect(sql('select 1 from absent')).rejects.toThrow('existiert nicht');
  }, 600_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      console.error(
        await holdfast('db status; holdfast status; holdfast history --all | tail -n 40').catch(String),
      );
  });

  test('an upgrade under the running servers restarts none, and waits for db restart', async () => {
    const before = await serverPids();
    await reader.onAll(UPGRADE);
    await shows('db status', /(restart pending \(installed program\).*){3}any one of m\d, m\d, m\d/s);
    await expectOrder();
    expect(await serverPids()).toEqual(before);
    expect(await holdfast('db check || true')).toMatch(/(program that has been replaced.*){3}/s);
    await holdfast('db restart');
    await healthy();
    await holdfast('db check');
    await expectOrder();
  });

  test('a node that is upgraded as the manual says can take over', async () => {
    const node = (await healthy().then(primary)) === 'm3' ? 'm2' : 'm3';
    await holdfast(`node standby ${node}`);
    await until('the stop', 120_000, () => cluster.machine(node).type('! pidof mariadbd && echo stopped'));
    await cluster.machine(node).type(UPGRADE);
    await holdfast(`node online ${node}`);
    await healthy();
    await cluster.machine(node).type('mariadb-upgrade --force');
    await holdfast(`db switchover --to ${node}`);
    await expectOrder();
    expect(await healthy().then(primary)).toBe(node);
  });

  test('a primary that crashes is replaced', async () => {
    const before = await healthy().then(primary);
    await cluster.machine(before).type('kill -KILL $(pidof mariadbd)');
    await expectOrder();
    await healthy();
  });
});
