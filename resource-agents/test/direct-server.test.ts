// @module-tag system

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';

const skipped = isMissing(
  {
    root: isRoot,
    ip: existsSync('/usr/sbin/ip') || existsSync('/sbin/ip'),
    arping: existsSync('/usr/sbin/arping') || existsSync('/usr/bin/arping'),
  },
  'a server behind direct routing',
);
const agents = new BuiltAgents();
const [server, client] = [`hfdr${process.pid}s`, `hfdr${process.pid}c`];
const inside = (name: string, command: string) => sh(`ip netns exec ${name} ${command}`);

describe.skipIf(skipped)('a real server behind a direct-routing load balancer', () => {
  beforeAll(async () => {
    await agents.start();
    sh(`ip netns add ${server}; ip netns add ${client}`);
    sh(`ip -n ${server} link add eth0 type veth peer name eth0 netns ${client}`);
    for (const [index, name] of [server, client].entries()) {
      sh(
        `ip -n ${name} link set lo up; ip -n ${name} link set eth0 up; ip -n ${name} addr add 10.9.1.${index + 1}/24 dev eth0`,
      );
    }
    agents.wrap(server, 'direct-server', `ip netns exec ${server}`);
  });

  afterAll(async () => {
    sh(`ip netns del ${server}; ip netns del ${client}`);
    await agents.stop();
  });

  const ignore = () => inside(server, 'cat /proc/sys/net/ipv4/conf/all/arp_ignore').trim();
  const repliesToArp = () => {
    try {
      inside(client, 'arping -c 1 -w 1 -I eth0 10.9.1.100');
      return true;
    } catch {
      return false;
    }
  };

  test('accepts packets for the virtual IP, ignores ARP requests for it, and restores the settings on stop', async () => {
    const before = ignore();
    await agents.checkLifecycle(`${server}:direct-server`, { ip: '10.9.1.100' }, () => {
      expect(repliesToArp()).toBe(false);
      // Send directly to the server's MAC address, as a direct-routing load balancer does.
      const [{ address }] = JSON.parse(inside(server, 'ip -j link show eth0')) as [{ address: string }];
      inside(client, `ip neigh replace 10.9.1.100 lladdr ${address} dev eth0`);
      inside(client, 'ping -c 1 -W 2 10.9.1.100');
      inside(client, 'ip neigh del 10.9.1.100 dev eth0');
    });
    expect(ignore()).toBe(before);
  });

  test('fails its monitor if the ARP settings were changed, since it may then reply in place of the load balancer', async () => {
    const run = (operation: string, code: number) =>
      agents.expectCode(`${server}:direct-server`, operation, { ip: '10.9.1.100' }, code);
    await run('start', 0);
    inside(server, "sh -c 'echo 0 > /proc/sys/net/ipv4/conf/all/arp_ignore'");
    expect(repliesToArp()).toBe(true);
    expect((await run('monitor', 1)).exitReason).toContain('net.ipv4.conf.all.arp_ignore is 0, not 1');
    await run('stop', 0);
  });
  test('restores the settings even if the virtual IP was removed externally', async () => {
    const before = ignore();
    const run = (operation: string, code: number) =>
      agents.expectCode(`${server}:direct-server`, operation, { ip: '10.9.1.100' }, code);
    await run('start', 0);
    inside(server, 'ip addr del 10.9.1.100/32 dev lo');
    await run('monitor', 1);
    await run('stop', 0);
    await run('monitor', 7);
    expect(ignore()).toBe(before);
  });
});
