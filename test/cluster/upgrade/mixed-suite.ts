import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import type { PowerAction } from '../../harness/rack/power-switch.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { buildReleased, hasReleased, LAST_RELEASE as LAST } from './released-version.ts';

export const reason =
  namespacesSkipReason() ?? (hasReleased(LAST) ? undefined : `the history does not go back to ${LAST}`);
if (reason) console.warn(`a cluster of two versions: skipped, ${reason}`);

const dummy = (name: string): string => `primitive ${name} ocf:pacemaker:Dummy op monitor interval=5s\n`;

/** Stops a daemon cleanly and starts the version that was built in `root`. */
export async function restartWith(machine: Machine, root: string): Promise<void> {
  await machine.signalDaemon('TERM');
  await until(`the end of ${machine.name}`, 60_000, () => !machine.daemonRuns());
  machine.startDaemon(root);
  await machine.awaitDaemon();
  const { version } = JSON.parse(readFileSync(`${root}/package.json`, 'utf8'));
  expect(await machine.client.daemon()).toMatchObject({ version });
}

export function testRollingUpgrade(name: string, timing: Parameters<NamespaceCluster['open']>[1]): void {
  describe.skipIf(reason)(`the released version mixed with this one, ${name} timing`, () => {
    const cluster = new NamespaceCluster();
    let released = '';

    beforeAll(async () => {
      released = buildReleased(LAST);
      await cluster.open(3, timing, released);
      await cluster.configure(baseConfiguration(cluster) + dummy('d0') + dummy('d1'));
      await cluster.settled();
    });

    afterAll(() => cluster.close());

    afterEach((context) => {
      if (context.task.result?.state === 'fail') console.error(cluster.logs());
      // Every upgrade used a clean shutdown, so no node had to be fenced.
      expect(cluster.power.executed).toEqual([]);
    });

    async function install(machine: Machine, root = ROOT): Promise<void> {
      await restartWith(machine, root);
      await cluster.settled();
    }

    /** Adds a resource and waits until this node reports it as started. */
    async function change(machine: Machine, name: string): Promise<void> {
      await cluster.configure(dummy(name));
      await until(`${name} at ${machine.name}`, 60_000, async () => {
        const { resources } = await machine.client.status({ timeoutMs: 1000 });
        return resources.some(({ id, role }) => id === name && role === 'Started');
      });
    }

    test('accepts changes throughout a rolling upgrade that includes one rollback', async () => {
      const [first, second, third] = cluster.machines as [Machine, Machine, Machine];
      await install(third);
      await change(third, 'with-one');
      await install(third, released);
      await change(third, 'back-again');
      for (const machine of [third, second, first]) {
        await install(machine);
        await change(machine, `upgraded-${machine.name}`);
      }
      const { resources, warnings } = await cluster.status();
      expect(resources.length).toBe(9);
      expect(warnings.filter((text) => text.includes('feature level'))).toEqual([]);
    });
  });
}

export function testUpgradeOfPair(commit: string): void {
  describe.skipIf(reason)(`two nodes with release ${commit}`, () => {
    const cluster = new NamespaceCluster();

    beforeAll(async () => {
      await cluster.open(2, {}, buildReleased(commit));
      await cluster.configure(baseConfiguration(cluster));
      await cluster.settled();
    });

    afterAll(() => cluster.close());

    afterEach((context) => {
      if (context.task.result?.state === 'fail') console.error(cluster.logs());
    });

    /** Installs this version and restarts the daemon. Returns the fencing actions that were executed meanwhile. */
    async function upgrade(machine: Machine, beganMs: number): Promise<PowerAction[]> {
      machine.installed = ROOT;
      await machine.holdfast('cluster stop');
      await until(`the end of ${machine.name}`, 60_000, () => !machine.daemonRuns());
      // A node that wrongly counted its peer as lost would fence it within this time.
      await pause(GENEROUS_TIMING.detectionTimeoutMs + 2000);
      // Wait for the other node to serve before restarting this one, however long the switchover takes.
      await until(`the service without ${machine.name}`, 60_000, () => {
        const { servedBy, isAway } = viewSince(cluster.observer!, beganMs);
        return !isAway && servedBy.at(-1) !== machine.name;
      });
      // A fenced host starts the installed version when it boots.
      if (cluster.power.pending + cluster.power.executed.length === 0) machine.startDaemon();
      await cluster.settled();
      return cluster.power.executed.splice(0);
    }

    test('are upgraded as docs/upgrading.md describes, and each service moves at most once', async () => {
      await cluster.machine('m1').holdfast('configure rsc_defaults resource-stickiness=1');
      const activeNode = await until('the address', 20_000, () => cluster.holderOf('vip'));
      const beganMs = Date.now();
      // Upgrade the idle node first, so that the active one has to continue without it.
      const idle = cluster.machines.find(({ name }) => name !== activeNode)!;
      expect(await upgrade(idle, beganMs)).toEqual([]);
      expect(await upgrade(cluster.machine(activeNode), beganMs)).toEqual([]);
      const { servedBy, awayMs } = viewSince(cluster.observer!, beganMs);
      expect(servedBy).toHaveLength(2);
      // A switchover takes a second, whereas waiting for an unreachable node would take 20 s.
      expect(awayMs).toBeLessThan(15_000);
    });
  });
}
