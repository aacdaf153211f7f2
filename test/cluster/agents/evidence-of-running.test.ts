// @module-tag system

import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`evidence that a resource runs: skipped, ${reason}`);

const RESOURCES = `
primitive plain ocf:heartbeat:Dummy params state=/run/plain.state
primitive unwatched ocf:heartbeat:Dummy params state=/run/unwatched.state op monitor interval=1s enabled=false
primitive guests ocf:heartbeat:IPaddr2 params ip=10.99.7.1 cidr_netmask=24 nic=guests op monitor interval=1s
`;

describe.skipIf(reason)("Debian's agents at their defaults", () => {
  const cluster = new NamespaceCluster();
  const machineOf = async (id: string) => cluster.machine((await cluster.holderOf(id)) ?? '');
  const failed = async () => (await cluster.status()).failures.map(({ resource }) => resource);

  beforeAll(async () => {
    await cluster.open(2);
    // A bridge has no carrier while its only guest is yet to start.
    const bridge = 'ip link add guests up type bridge; ip link add port up master guests type veth';
    for (const machine of cluster.machines) await machine.script(bridge);
    await cluster.configure(`${baseConfiguration(cluster)}${RESOURCES}`);
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs());
  });

  test('a resource without a monitor is recovered, unless its monitor is disabled', async () => {
    for (const id of ['plain', 'unwatched']) await (await machineOf(id)).exec('rm', `/run/${id}.state`);
    await until('the restart', 40_000, async () =>
      (await (await machineOf('plain')).script('ls /run')).includes('plain.state'),
    );
    expect(await failed()).toEqual(['plain']);
  });

  test('an address of IPaddr2 leaves a node whose link is lost', async () => {
    const first = await machineOf('vip');
    await first.exec('ip', 'link', 'set', 'eth2', 'down');
    await until(
      'the move',
      20_000,
      async () => ![undefined, first.name].includes(await cluster.holderOf('vip')),
    );
    const { failures } = await cluster.status();
    expect(JSON.stringify(failures)).toContain('the interface eth2 is down');
    expect(await failed()).not.toContain('guests');
    await first.exec('ip', 'link', 'set', 'eth2', 'up');
    await until('the end of the ban', 20_000, async () => !(await failed()).includes('vip'));
  });

  test('an address of IPaddr2 returns after all nodes have lost their links', async () => {
    const setLinks = (state: string) =>
      Promise.all(
        cluster.machines.map((each) =>
          cluster.network.run('ip', 'link', 'set', `${each.name}-public`, state),
        ),
      );
    await cluster.settled();
    await setLinks('down');
    await until('the end of the address', 30_000, async () => {
      const failures = (await failed()).filter((id) => id === 'vip');
      return failures.length === 2 && (await cluster.holderOf('vip')) === undefined;
    });
    await setLinks('up');
    await until('the return of the address', 20_000, () => cluster.holderOf('vip'));
  });

  test.each([
    ['heartbeat:IPaddr2', 71],
    ['holdfast:vip', 72],
  ])('a server does not wait for a client that the dead link of %s has cut off', async (agent, number) => {
    const [id, address, port] = [`ip${number}`, addressOf('public', number), 7000 + number];
    const program = `const server = require('net').createServer((client) => client.on('error', () => {}).write('hello'));
process.on('SIGTERM', () => server.close());
server.listen(${port});`;
    for (const machine of cluster.machines) await machine.script(`printf %s "$0" > /run/${id}.cjs`, program);
    await cluster.configure(`primitive ${id} ocf:${agent} params ip=${address} cidr_netmask=24 nic=eth2
primitive ${id}-server ocf:holdfast:service params command="exec ${process.execPath} /run/${id}.cjs" \\
  ready_tcp=127.0.0.1:${port} op stop timeout=120s
group with-${id} ${id} ${id}-server`);
    await cluster.settled();
    const first = await machineOf(id);
    const other = cluster.machines.find((each) => each !== first) as Machine;
    const client = other.spawnInteractive('bash', '-c', `cat < /dev/tcp/${address}/${port}`);
    onTestFinished(() => void client.kill());
    await once(client.stdout!, 'data');
    await cluster.network.run('ip', 'link', 'set', `${first.name}-public`, 'down');
    await until('the move', 20_000, async () => (await cluster.holderOf(`${id}-server`)) === other.name);
    await cluster.network.run('ip', 'link', 'set', `${first.name}-public`, 'up');
    await until('the end of the bans', 20_000, async () =>
      (await failed()).every((each) => each === 'plain'),
    );
  });

  test('the client of an unmanaged address outlasts a dead link, although another resource stops meanwhile', async () => {
    await cluster.settled();
    const first = await machineOf('ip72');
    const other = cluster.machines.find((each) => each !== first) as Machine;
    await cluster.configure(
      `primitive bystander ocf:heartbeat:Dummy\nlocation beside bystander inf: ${first.name}`,
    );
    await first.holdfast('resource unmanage with-ip72');
    await cluster.settled();
    const client = other.spawnInteractive('bash', '-c', `cat < /dev/tcp/${addressOf('public', 72)}/7072`);
    onTestFinished(() => void client.kill());
    await once(client.stdout!, 'data');
    await cluster.network.run('ip', 'link', 'set', `${first.name}-public`, 'down');
    await until('the failure', 20_000, async () => (await failed()).includes('ip72'));
    await first.holdfast('resource stop bystander --wait');
    expect(await first.script('ss -Htn state established sport = :7072')).toContain(addressOf('public', 72));
  });
});
