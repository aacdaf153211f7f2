// @module-tag soak
// @module-tag exclusive

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { GuideReader } from '../../harness/containers/guide-reader.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { POSTGRES_VERSION } from '../../harness/postgres-version.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`db create: skipped, ${reason}`);

const ADOPT = `db create --address ${VIRTUAL_IP} --adopt m2 --synchronous on`;
const SECOND = `/var/lib/postgresql/${POSTGRES_VERSION}/second`;
/** The first line of output of each step. */
const STEPS = ['^checking', '^m2: ', '^configured', 'is the primary', 'is ready at'];

describe.skipIf(reason)('db create on two hosts', { timeout: 400_000 }, () => {
  const cluster = new SystemdCluster(['m1', 'm2']);
  const reader = new GuideReader(cluster);
  const holdfast = (line: string) => cluster.machine('m1').type(`holdfast ${line} 2>&1`);
  const local = (node: string, statement: string) =>
    cluster.machine(node).type(`su - postgres -c "psql -Atqc \\"${statement}\\""`);
  const client = (url: string, statement: string) => cluster.network.run('psql', url, '-XAtqc', statement);

  beforeAll(async () => {
    await cluster.open();
    await reader.formCluster();
    await local(
      'm2',
      "create role shop login password 'secret'; create table orders as select 7; grant all on orders to shop",
    );
    await cluster.machine('m2').type(`cd /etc/postgresql/${POSTGRES_VERSION}/main
      echo "work_mem = '9MB'" > conf.d/own.conf; echo 'host postgres shop samenet scram-sha-256 # shop' >> pg_hba.conf`);
  }, 400_000);

  afterAll(() => cluster.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      console.error(await holdfast('db status; holdfast status').catch(String));
  });

  test('leaves data alone, and changes nothing in a dry run', async () => {
    await expect(holdfast(`db create --address ${VIRTUAL_IP}`)).rejects.toThrow(/on m2 holds data/);
    await expect(holdfast(ADOPT.replace('m2', 'm1'))).rejects.toThrow(/no replica of m1/);
    await expect(holdfast(ADOPT.replace(' --synchronous on', ''))).rejects.toThrow(/no replica to spare/);
    expect(await holdfast(`${ADOPT} --dry-run`)).toMatch(
      /m2: stop the server, and keep the data.*nothing was done/s,
    );
    for (const node of ['m1', 'm2']) expect(await local(node, 'select pg_is_in_recovery()')).toBe('f\n');
  });

  test('adopts a server, whose clients and settings survive its loss', async () => {
    expect(await holdfast(ADOPT)).toContain('the primary is on m2');
    await expect(
      holdfast(`db create other --address ${addressOf('public', 102)} --adopt m2 --synchronous on`),
    ).rejects.toThrow(/data directory/);
    await cluster.powerOff(cluster.machine('m2'));
    const url = `postgresql://shop:secret@${VIRTUAL_IP}/postgres?connect_timeout=2`;
    const query = "select *, current_setting('work_mem') from orders";
    expect((await until('the failover', 120_000, () => client(url, query))).trim()).toBe('7|9MB');
    await holdfast('status --wait m2=online --within 2min');
  });

  test('completes a second database after it was killed at each step', async () => {
    await reader.onAll(
      `pg_createcluster ${POSTGRES_VERSION} second --port 5433 -- --no-sync; find ${SECOND} -mindepth 1 -delete`,
    );
    const create = `holdfast db create two --address ${addressOf('public', 101)} --directory ${SECOND} --database books --synchronous on`;
    for (const step of STEPS)
      await cluster.machine('m1').type(`${create} > /tmp/out 2>&1 &
        until grep -q '${step}' /tmp/out; do kill -0 $! || { cat /tmp/out; exit 1; }; sleep 0.02; done; kill -9 $!`);
    const printed = await cluster.machine('m1').type(`${create} --pooler`);
    await client(/^postgresql:\S+/m.exec(printed)?.[0] ?? '', 'create table titles (name text)');
    expect(printed).toMatch(/^books = host=\S+ port=5433/m);
    await until(
      'both databases',
      120_000,
      async () => (await holdfast('db status')).split('; synchronous').length === 3,
    );
  });
});
