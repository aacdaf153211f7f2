// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';
import { WriteObserver } from './fixtures/write-observer.ts';

const DATABASES = [
  { name: 'PostgreSQL', database: holdfastPostgres, server: `${PROGRAMS}/postgres`, process: 'postgres' },
  { name: 'MariaDB', database: holdfastMariadb, server: '/usr/sbin/mariadbd', process: 'mariadbd' },
];
const reason = namespacesSkipReason();
if (reason) console.warn(`databases on machines with a watchdog: skipped, ${reason}`);

/** The fence device is down throughout, so the other nodes can rely only on the watchdog timeout. */
describe.skipIf(reason).each(DATABASES)(
  '$name on nodes with a watchdog',
  ({ database, server, process: program }) => {
    const isMissing = !existsSync(server);
    const databases = new DatabaseCluster({
      ...database,
      prepare: async (cluster) => {
        await database.prepare(cluster);
        for (const machine of cluster.machines) {
          const end = () => cluster.powerOff(machine);
          const device = new WatchdogDevice(machine, end, () => recordLeftovers(machine.name));
          await device.install();
          devices.push(device);
        }
      },
      configuration: `${database.configuration}
property fencing-watchdog-timeout=${WatchdogDevice.timeoutMs / 1000}s
`,
    });
    const { cluster } = databases;
    const devices: WatchdogDevice[] = [];
    /** The server processes that were running on each node when its watchdog was disarmed. */
    const leftovers = new Map<string, Promise<string>>();
    let observer: WriteObserver | undefined;

    function recordLeftovers(name: string): void {
      leftovers.set(name, cluster.machine(name).exec('sh', '-c', `pgrep -a -x ${program} || :`));
    }

    const deviceOf = (name: string) => devices.find(({ machine }) => machine.name === name);

    beforeAll(async () => {
      if (isMissing) return;
      await databases.open({ ...SHIPPED_TIMING, watchdog: WatchdogDevice.path });
      cluster.power.dead = true;
      observer = new WriteObserver(cluster.machines, database);
      await until('armed watchdogs', 60_000, () => devices.every(({ isArmed }) => isArmed));
    });

    afterAll(async () => {
      observer?.stop();
      for (const device of devices) device.stop();
      if (!isMissing) await databases.close();
    });

    afterEach((context) => {
      if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
    });

    test.skipIf(isMissing)(
      'the watchdog is disarmed only after the last server process has exited',
      async () => {
        let first = '';
        const { lost } = await databases.underWriteLoad(async (promoted) => {
          first = promoted;
          await cluster.machine(promoted).signalDaemon('TERM');
          await until('the end of the daemon', 90_000, () => !cluster.machine(promoted).daemonRuns());
        });
        expect(lost).toEqual([]);
        expect(await leftovers.get(first)).toBe('');
        expect(deviceOf(first)?.hasFired).toBe(false);
        expect(observer?.overlaps()).toEqual([]);
        cluster.machine(first).startDaemon();
        await databases.repair(first);
        await until('its watchdog', 60_000, () => deviceOf(first)?.isArmed);
      },
    );

    test.skipIf(isMissing)(
      'the watchdog resets a node whose daemon hangs before another instance is promoted',
      async () => {
        let first = '';
        const { lost } = await databases.underWriteLoad(async (promoted) => {
          first = promoted;
          await cluster.machine(promoted).signalDaemon('STOP');
          await until('the end of the machine', 60_000, () => deviceOf(promoted)?.hasFired);
        });
        expect(lost).toEqual([]);
        expect(await databases.promoted()).not.toBe(first);
        expect(observer?.overlaps()).toEqual([]);
      },
    );
  },
);
