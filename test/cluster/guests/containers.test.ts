// @module-tag soak

import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { collectValues } from '../../../packages/libraries/admin/src/example/collect-values.ts';
import { loadExample } from '../../../packages/libraries/admin/src/example/example-files.ts';
import { fillExample } from '../../../packages/libraries/admin/src/example/fill-example.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { run } from '../../harness/run-command.ts';
import { until } from '../../harness/timing.ts';
import {
  equipWithPodman,
  podmanSkipReason,
  publishImage,
  REGISTRY,
  startRegistry,
} from './podman-machine.ts';

const reason = namespacesSkipReason() ?? podmanSkipReason();
if (reason) console.warn(`containers: skipped, ${reason}`);

const PORTAL = addressOf('public', 101);
const STORE = addressOf('public', 102);
const WAIT_MS = 120_000;

/** Returns the example with two replicas, so that one node is spare. */
async function exampleFor(machines: readonly string[], device: string): Promise<string> {
  const example = loadExample('containers');
  const images = { web_image: `${REGISTRY}/portal:1`, store_image: `${REGISTRY}/store:1` };
  const values = { address1: PORTAL, address2: STORE, replicas: '2', device, power: 'none', ...images };
  const given = new Map(Object.entries(values));
  const text = fillExample(
    example,
    machines,
    await collectValues(example, { machines, given, log: () => {} }),
  );
  // The hosts have no default route from which a pool member could take its address.
  return text.replace('pool=portal-balancer', `$& network=${addressOf('public', 0)}/24`);
}

describe.skipIf(reason)('the containers example with podman', () => {
  const cluster = new NamespaceCluster();
  let device: string | undefined;

  const holdfast = (command: string) => cluster.machine('m1').holdfast(command, WAIT_MS);
  const page = async (address: string) =>
    (await cluster.machine('m1').exec('busybox', 'wget', '-qO-', `http://${address}/`)).trim();
  const serves = (address: string, text: string) =>
    until(`${text} at ${address}`, WAIT_MS, async () => (await page(address)) === text);
  /** Asks podman, not the cluster, for the running containers whose name starts with `name`. */
  async function containers(name: string): Promise<{ machine: Machine; id: string }[]> {
    const found: { machine: Machine; id: string }[] = [];
    for (const machine of cluster.machines.filter(({ poweredOn }) => poweredOn)) {
      const ids = await machine.exec('podman', 'ps', '--quiet', '--filter', `name=^${name}`);
      for (const id of ids.split('\n').filter(Boolean)) found.push({ machine, id });
    }
    return found;
  }

  beforeAll(async () => {
    cluster.equip = equipWithPodman;
    await cluster.open(3);
    const m1 = cluster.machine('m1');
    await startRegistry(m1);
    await until('the registry', 30_000, async () => (await page(`${REGISTRY}/v2`)) !== '');
    await publishImage(m1, 'portal:1', 80);
    for (const name of ['store:1', 'store:2']) await publishImage(m1, name, 8080);
    const disk = join(cluster.directory, 'disk.img');
    await run('mkfs.ext4', ['-q', disk, '16M']);
    device = (await run('losetup', ['--find', '--show', disk])).trim();
    const names = cluster.machines.map(({ name }) => name);
    const defaults = 'rsc_defaults resource-stickiness=1\nop_defaults timeout=60s\n';
    await cluster.configure(`${baseConfiguration(cluster)}${defaults}${await exampleFor(names, device)}`);
    await cluster.settled(WAIT_MS);
  });

  afterAll(async () => {
    await cluster.close();
    if (device !== undefined) await run('losetup', ['--detach', device]);
  });

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs());
  });

  test('both services respond, and the commands know the bundle by its name', async () => {
    await serves(PORTAL, 'portal:1');
    await serves(`${STORE}:8080`, 'store:1');
    expect(await holdfast('resource why portal')).toContain('portal is running on');
    await holdfast('resource stop portal --yes');
    expect(await containers('portal-podman')).toEqual([]);
    await holdfast('resource start portal');
    expect(await containers('portal-podman')).toHaveLength(2);
  });

  test('an image that cannot be pulled leaves the container running', async () => {
    const before = (await containers('store-container')).map(({ id }) => id);
    const change = holdfast(`resource param store-container set image ${REGISTRY}/store:missing --yes`);
    await expect(change).rejects.toThrow('store:missing is not available');
    expect(await holdfast('configure show store-container')).toContain('store:1');
    expect(before).toHaveLength(1);
    expect((await containers('store-container')).map(({ id }) => id)).toEqual(before);
  });

  test('a new image is on every node when the change is applied', async () => {
    await holdfast(`resource param store-container set image ${REGISTRY}/store:2 --yes`);
    for (const machine of cluster.machines)
      await machine.exec('podman', 'image', 'exists', `${REGISTRY}/store:2`);
    await serves(`${STORE}:8080`, 'store:2');
  });

  test('a drain is refused while the node that would take over cannot get the image', async () => {
    const { machine } = (await containers('store-container'))[0]!;
    const others = cluster.machines.filter((each) => each !== machine);
    for (const each of others) await each.exec('podman', 'rmi', `${REGISTRY}/store:2`);
    await holdfast('resource param store-container set allow_pull false --yes --force');
    await cluster.settled(WAIT_MS);
    const before = await containers('store-container');
    for (const command of ['node drain -- true', 'node standby --until-reboot'])
      await expect(before[0]!.machine.holdfast(command)).rejects.toThrow('store:2 is not available');
    expect(await containers('store-container')).toEqual(before);
    await holdfast('resource param store-container set allow_pull true --yes');
    await cluster.settled(WAIT_MS);
    await machine.holdfast('node drain -- true', WAIT_MS);
    await serves(`${STORE}:8080`, 'store:2');
  });

  test('a bundle that can run nowhere is critical', async () => {
    await holdfast('configure location only-ssd portal rule -inf: not_defined ssd --yes');
    await holdfast('status --wait portal=stopped || true');
    await expect(holdfast('status --simple')).rejects.toThrow(/CRITICAL.*portal/s);
    expect(await holdfast('metrics')).toContain('holdfast_resource_up{resource="portal"} 0');
    await holdfast('configure delete only-ssd --yes');
    await serves(PORTAL, 'portal:1');
  });

  test('the replica of a lost node starts on the spare node', async () => {
    await cluster.settled(WAIT_MS);
    // The first host runs the registry and the commands, so it stays.
    const { machine } = (await containers('portal-podman')).find((each) => each.machine.name !== 'm1')!;
    cluster.power.keepsOff.add(machine.name);
    await cluster.powerOff(machine);
    await until('two replicas', WAIT_MS, async () => (await containers('portal-podman')).length === 2);
    await serves(PORTAL, 'portal:1');
    await serves(`${STORE}:8080`, 'store:2');
  });
});
