// @module-tag soak

import { describe, expect, test } from 'vitest';
import { pause, scaled, until } from '../../harness/timing.ts';
import { CAN_RUN, HardStoreCluster } from './hard-store-cluster.ts';

const ALL = ['n1', 'n2', 'n3'];
const COMMON = ['app', 'db', 'filler', 'web'];
const WITH_CLONES = [...COMMON, 'role', 'single', 'unique'];

async function start(archive: string, names: readonly string[]): Promise<HardStoreCluster> {
  const cluster = await HardStoreCluster.powerOn(archive, names);
  for (const machine of cluster.machines) machine.startDaemon();
  for (const machine of cluster.machines) await machine.awaitDaemon();
  return cluster;
}

async function expectWholeConfiguration(cluster: HardStoreCluster): Promise<void> {
  await expect
    .poll(() => cluster.machine('n1').holdfast('configure show'), { timeout: scaled(30_000) })
    .toBe(cluster.recordedConfiguration);
}

describe.runIf(CAN_RUN)('a cluster started from a store below the floor, after a power loss', () => {
  test.each([
    { archive: 'hard-0.9.0', resources: WITH_CLONES },
    { archive: 'hard-0.10.0', resources: WITH_CLONES },
    // The node of `db` is in maintenance.
    { archive: 'hard-0.11.0', resources: ['app', 'filler', 'front', 'web'] },
  ])('$archive has its whole configuration and starts its resources', async ({ archive, resources }) => {
    const cluster = await start(archive, ALL);
    await cluster.awaitRunning(resources);
    await expectWholeConfiguration(cluster);
    expect(await cluster.stateFiles()).not.toEqual([]);
  });

  test.each([
    { archive: 'hard-0.1.0', gone: ['n2', 'n3'], resources: COMMON },
    { archive: 'hard-0.10.0', gone: ['n3'], resources: WITH_CLONES },
  ])(
    '$archive starts nothing until each missing node is confirmed and removed',
    async ({ archive, gone, resources }) => {
      const cluster = await start(
        archive,
        ALL.filter((name) => !gone.includes(name)),
      );
      const n1 = cluster.machine('n1');
      const awaited = async () =>
        (await cluster.status()).waits?.filter(({ name }) => name === 'migration').map(({ node }) => node);
      await expect.poll(awaited, { timeout: scaled(60_000) }).toEqual(gone);
      await expectWholeConfiguration(cluster);
      const change = { operations: [{ kind: 'delete', entityKind: 'resource', id: 'filler' }] } as const;
      await expect(n1.client.change({ change })).rejects.toMatchObject({ code: 'MIGRATION_PENDING' });

      for (const name of gone) {
        await n1.holdfast(`node confirm ${name} --powered-off --reason gone --yes`);
        await pause(3000);
        expect(await cluster.stateFiles()).toEqual([]);
        expect(await n1.holdfast('status')).toMatch(/^[^!]*! Nothing starts until these nodes have joined/);
        await n1.holdfast(`cluster remove ${name}`);
      }
      await cluster.awaitRunning(resources);
    },
  );

  test('hard-0.11.0 does not wait for the node that left in maintenance, and leaves its resource alone', async () => {
    const cluster = await start('hard-0.11.0', ['n1', 'n2']);
    await cluster.awaitRunning(['app', 'filler', 'front', 'web']);
    await pause(3000);
    expect((await cluster.stateFiles()).filter((file) => file.includes('-db.'))).toEqual([]);
  });

  test('hard-0.11.0 opens on one of two voters by a forced recovery', async () => {
    const cluster = await start('hard-0.11.0', ['n1']);
    const n1 = cluster.machine('n1');
    await until('the recovery', 60_000, () =>
      n1.holdfast('cluster recover --survivor n1 --reason gone --yes'),
    );
    await until('quorum', 60_000, async () => (await cluster.status()).quorate);
    await n1.holdfast('node confirm n2 --powered-off --reason gone --yes');
    expect(await cluster.stateFiles()).toEqual([]);
    await n1.holdfast('cluster remove n2');
    await cluster.awaitRunning(['app', 'filler', 'front', 'web']);
  });
});
