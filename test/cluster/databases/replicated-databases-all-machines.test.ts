// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';
import { WriteObserver } from './fixtures/write-observer.ts';

const DATABASES = [
  { name: 'PostgreSQL', database: holdfastPostgres, server: `${PROGRAMS}/postgres` },
  { name: 'MariaDB', database: holdfastMariadb, server: '/usr/sbin/mariadbd' },
];
const reason = namespacesSkipReason();
if (reason) console.warn(`databases whose machines are all in trouble: skipped, ${reason}`);

/** These failures involve more than the primary's node. */
describe.skipIf(reason).each(DATABASES)('$name under continuous writes', ({ database, server }) => {
  const isMissing = !existsSync(server);
  const databases = new DatabaseCluster(database);
  const { cluster } = databases;
  let observer: WriteObserver | undefined;

  beforeAll(async () => {
    if (isMissing) return;
    await databases.open();
    observer = new WriteObserver(cluster.machines, database);
  });

  afterAll(async () => {
    observer?.stop();
    if (!isMissing) await databases.close();
  });

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  function expectOneWriter(): void {
    expect(observer?.answers).toBeGreaterThan(0);
    expect(observer?.overlaps()).toEqual([]);
  }

  /** Waits until `db status` reports that the last promotion lost nothing, or where the lost data is kept. */
  async function expectLossReported(): Promise<void> {
    const promoted = await databases.ready();
    const wanted = new RegExp(`${promoted} promoted .* ago: (0 \\w+ lost|.* saved in )`);
    await until('word of the promotion', 60_000, async () => {
      const text = await cluster.machine(promoted).holdfast(`db status ${database.resource}`);
      if (wanted.test(text)) return true;
      throw new Error(text);
    });
  }

  test.skipIf(isMissing)(
    'loses no write when the primary is partitioned from the cluster but not from its clients',
    async () => {
      let first = '';
      const { lost } = await databases.underWriteLoad(async (promoted) => {
        first = promoted;
        await cluster.cut(cluster.machine(promoted));
        await until('a promoted instance elsewhere', 120_000, async () => {
          const next = await databases.promoted();
          return next !== undefined && next !== promoted;
        });
      });
      expect(lost).toEqual([]);
      expectOneWriter();
      await cluster.heal(cluster.machine(first));
      await databases.repair(first);
      await expectLossReported();
    },
  );

  test.skipIf(isMissing)(
    'loses no write when all nodes lose power at once, and has one primary again',
    async () => {
      const { lost } = await databases.underWriteLoad(async () => {
        await Promise.all(cluster.machines.map((machine) => cluster.powerOff(machine)));
        await Promise.all(cluster.machines.map((machine) => cluster.boot(machine)));
      });
      expect(lost).toEqual([]);
      expectOneWriter();
      await expectLossReported();
    },
  );
});
