// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing } from '../built-agents.ts';
import { PoolNetwork, poolNeeds, SERVICE } from '../pool-network.ts';

const hasProgram = existsSync('/usr/sbin/ipvsadm');
const hasIpvs = hasProgram && poolNeeds.root && spawnSync('ipvsadm', ['--save']).status === 0;
const agents = new BuiltAgents();
const network = new PoolNetwork(agents, 'vs');
const SOON = { timeout: 30_000 };
const provider = `${network.director}:pool`;
const parameters = {
  ip: SERVICE,
  port: '80',
  backend: 'ipvs',
  servers: 'a=10.9.0.2:8000*3 b=10.9.0.3:8000',
  check_interval: '100ms',
};
const run = (operation: string, more: Record<string, string> = {}, code = 0) =>
  agents.expectCode(provider, operation, { ...parameters, ...more }, code);
const table = () => network.onDirector('ipvsadm --save --numeric');

const noProgram = isMissing({ ...poolNeeds, ipvsadm: hasProgram }, 'a pool with IPVS');
describe.skipIf(noProgram)('a pool with the IPVS backend', () => {
  beforeAll(async () => {
    await agents.start();
    await network.open();
  });

  afterAll(async () => {
    network.close();
    await agents.stop();
  });

  test.skipIf(hasIpvs)(
    'reports a kernel without IPVS, suggests an alternative and can be stopped',
    async () => {
      expect((await run('start', {}, 5)).exitReason).toBe(
        'IPVS is not available in this kernel: use backend=nftables',
      );
      await run('stop');
      await run('monitor', {}, 7);
    },
  );

  describe.skipIf(isMissing({ 'a kernel with IPVS': hasIpvs }, 'a pool with IPVS'))(
    'on a kernel with IPVS',
    () => {
      const responders = (times: number) => [...network.ask(times)].sort().join('');

      beforeAll(() => {
        network.onDirector("sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'");
        // With NAT, responses must be routed back through the director.
        for (const name of ['a', 'b'] as const)
          network.onServer(name, 'ip route add 10.9.0.4/32 via 10.9.0.1');
      });

      test('distributes connections by weight, skips unresponsive servers and cleans up on stop', async () => {
        await agents.checkLifecycle(provider, { ...parameters, sync_interface: 'eth0' }, async () => {
          expect(responders(8)).toBe('aaaaaabb');
          expect(network.onDirector('ipvsadm --list --daemon')).toMatch(/master.*eth0.*backup.*eth0/s);
          expect(network.onDirector('cat /proc/sys/net/ipv4/vs/expire_nodest_conn')).toBe('1\n');
          await network.kill('a');
          await expect.poll(() => network.ask(4), SOON).toBe('bbbb');
          await network.serve('a');
          await expect.poll(() => responders(4), SOON).toBe('aaab');
        });
        expect(table()).toBe('');
        expect(network.onDirector('ipvsadm --list --daemon')).toBe('');
        expect(network.onDirector('cat /proc/sys/net/ipv4/vs/expire_nodest_conn')).toBe('0\n');
      });

      test('drains a removed server until its clients disconnect, and reverts external changes', async () => {
        await run('start');
        const open = network.connect();
        await expect.poll(open.answers, SOON).toMatch(/^[ab]$/);
        const [left, other] = open.answers() === 'a' ? ['a', 'b'] : ['b', 'a'];
        await run('reload-agent', { servers: other === 'a' ? 'a=10.9.0.2:8000' : 'b=10.9.0.3:8000' });
        expect(new Set(network.ask(4))).toEqual(new Set(other));
        open.ask();
        await expect.poll(open.answers, SOON).toBe(`${left}${left}`);
        open.end();
        await expect.poll(() => table().trim().split('\n').length, SOON).toBe(2);
        network.onDirector('ipvsadm --clear');
        await expect.poll(() => new Set(network.ask(2)), SOON).toEqual(new Set(other));
        await run('reload-agent', { sticky: '1m', method: 'least-connections' });
        expect(network.ask(5)).toMatch(/^(aaaaa|bbbbb)$/);
        expect(table()).toContain('-s wlc -p 60');
        await run('stop');
        expect(table()).toBe('');
      });

      test('with direct routing forwards packets unchanged to servers that have the virtual IP', async () => {
        for (const name of ['a', 'b'] as const) {
          network.onServer(name, "sh -c 'echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore'");
          network.onServer(name, `ip addr add ${SERVICE}/32 dev lo`);
          // With direct routing, the servers respond to clients directly.
          network.onServer(name, 'ip route del 10.9.0.4/32');
        }
        const direct = { port: '8000', forwarding: 'direct' };
        await run('start', direct);
        expect([...network.ask(8, 'anew', 8000)].sort().join('')).toBe('aaaaaabb');
        await run('stop', direct);
      });
    },
  );
});
