// @module-tag soak

// The nodes are namespaces. Each has a QEMU guest as its stand-in, and loses its power when libvirt stops that guest.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { FENCE_AGENTS, ROOT } from '../../harness/paths.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';
import { libvirtSkipReason } from './libvirt-hosts.ts';

const missing = ['/usr/sbin/fence_virsh', '/usr/sbin/sshd', '/usr/bin/ssh'].find((each) => !existsSync(each));
const reason = libvirtSkipReason() ?? (missing && `${missing} is missing`);
if (reason) console.warn(`fence_virsh: skipped, ${reason}`);

const HYPERVISOR_INDEX = 9;

const CONFIGURATION = `
primitive fence-vms stonith:fence_virsh params ip=${addressOf('public', HYPERVISOR_INDEX)} username=root \
  identity_file=/etc/ssh/fence pcmk_host_map="m1:vm-m1;m2:vm-m2" op monitor interval=60s timeout=60s
primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} op monitor interval=10s timeout=20s
rsc_defaults resource-stickiness=1`;

/** Starts a host beside the cluster, and gives the nodes its keys at each boot. */
async function startHypervisor(cluster: NamespaceCluster): Promise<Machine> {
  const directory = join(cluster.directory, 'hypervisor');
  const host = new Machine({ name: 'kvm', directory, addresses: [], root: ROOT, fenceAgents: FENCE_AGENTS });
  onTestFinished(() => host.powerOff());
  await host.powerOn();
  await cluster.network.connect(host, HYPERVISOR_INDEX);
  const script = join(import.meta.dirname, 'start-hypervisor.sh');
  await host.script('sh "$0" "$@" m1 m2', script, join(FENCE_AGENTS, 'fence_rack'), cluster.powerSocket);
  cluster.equip = async (node) =>
    void (await node.exec('mount', '--bind', join(host.disk, 'client'), '/etc/ssh'));
  for (const node of cluster.machines) await cluster.equip(node);
  return host;
}

test.skipIf(reason)('the unchanged fence_virsh resets the guest of a hung node, and no other', async () => {
  const cluster = new NamespaceCluster();
  onTestFinished(() => cluster.close());
  await cluster.open(2, { fenceAgentDirs: ['/usr/sbin'] });
  const hypervisor = await startHypervisor(cluster);
  await cluster.configure(CONFIGURATION);
  const active = cluster.machine(await until('the address', 60_000, () => cluster.holderOf('vip')));
  const idle = cluster.machine(active.name === 'm1' ? 'm2' : 'm1');
  await cluster.settled();
  // A node trusts the silence of its peer only after a few seconds of contact.
  await pause(5000);

  await cluster.hang(active);

  await until('the takeover', 60_000, () => viewSince(cluster.observer!, 0).servedBy.includes(idle.name));
  expect(active.poweredOn).toBe(false);
  await until('the start of the guest', 60_000, () => active.poweredOn);
  expect(await hypervisor.exec('virsh', 'domstate', `vm-${active.name}`)).toContain('running');
  await cluster.settled();
  expect(cluster.power.executed).toMatchObject([{ action: 'off', machine: active.name }]);
  expect(viewSince(cluster.observer!, 0).servedBy).toEqual([active.name, idle.name]);
});
