// @module-tag soak

import type { ChildProcess } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { KEEP_ALIVE, withAbruptServer } from '../../harness/clients/web-traffic.ts';
import { exampleFile, exampleFor } from '../../harness/namespaces/load-example.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { SHIPPED_TIMING, until } from '../../harness/timing.ts';

const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/haproxy') ? undefined : 'haproxy is not installed');
if (reason) console.warn(`draining of servers: skipped, ${reason}`);

describe.skipIf(reason).each([
  { example: 'balanced-servers', address: CLIENT_ADDRESS, clone: 'backends', last: 'backend-drain' },
  { example: 'web-pool', address: VIRTUAL_IP, clone: 'web-servers', last: 'web-place' },
])('$example with keep-alive clients that repeat nothing', ({ example, address, clone, last }) => {
  const isExternal = address === CLIENT_ADDRESS;
  const cluster = new NamespaceCluster();
  const warmUp = join(cluster.directory, 'warm-up');
  const answers: string[] = [];
  const started: ChildProcess[] = [];
  const holdfast = (command: string) => cluster.machine('m1').holdfast(command, 120_000);
  const failures = () => answers.filter((line) => line.startsWith('failed'));

  async function allServe(): Promise<void> {
    const from = answers.length;
    await until('answers of all servers', 60_000, () =>
      cluster.machines.every(({ name }) => answers.includes(name, from)),
    );
  }

  beforeAll(async () => {
    cluster.equip = async (machine) =>
      void (await machine.script(`ip route add default via ${CLIENT_ADDRESS}`));
    await cluster.open(3, { ...SHIPPED_TIMING, balancers: '0.0.0.0' });
    cluster.observer?.stop();
    writeFileSync(warmUp, '0');
    // Like a unit of the type `simple`, the server counts as started before it listens.
    await cluster.configure(
      withAbruptServer(await exampleFor(cluster, example, isExternal ? {} : { address }))
        .replace(' ready_tcp=127.0.0.1:80', '')
        .replace('command="', `command="sleep $(cat ${warmUp}); `),
    );
    // `cluster init` writes this default, without which the virtual IP would move needlessly.
    await cluster.configure('rsc_defaults resource-stickiness=1');
    await holdfast('status --wait well');
    if (isExternal) {
      const file = join(cluster.directory, 'haproxy.cfg');
      writeFileSync(
        file,
        exampleFile('balanced-servers/haproxy.cfg').replace('option redispatch 1', 'retries 0'),
      );
      started.push(cluster.network.followClient('haproxy', ['-q', '-db', '-f', file], () => undefined));
    }
    await until('the load balancer', 30_000, () =>
      cluster.network.run('curl', '--noproxy', '*', '-fsm2', address),
    );
    const args = [KEEP_ALIVE, 'ask', address, '/', '/', '/slow', '/slow', '/slow'];
    started.push(cluster.network.followClient('/usr/bin/python3', args, (line) => answers.push(line)));
    await allServe();
  });

  afterAll(async () => {
    for (const child of started) child.kill('SIGKILL');
    await cluster.close();
  });

  test('a rolling restart fails no request', async () => {
    for (const { name } of cluster.machines) {
      await holdfast(`resource ban ${clone} ${name} --wait 1min`);
      await holdfast(`resource clear ${clone} --wait 1min`);
      await allServe();
    }
    expect(failures()).toEqual([]);
  });

  test('a drain ends only when a server that is slow to listen serves again', async () => {
    const balancer = await cluster.holderOf('pool-address');
    const [machine] = cluster.machines.filter(({ name }) => name !== balancer);
    writeFileSync(warmUp, '8');
    await machine!.holdfast('node drain -- true', 120_000);
    writeFileSync(warmUp, '0');
    expect(await machine!.exec('curl', '--noproxy', '*', '-fsm2', '127.0.0.1')).toContain(machine!.name);
    expect(failures()).toEqual([]);
  });

  test("a rolling reboot fails no request, apart from that of the load balancer's own host", async () => {
    const balancer = await cluster.holderOf('pool-address');
    for (const machine of cluster.machines.filter(({ name }) => name !== balancer)) {
      await cluster.rebootCleanly(machine);
      await allServe();
      expect(await cluster.holderOf('pool-address')).toBe(balancer);
    }
    expect(failures()).toEqual([]);
  });

  if (isExternal)
    test('a killed server returns without a drain, and does not wait for that of another', async () => {
      await holdfast(`pcs resource update ${last} delay=15min op stop timeout=20min`);
      await holdfast('status --wait well');
      await holdfast('node standby m3');
      const check = ['--noproxy', '*', '-s', '10.77.2.3:8008/backend'];
      await until('the drain', 30_000, async () =>
        (await cluster.network.run('curl', ...check)).includes('stopping'),
      );
      const server = () => cluster.machine('m2').exec('pgrep', '-f', 'keep_alive.py serve');
      const before = await server();
      await cluster.machine('m2').exec('kill', '-KILL', before.trim());
      await expect.poll(() => server().catch(() => before)).not.toBe(before);
    });
});
