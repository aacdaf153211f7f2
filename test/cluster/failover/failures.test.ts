// @module-tag system
// @module-tag slow

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`cluster failures in network namespaces: skipped, ${reason}`);

describe.skipIf(reason)('real daemons on three nodes with two links', () => {
  const cluster = new NamespaceCluster();
  let beganMs = 0;

  beforeAll(async () => {
    await cluster.open(3);
    await cluster.configure(baseConfiguration(cluster));
    await cluster.settled();
  });

  afterAll(async () => {
    const failed = cluster
      .logs(100_000)
      .split('\n')
      .filter((line) => line.includes('"daemon-failed"'));
    await cluster.close();
    expect(failed).toEqual([]);
  });

  afterEach(async (context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs());
    await cluster.settled();
    expect(cluster.observer?.running).toBe(true);
    expect(cluster.observer?.holdersSince(beganMs).size).toBeGreaterThan(0);
    expect(cluster.observer?.overlapsSince(beganMs)).toEqual([]);
  });

  /** Waits until the virtual IP runs on a node other than `holder`. */
  async function movedFrom(holder: string): Promise<void> {
    await until('the address on another machine', 30_000, async () => {
      const now = await cluster.holderOf('vip');
      return now !== undefined && now !== holder;
    });
  }

  /** Waits until the client gets a new ping reply from the virtual IP. */
  async function answersAgain(): Promise<void> {
    const sinceMs = Date.now();
    await until('an answer to the client', 30_000, () => (cluster.observer?.pings.at(-1) ?? 0) > sinceMs);
  }

  async function holder(): Promise<string> {
    beganMs = Date.now();
    return until('the address to run', 30_000, () => cluster.holderOf('vip'));
  }

  test('the virtual IP fails over when the daemon on its node is killed', async () => {
    const victim = await holder();
    await cluster.machine(victim).signalDaemon('KILL');
    await movedFrom(victim);
    expect(cluster.power.executed.at(-1)).toMatchObject({ machine: victim });
    await answersAgain();
  });

  test('a new leader is elected when the leader loses power', async () => {
    await holder();
    const leader = (await cluster.status()).leader ?? '';
    await cluster.powerOff(cluster.machine(leader));
    await until('another leader', 30_000, async () => (await cluster.status()).leader !== leader);
    await until('the address', 30_000, () => cluster.holderOf('vip'));
  });

  test('a partitioned leader is replaced and fenced', async () => {
    await holder();
    const leader = (await cluster.status()).leader ?? '';
    await cluster.cut(cluster.machine(leader));
    await until('another leader', 30_000, async () => {
      const others = cluster.machines.filter((machine) => machine.name !== leader && machine.poweredOn);
      const status = await others[0]?.client.status({ timeoutMs: 1000 });
      return status?.quorate && status.leader !== null && status.leader !== leader;
    });
    await until(`fencing of ${leader}`, 30_000, () =>
      cluster.power.executed.some((order) => order.machine === leader && order.atMs > beganMs),
    );
    await cluster.heal(cluster.machine(leader));
  });

  test('the virtual IP fails over when its node is partitioned', async () => {
    const victim = await holder();
    await cluster.cut(cluster.machine(victim));
    await until('the address on another machine', 30_000, async () => {
      const other = cluster.machines.find((machine) => machine.name !== victim);
      const status = await other?.client.status({ timeoutMs: 1000 });
      const report = status?.resources.find((resource) => resource.id === 'vip');
      return report?.role === 'Started' && report.nodes[0] !== victim;
    });
    await cluster.heal(cluster.machine(victim));
  });

  test('cutting one of two links loses no node and moves nothing', async () => {
    // The node that was reset last is already online when only one of its links is up.
    await until('both links of every machine', 30_000, async () => {
      const { nodes, leader } = await cluster.status();
      return nodes.every(({ name, links }) => name === leader || links.filter(({ up }) => up).length === 2);
    });
    const before = await holder();
    const fences = cluster.power.executed.length;
    await cluster.network.cut(cluster.machine(before), ['link0']);
    await pause(2 * GENEROUS_TIMING.detectionTimeoutMs);
    expect(await cluster.holderOf('vip')).toBe(before);
    expect((await cluster.status()).nodes.map((node) => node.state)).toEqual(['online', 'online', 'online']);
    expect(cluster.power.executed.length).toBe(fences);
    await answersAgain();
    await cluster.network.heal(cluster.machine(before), ['link0']);
    // The virtual IP was not restarted in the meantime either.
    const query = { sinceMs: beganMs, untilMs: Date.now(), words: ['operation-ended'] };
    const { events } = await cluster.machine(before).client.history(query);
    expect(
      events.filter(({ fields }) => fields.resource === 'vip' && fields.operation !== 'monitor'),
    ).toEqual([]);
  });

  test('fencing works with a device that only one node can reach and an agent without reboot', async () => {
    const victim = await holder();
    const leader = (await cluster.status()).leader ?? '';
    const far =
      cluster.machines.map(({ name }) => name).find((name) => name !== victim && name !== leader) ?? '';
    const configuration = baseConfiguration(cluster);
    await cluster.configure(
      configuration.replace(
        'stonith:fence_rack meta provides=power params',
        `stonith:fence_far meta provides=power params from=${far}`,
      ),
    );
    await cluster.settled();
    await cluster.powerOff(cluster.machine(victim));
    const orders = () =>
      cluster.power.executed.filter(({ machine, atMs }) => machine === victim && atMs > beganMs);
    // The host stays off after that order, until the cluster switches it on.
    await until(
      `${victim} to be switched off and on`,
      30_000,
      () => orders().length > 0 && cluster.machine(victim).poweredOn,
    );
    expect(orders().map(({ action }) => action)).toEqual(['off']);
    await until('the address', 30_000, () => cluster.holderOf('vip'));
    await cluster.settled();
    await cluster.configure(configuration);
  });

  test('a node whose daemon gets SIGSTOP is fenced, and its virtual IP fails over', async () => {
    const victim = await holder();
    await cluster.machine(victim).signalDaemon('STOP');
    await movedFrom(victim);
    const reset = cluster.power.executed.filter(({ atMs }) => atMs > beganMs).map(({ machine }) => machine);
    expect(new Set(reset)).toEqual(new Set([victim]));
  });
});
