// @module-tag soak

import { afterEach, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { mariadb, SOCKET } from './fixtures/mariadb.ts';

const PATHS = `config=/srv/my.cnf datadir=/srv/mysql log=/srv/mysql.log pid=/run/mysqld/mysqld.pid socket=${SOCKET}`;
const KILL = 'old=$(cat /run/mysqld/mysqld.pid); kill -9 $old';
/** Pauses the successor before it has written its pid file, as a long crash recovery does. */
const SLOW_RECOVERY = `safe=$(pgrep -ox mysqld_safe); ${KILL}
until new=$(pgrep -P $safe -x mariadbd) && [ "$new" != $old ]; do sleep 0.01; done
kill -STOP $new; sleep 8; kill -CONT $new`;

describe.skipIf(namespacesSkipReason())("a crash of MariaDB under Debian's agent mysql", () => {
  let cluster: NamespaceCluster;

  afterEach(() => cluster.close());

  async function servers(): Promise<string[]> {
    const answers = (machine: Machine) =>
      machine.script(`mariadb -sN -S ${SOCKET} -e 'select 1' 2> /dev/null || true`);
    const all = await Promise.all(cluster.machines.map(answers));
    return cluster.machines.filter((_, at) => all[at]?.trim() === '1').map(({ name }) => name);
  }

  /** The monitor is so rare that only the exit of the process can make it run during a test. */
  async function start(parameters: string): Promise<Machine> {
    cluster = new NamespaceCluster();
    await cluster.open(3);
    await mariadb.prepare(cluster);
    await cluster.configure(`${baseConfiguration(cluster)}
primitive db ocf:heartbeat:mysql params ${PATHS} ${parameters} meta migration-threshold=1 op monitor interval=1h`);
    const name = await until('a server', 90_000, async () => (await servers())[0]);
    await cluster.settled();
    return cluster.machine(name);
  }

  test('is left to mysqld_safe, the default program, so that no second server starts', async () => {
    const machine = await start('');
    await machine.script(SLOW_RECOVERY);
    await until('the recovery', 60_000, async () => (await servers()).includes(machine.name));
    await pause(5000);
    expect(await servers()).toEqual([machine.name]);
  });

  test('fails over at once if nothing else would restart the server', async () => {
    const machine = await start('binary=/usr/sbin/mariadbd');
    await machine.script(KILL);
    const other = await until('another server', 60_000, async () => (await servers())[0]);
    expect(other).not.toBe(machine.name);
  });
});
