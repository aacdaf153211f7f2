// @module-tag soak
// @module-tag exclusive
// It builds a release.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';
import { type AcknowledgedWrite, DatabaseCluster } from '../databases/fixtures/database-cluster.ts';
import { holdfastMariadb } from '../databases/fixtures/holdfast-mariadb.ts';
import { holdfastPostgres } from '../databases/fixtures/holdfast-postgres.ts';
import { PROGRAMS } from '../databases/fixtures/postgres.ts';
import { WriteObserver } from '../databases/fixtures/write-observer.ts';
import { reason, restartWith, testRollingUpgrade } from './mixed-suite.ts';
import { buildReleased, LAST_RELEASE as LAST } from './released-version.ts';

// Without timing in its settings, a new daemon must not use its own default beside released ones.
testRollingUpgrade('default', { detectionTimeoutMs: undefined });

const DATABASES = [
  { name: 'PostgreSQL', id: 'pg', database: holdfastPostgres, server: `${PROGRAMS}/postgres` },
  { name: 'MariaDB', id: 'db', database: holdfastMariadb, server: '/usr/sbin/mariadbd' },
];

for (const { name, id, database, server } of DATABASES) {
  const skipReason = reason ?? (existsSync(server) ? undefined : `${server} is not installed`);
  if (skipReason) console.warn(`an upgrade with ${name}: skipped, ${skipReason}`);

  describe.skipIf(skipReason)(`replicated ${name} under the released version`, () => {
    const databases = new DatabaseCluster(database);
    const { cluster } = databases;
    let observer: WriteObserver;

    beforeAll(async () => {
      await databases.open({}, buildReleased(LAST));
      observer = new WriteObserver(cluster.machines, database);
      return () => observer.stop();
    });

    afterAll(() => databases.close());

    afterEach((context) => {
      if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
    });

    /**
     * A replica gets its promotion score one monitor after commits have begun to wait for it. A primary that restarts
     * before then can be back first, and is promoted again.
     */
    async function awaitSuccessor(): Promise<void> {
      const primary = await databases.ready();
      const replicas = cluster.machines.filter((machine) => machine.name !== primary);
      await until('the promotion scores of the replicas', 60_000, async () => {
        const scores = replicas.map((machine) => {
          const command = join(machine.options.directory, 'state/commands/crm_attribute');
          return machine.script(`${command} -l reboot -N ${machine.name} -n master-${id} -G -q || true`);
        });
        return (await Promise.all(scores)).every((score) => Number(score) > 0);
      });
    }

    /** Takes a step while clients write, and returns the node of the primary afterwards. */
    async function underLoad(step: () => Promise<unknown>): Promise<string> {
      await awaitSuccessor();
      const { lost } = await databases.underWriteLoad(async () => {
        await step();
        await cluster.settled();
        await databases.ready();
      });
      expect(lost).toEqual([]);
      return databases.ready();
    }

    const install = (node: string, root: string) => underLoad(() => restartWith(cluster.machine(node), root));

    test('keeps every acknowledged write through a rolling upgrade that includes one rollback', async () => {
      const first = await databases.ready();
      expect(await install(first, ROOT)).not.toBe(first);
      // The new version takes over from the old one, and hands back to it in the rollback.
      expect(await underLoad(() => cluster.machine(first).holdfast(`db switchover --to ${first}`))).toBe(
        first,
      );
      const last = await install(first, buildReleased(LAST));
      expect(last).not.toBe(first);
      for (const { name: node } of cluster.machines) if (node !== last) await install(node, ROOT);
      expect(await install(last, ROOT)).not.toBe(last);

      expect(observer.answers).toBeGreaterThan(0);
      expect(observer.overlaps()).toEqual([]);
      expect([(await cluster.status()).failures, cluster.power.executed]).toEqual([[], []]);
    });

    test('has the new default afterwards: without a replica, it acknowledges nothing', async () => {
      const primary = cluster.machine(await databases.ready());
      const command = join(primary.options.directory, 'state/commands/crm_attribute');
      const record = `${command} -t crm_config -s replication-of-${id} -n replication-of-${id} -G -q`;
      await until('the amended record', 90_000, async () =>
        (await primary.script(record)).includes('replicated=true'),
      );
      expect(await primary.holdfast(`configure show ${id}`)).not.toContain('synchronous');
      const writes: AcknowledgedWrite[] = [];
      const writer = databases.startWriter(writes);
      onTestFinished(() => writer.stop());
      await until('writes', 30_000, () => writes.length > 0);
      const [first, last] = cluster.machines.filter((each) => each !== primary).map((each) => each.name);
      await primary.holdfast(`node standby ${first} --wait 2min`);
      // The released command line cannot consent, so the daemon refuses it.
      await expect(primary.holdfast(`node standby ${last}`)).rejects.toThrow('CONSENT_REQUIRED');
      const current = `HOLDFAST_SOCKET=${primary.socket} ${join(ROOT, 'packages/cli/dist/bundle/holdfast')}`;
      await primary.script(`${current} node standby ${last} --accept waiting-writes --wait 2min`);
      const count = writes.length;
      await pause(10_000);
      expect(writes).toHaveLength(count);
    });
  });
}

describe.skipIf(reason ?? !existsSync(`${PROGRAMS}/postgres`))('PostgreSQL on two of three nodes', () => {
  const databases = new DatabaseCluster({
    ...holdfastPostgres,
    configuration: `${holdfastPostgres.configuration.replace('notify=true', 'notify=true clone-max=2')}
location pair pgs resource-discovery=never -inf: m3`,
    roles: ['Promoted', 'Unpromoted'],
  });
  const { cluster } = databases;

  beforeAll(() => databases.open({}, buildReleased(LAST)));

  afterAll(() => databases.close());

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  /** Stops the daemon of the only replica, and starts this version once writes have gone on without it. */
  async function restartReplica(): Promise<string> {
    const primary = await databases.ready();
    const replica = cluster.machine(primary === 'm1' ? 'm2' : 'm1');
    const { lost } = await databases.underWriteLoad(async () => {
      await replica.signalDaemon('TERM');
      await until(`the end of ${replica.name}`, 60_000, () => !replica.daemonRuns());
    });
    expect(lost).toEqual([]);
    replica.startDaemon(ROOT);
    await replica.awaitDaemon();
    await cluster.settled();
    await databases.ready();
    return replica.name;
  }

  test('keeps writing without its replica during and after the upgrade, which records its mode', async () => {
    const upgraded = cluster.machine(await restartReplica());
    await until('the switchover', 60_000, () => upgraded.holdfast(`db switchover --to ${upgraded.name}`));
    await restartReplica();
    const pid = await databases.serverPid(upgraded.name);
    const { lost } = await databases.underWriteLoad(async () => {
      await restartWith(cluster.machine('m3'), ROOT);
      await until('the recorded mode', 60_000, async () =>
        (await upgraded.holdfast('configure show pg')).includes('synchronous=on'),
      );
      await cluster.settled();
    });
    await restartReplica();
    expect([lost, await databases.serverPid(upgraded.name)]).toEqual([[], pid]);
    expect([(await cluster.status()).failures, cluster.power.executed]).toEqual([[], []]);
  });
});
