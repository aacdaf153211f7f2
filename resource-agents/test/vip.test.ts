// @module-tag system

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { findInConfiguration } from '../shared/addresses/host-address.ts';
import { canonicalAddress, isInNetwork } from '../shared/network/network.ts';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';

describe('IP addresses', () => {
  test('are normalized to one notation', () => {
    expect(canonicalAddress('FD00:0:0::1')).toBe('fd00::1');
    expect(canonicalAddress('10.0.0.1')).toBe('10.0.0.1');
    expect(canonicalAddress('10.0.0')).toBeUndefined();
    expect(canonicalAddress('example.org')).toBeUndefined();
  });

  test('are tested for membership in a network', () => {
    expect(isInNetwork('10.1.2.3', { local: '10.1.255.1', prefixlen: 16 })).toBe(true);
    expect(isInNetwork('10.2.2.3', { local: '10.1.255.1', prefixlen: 16 })).toBe(false);
    expect(isInNetwork('fd00::1', { local: 'fd00::ffff:1', prefixlen: 64 })).toBe(true);
    expect(isInNetwork('fd01::1', { local: 'fd00::1', prefixlen: 64 })).toBe(false);
    expect(isInNetwork('::ffff:10.0.0.1', { local: '::ffff:10.0.0.2', prefixlen: 120 })).toBe(true);
    expect(isInNetwork('10.1.2.3', { local: 'fd00::1', prefixlen: 0 })).toBe(false);
  });
});

describe("a host's statically configured addresses", () => {
  const directory = mkdtempSync(join(tmpdir(), 'own-address-'));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test.each([
    ['interfaces', 'iface eth0 inet static\n  address 10.0.0.5/24\n  gateway 10.0.0.6\n', 2],
    [
      '50-cloud-init.yaml',
      'ethernets:\n  eth0:\n    addresses:\n    - 10.0.0.5/24\n    gateway4: 10.0.0.6\n',
      4,
    ],
    [
      'flow.yaml',
      'eth0:\n      addresses: [10.0.0.4/24, "10.0.0.5/24"]\n      dns: {addresses: [10.0.0.6]}',
      2,
    ],
    ['10-lan.network', '[Network]\nAddress=10.0.0.5/24\nGateway=10.0.0.6\nDNS=10.0.0.6\n', 2],
    ['lan.nmconnection', '[ipv4]\naddress1=10.0.0.5/24,10.0.0.6\ndns=10.0.0.6;\n', 2],
    ['ifcfg-eth0', "BOOTPROTO='static'\nIPADDR='10.0.0.5/24'\nGATEWAY=10.0.0.6\n", 2],
  ])('are found in %s, excluding gateways', (name, text, line) => {
    const place = join(directory, `of-${name}`);
    mkdirSync(place);
    writeFileSync(join(place, name), text);
    expect(findInConfiguration('10.0.0.5', [place])).toBe(`${join(place, name)}:${line}`);
    for (const other of ['10.0.0.6', '10.0.0.50', '0.0.0.5'])
      expect(findInConfiguration(other, [place])).toBeUndefined();
  });

  test('are not taken from comments or backup files, and match in any IPv6 notation', () => {
    writeFileSync(
      join(directory, 'a.network'),
      '#Address=10.0.0.5/24\n; Address=10.0.0.5\nAddress=FD00:0::5/64\n',
    );
    writeFileSync(join(directory, 'interfaces.bak'), 'address 10.0.0.5\n');
    // NetworkManager generates such a profile for the addresses it finds on an externally managed interface.
    writeFileSync(
      join(directory, 'br0.nmconnection'),
      '[ipv4]\naddress1=10.0.0.5/24\nmethod=manual\n\n[.nmmeta]\nnm-generated=true\nexternal=true\n',
    );
    expect(findInConfiguration('10.0.0.5', [directory, '/nowhere'])).toBeUndefined();
    expect(findInConfiguration('fd00::5', [directory])).toBe(`${join(directory, 'a.network')}:3`);
  });
});

const skipped = isMissing(
  { root: isRoot, ip: existsSync('/usr/sbin/ip') || existsSync('/sbin/ip') },
  'a virtual address',
);
const agents = new BuiltAgents();
const id = `hfvip${process.pid}`;
const [one, two, client] = [`${id}a`, `${id}b`, `${id}c`];
const inside = (name: string, command: string) => sh(`ip netns exec ${name} ${command}`);

describe.skipIf(skipped)('a virtual IP with two servers and a client', () => {
  beforeAll(async () => {
    await agents.start();
    sh(
      `ip netns add ${id}sw; ip netns exec ${id}sw ip link add sw type bridge; ip netns exec ${id}sw ip link set sw up`,
    );
    for (const [index, name] of [one, two, client].entries()) {
      sh(`ip netns add ${name}`);
      sh(`ip -n ${id}sw link add port${index} type veth peer name eth0 netns ${name}`);
      sh(`ip -n ${id}sw link set port${index} master sw up`);
      sh(`ip -n ${name} link set lo up; ip -n ${name} link set eth0 up`);
      sh(
        `ip -n ${name} addr add 10.8.0.${index + 1}/24 dev eth0; ip -n ${name} addr add fd08::${index + 1}/64 dev eth0 nodad`,
      );
      agents.wrap(name, 'vip', `ip netns exec ${name}`);
    }
  });

  afterAll(async () => {
    for (const name of [one, two, client, `${id}sw`]) sh(`ip netns del ${name}`);
    await agents.stop();
  });

  const hardwareAddress = (name: string) =>
    (JSON.parse(inside(name, 'ip -j link show eth0')) as { address: string }[])[0]!.address;
  const neighbour = (address: string) =>
    (JSON.parse(inside(client, `ip -j neigh show ${address}`)) as { lladdr?: string }[])[0]?.lladdr;

  test('responds on the server that runs it, with prefix and interface derived from the network', async () => {
    await agents.checkLifecycle(`${one}:vip`, { ip: '10.8.0.50' }, () => {
      expect(inside(one, 'ip -o addr show dev eth0')).toContain('10.8.0.50/24');
      inside(client, 'ping -c 1 -W 2 10.8.0.50');
    });
    expect(inside(one, 'ip -o addr show')).not.toContain('10.8.0.50');
  });

  test('with a peer is added and removed', async () => {
    const parameters = { ip: '10.9.0.1', peer: '10.9.0.2', nic: 'eth0', collision_detection: 'false' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    expect(inside(one, 'ip -o addr show')).toContain('10.9.0.1 peer 10.9.0.2/32');
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
    expect(inside(one, 'ip -o addr show')).not.toContain('10.9.0.1');
  });

  test.each([
    [{}, 'fd08::1'],
    [{ preferred_lft: 'forever' }, 'fd08::2:51'],
  ])('with %j, an IPv6 address responds and the server connects from %s', async (more, source) => {
    const parameters = { ip: 'fd08::2:51', ...more };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    inside(client, 'ping -c 1 -W 2 fd08::2:51');
    expect(inside(one, 'ip route get fd08::2:50')).toContain(`src ${source} `);
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test.each([
    ['IPv4', '10.8.0.60'],
    ['IPv6', 'fd08::60'],
  ])('redirects the client to the other server immediately when it moves (%s)', async (_version, ip) => {
    const parameters = { ip, arp_count: '2' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    inside(client, `ping -c 1 -W 2 ${ip}`);
    expect(neighbour(ip)).toBe(hardwareAddress(one));
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
    await agents.expectCode(`${two}:vip`, 'start', parameters, 0);
    // The client has sent nothing since, so only an announcement can have updated its neighbour cache.
    await expect.poll(() => neighbour(ip)).toBe(hardwareAddress(two));
    inside(client, `ping -c 1 -W 2 ${ip}`);
    await agents.expectCode(`${two}:vip`, 'monitor', parameters, 0);
    await agents.expectCode(`${one}:vip`, 'monitor', parameters, 7);
    await agents.expectCode(`${two}:vip`, 'stop', parameters, 0);
  });

  test('fails its monitor when the interface is down, and can then be stopped', async () => {
    const parameters = { ip: '10.8.0.70', nic: 'eth0', cidr_netmask: '32' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    sh(`ip -n ${one} link set eth0 down`);
    const result = await agents.expectCode(`${one}:vip`, 'monitor', parameters, 1);
    expect(result.exitReason).toBe('interface eth0 is down');
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
    await agents.expectCode(`${one}:vip`, 'monitor', parameters, 7);
    // Taking the interface down has removed its IPv6 address.
    sh(`ip -n ${one} link set eth0 up; ip -n ${one} addr add fd08::1/64 dev eth0 nodad`);
  });

  test('fails its monitor and its start when the link has no carrier', async () => {
    const parameters = { ip: '10.8.0.75', nic: 'eth0' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    sh(`ip -n ${id}sw link set port0 down`);
    // The kernel reports the loss of carrier up to a second late.
    await expect.poll(() => inside(one, 'ip link show eth0')).toContain('NO-CARRIER');
    const result = await agents.expectCode(`${one}:vip`, 'monitor', parameters, 1);
    expect(result.exitReason).toMatch(/^the link of eth0 is down/);
    await agents.expectCode(`${one}:vip`, 'probe-address', parameters, 1);
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
    const { execTimeMs } = await agents.expectCode(`${one}:vip`, 'start', parameters, 1);
    expect(execTimeMs, 'the restart after the failure does not wait for the link').toBeLessThan(4000);
    await agents.expectCode(`${one}:vip`, 'monitor', parameters, 7);
    // Any other start waits, as at boot.
    const back = agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    await sleep(500);
    sh(`ip -n ${id}sw link set port0 up`);
    await back;
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test('clears the failure of its start when the link returns', async () => {
    const calls = join(agents.directory, 'cleanups');
    writeFileSync(calls, '');
    writeFileSync(join(agents.directory, 'crm_resource'), `#!/bin/sh\necho "$*" >> ${calls}\n`, {
      mode: 0o755,
    });
    agents.wrap('clearing', 'vip', `ip netns exec ${one} env PATH=${agents.directory}:$PATH`);
    sh(`ip -n ${one} link add dead0 type veth peer name dead1; ip -n ${one} link set dead0 up`);
    const parameters = { ip: '10.7.0.1', nic: 'dead0', CRM_meta_on_node: 'one', CRM_meta_timeout: '100' };
    await agents.expectCode('clearing:vip', 'start', parameters, 1);
    expect(readFileSync(calls, 'utf8')).toBe('');
    sh(`ip -n ${one} link set dead1 up`);
    await expect
      .poll(() => readFileSync(calls, 'utf8'), { timeout: 10_000 })
      .toBe('--cleanup --force --resource test --node one\n');
  });

  test("clears that failure when the link and the host's own address return, without the parameter nic", async () => {
    const calls = join(agents.directory, 'cleanups');
    writeFileSync(calls, '');
    sh(`ip -n ${one} link add bare0 type veth peer name bare1; ip -n ${one} link set bare0 up`);
    const parameters = { ip: '10.6.0.9', CRM_meta_on_node: 'one', CRM_meta_timeout: '100' };
    const { exitReason } = await agents.expectCode('clearing:vip', 'start', parameters, 2);
    expect(exitReason).toContain('check the cable of bare0');
    sh(`ip -n ${one} link set bare1 up`);
    await sleep(3000);
    expect(readFileSync(calls, 'utf8'), 'a link without the subnet is of no use').toBe('');
    sh(`ip -n ${one} addr add 10.6.0.1/24 dev bare0`);
    await expect.poll(() => readFileSync(calls, 'utf8'), { timeout: 10_000 }).toContain('--cleanup');
  });

  test.each([
    [{ ip: '10.5.1.9', cidr_netmask: '21' }, '10.5.1.9/21 brd +'],
    [{ ip: '10.5.1.9', cidr_netmask: '21', broadcast: '-', scope: 'link' }, '10.5.1.9/21 brd - scope link'],
    [{ ip: '10.5.1.9', cidr_netmask: '31', label: 'eth0:x' }, '10.5.1.9/31 brd + label eth0:x'],
    [{ ip: '10.5.1.9', cidr_netmask: '24', broadcast: '10.5.1.77' }, '10.5.1.9/24 brd 10.5.1.77'],
    [{ ip: '10.5.1.9', cidr_netmask: '24', peer: '10.5.2.1' }, '10.5.1.9 peer 10.5.2.1/24 brd +'],
    [{ ip: '127.5.1.9', broadcast: 'none', noprefixroute: 'true' }, '127.5.1.9/32 noprefixroute'],
    [{ ip: 'fd05::9', cidr_netmask: '64' }, 'fd05::9/64 nodad preferred_lft 0'],
    [{ ip: 'fd05::9', peer: 'fd05::1', preferred_lft: 'forever' }, 'fd05::9 peer fd05::1/128 nodad'],
    [
      { ip: '64:ff9b::192.0.2.1', noprefixroute: 'true' },
      '64:ff9b::c000:201 nodad noprefixroute preferred_lft 0',
    ],
  ])('adds %j as ip does with "%s"', async (given, words) => {
    const parameters = { ...given, nic: 'eth0', CRM_meta_previous_node: 'two' };
    const state = () => sh(`ip -n ${one} address show eth0; ip -n ${one} route show table all`);
    const before = state();
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    const own = state();
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
    expect(state()).toBe(before);
    sh(`ip -n ${one} address add ${words} dev eth0`);
    onTestFinished(() => void sh(`ip -n ${one} address flush to ${given.ip}`));
    await expect.poll(state).toBe(own);
  });

  test('removes an address that the interface has with two prefixes', async () => {
    const parameters = { ip: '10.8.0.91' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    sh(`ip -n ${one} address add 10.8.0.91/32 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
    expect(sh(`ip -n ${one} address`)).not.toContain('10.8.0.91');
  });

  test('stops successfully if a concurrent stop has already removed the address', async () => {
    const parameters = { ip: '10.8.0.90' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    // The stop looks for connections between its listing and the removal.
    const quicker = `#!/bin/sh\n/sbin/ip address flush to ${parameters.ip}/32\n`;
    writeFileSync(join(agents.directory, 'ss'), quicker, { mode: 0o755 });
    onTestFinished(() => rmSync(join(agents.directory, 'ss')));
    agents.wrap('twice', 'vip', `ip netns exec ${one} env PATH=${agents.directory}:$PATH`);
    await agents.expectCode('twice:vip', 'stop', parameters, 0);
    await agents.expectCode(`${one}:vip`, 'monitor', parameters, 7);
  });

  test('fails to start if another host has the IPv6 address', async () => {
    sh(`ip -n ${two} addr add fd08::80/64 dev eth0 nodad`);
    const result = await agents.expectCode(`${one}:vip`, 'start', { ip: 'fd08::80' }, 1);
    expect(result.exitReason).toContain(
      `fd08::80 is already in use by another host: ${hardwareAddress(two)}`,
    );
    // Without the agent's check, the kernel's duplicate address detection finds the other host.
    const unchecked = { ip: 'fd08::80', collision_detection: 'false' };
    const { exitReason } = await agents.expectCode(`${one}:vip`, 'start', unchecked, 1);
    expect(exitReason).toBe('fd08::80 is already in use by another host');
    await agents.expectCode(`${one}:vip`, 'monitor', { ip: 'fd08::80' }, 7);
  });

  test('fails to start if another host has the IPv4 address, and identifies that host', async () => {
    const parameters = { ip: '10.8.0.81' };
    sh(`ip -n ${two} addr add 10.8.0.81/24 dev eth0`);
    inside(one, 'ping -c 1 -W 2 10.8.0.2');
    const result = await agents.expectCode(`${one}:vip`, 'start', parameters, 1);
    expect(result.exitReason).toBe(
      `10.8.0.81 is already in use by another host: ${hardwareAddress(two)}, 10.8.0.2`,
    );
    await agents.expectCode(`${one}:vip`, 'monitor', parameters, 7);
    // The start succeeds if the other host drops the address in time, as one that is being powered off does.
    const start = agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    setTimeout(() => sh(`ip -n ${two} addr del 10.8.0.81/24 dev eth0`), 700);
    await start;
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test('is added without the check for another host if the cluster has just taken it from another node', async () => {
    const parameters = { ip: '10.8.0.91' };
    sh(`ip -n ${two} addr add 10.8.0.91/24 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'start', { ...parameters, CRM_meta_previous_node: 'two' }, 0);
    sh(`ip -n ${two} addr del 10.8.0.91/24 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test('migrates without a moment in which no node answers', async () => {
    const parameters = { ip: '10.8.0.93', arp_count: '1' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    const steps = [`${one}:migrate_to`, `${two}:migrate_from`, `${one}:stop`].map((each) => each.split(':'));
    for (const [node, action = ''] of steps) {
      await agents.expectCode(`${node}:vip`, action, parameters, 0);
      inside(client, 'ping -c 1 -W 2 10.8.0.93');
    }
    expect(neighbour('10.8.0.93')).toBe(hardwareAddress(two));
    await agents.expectCode(`${two}:vip`, 'monitor', parameters, 0);
    await agents.expectCode(`${two}:vip`, 'stop', parameters, 0);
  });

  test('is announced again in the background, although its resident process exits, until it is handed over', async () => {
    const parameters = { ip: '10.8.0.92', arp_count: '30' };
    const stale = () =>
      sh(`ip -n ${two} neigh replace 10.8.0.92 lladdr 02:00:00:00:00:99 dev eth0 nud stale`);
    const known = () => sh(`ip -n ${two} neigh show 10.8.0.92`);
    const residents = () =>
      sh(`ip netns pids ${one} | xargs -r ps -o pid=,args= | grep 'vip.mjs resident$' || true`);
    await agents.expectCode(`${one}:vip`, 'monitor', parameters, 7);
    await expect.poll(residents, { timeout: 10_000 }).not.toBe('');
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    const before = residents();
    // An update ends the process.
    agents.wrap(one, 'vip', `ip netns exec ${one}`);
    await agents.run(`${one}:vip`, 'monitor', { ip: '10.8.0.93' }, { resource: 'other' });
    await expect.poll(() => residents().includes(before), { timeout: 10_000 }).toBe(false);
    stale();
    await expect.poll(known, { timeout: 10_000 }).toContain(hardwareAddress(one));
    await agents.expectCode(`${one}:vip`, 'migrate_to', parameters, 0);
    stale();
    await sleep(2500);
    expect(known()).toContain('02:00:00:00:00:99');
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test('is announced again by its monitor, to correct stale ARP caches', async () => {
    const parameters = { ip: '10.8.0.82', arp_count: '1' };
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    inside(client, 'ping -c 1 -W 2 10.8.0.82');
    // Simulate a client that learned the address from the losing side of a partition.
    inside(client, `ip neigh replace 10.8.0.82 lladdr ${hardwareAddress(two)} dev eth0 nud stale`);
    const monitor = await agents.run(`${one}:vip`, 'monitor', parameters, { intervalMs: 10_000 });
    expect(monitor.rcCode).toBe(0);
    await expect.poll(() => neighbour('10.8.0.82')).toBe(hardwareAddress(one));
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test.each([
    ['10.8.0.92', '24'],
    ['fd08::92', '64 nodad'],
  ])('%s is probed for and announced, with the parameters of IPaddr2', async (ip, prefix) => {
    const parameters = { ip: `${ip}/24`, nic: 'eth0:1', cidr_netmask: '255.255.255.0' };
    const startMs = performance.now();
    await agents.expectCode(`${one}:vip`, 'probe-address', parameters, 7);
    expect(performance.now() - startMs).toBeGreaterThan(150);
    await agents.expectCode(`${one}:vip`, 'announce', parameters, 7);
    sh(`ip -n ${two} addr add ${ip}/${prefix} dev eth0`);
    await agents.expectCode(`${two}:vip`, 'probe-address', { ip }, 7);
    inside(client, `ping -c 1 -W 2 ${ip}`);
    // The daemon has decided that this node takes the address, so the start does not ask again.
    const probed = {
      ip,
      arp_count: '0',
      CRM_meta_guarantee: 'availability',
      CRM_meta_address_probed: 'true',
    };
    await agents.expectCode(`${one}:vip`, 'start', probed, 0);
    const { errorOutput } = await agents.expectCode(`${one}:vip`, 'probe-address', parameters, 0);
    expect(errorOutput).toContain(`${ip} is in use by ${hardwareAddress(two)}`);
    expect(neighbour(ip)).toBe(hardwareAddress(two));
    await agents.expectCode(`${one}:vip`, 'announce', parameters, 0);
    await expect.poll(() => neighbour(ip)).toBe(hardwareAddress(one));
    sh(`ip -n ${two} addr del ${ip}/${prefix.slice(0, 2)} dev eth0`);
    await agents.expectCode(`${one}:vip`, 'stop', probed, 0);
  });

  test('is not reported as free by a node that cannot ask', async () => {
    await agents.expectCode(`${one}:vip`, 'probe-address', { ip: '10.8.0.93', nic: 'eth7' }, 2);
    await agents.expectCode(`${one}:vip`, 'probe-address', { ip: '192.0.2.1' }, 2);
    agents.wrap('weak', 'vip', `ip netns exec ${one} setpriv --bounding-set -net_raw`);
    await agents.expectCode('weak:vip', 'probe-address', { ip: '10.8.0.93' }, 4);
  });

  test("is not removed on stop if it is the host's own leased address", async () => {
    sh(`ip -n ${one} addr add 10.8.0.83/24 dev eth0 valid_lft 3600 preferred_lft 3600`);
    await agents.expectCode(`${one}:vip`, 'monitor', { ip: '10.8.0.83' }, 0);
    await agents.expectCode(`${one}:vip`, 'stop', { ip: '10.8.0.83' }, 0);
    expect(inside(one, 'ip -o addr show dev eth0')).toContain('10.8.0.83/24');
    sh(`ip -n ${one} addr del 10.8.0.83/24 dev eth0`);
    // A manually added address is removed, because nothing marks it as the host's own.
    sh(`ip -n ${one} addr add 10.8.0.84/24 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'stop', { ip: '10.8.0.84' }, 0);
    expect(inside(one, 'ip -o addr show dev eth0')).not.toContain('10.8.0.84/24');
  });

  test("that appears in the host's network configuration is removed only if it is a secondary address", async () => {
    const etc = join(agents.directory, 'etc');
    mkdirSync(join(etc, 'network'), { recursive: true });
    writeFileSync(join(etc, 'network/interfaces'), 'address 10.8.0.1/24\naddress 10.8.0.86/24\n');
    agents.wrap('written', 'vip', `ip netns exec ${one} ${agents.directory}/with-etc`);
    const script = `#!/bin/sh\nmount --bind ${etc} /etc && exec "$@"\n`;
    writeFileSync(join(agents.directory, 'with-etc'), script, { mode: 0o755 });
    sh(`ip -n ${one} addr add 10.8.0.86/24 dev eth0`);
    await agents.expectCode('written:vip', 'stop', { ip: '10.8.0.1' }, 0);
    await agents.expectCode('written:vip', 'stop', { ip: '10.8.0.86' }, 0);
    const left = inside(one, 'ip -o addr show dev eth0');
    expect(left).toContain('10.8.0.1/24');
    expect(left).not.toContain('10.8.0.86/24');
  });

  test('starts even if a router uses proxy ARP for every address', async () => {
    const parameters = { ip: '10.8.0.87' };
    // A router that also has the host's own address is indistinguishable from one that uses proxy ARP.
    sh(`ip -n ${two} addr add 10.8.0.87/32 dev eth0; ip -n ${two} addr add 10.8.0.1/32 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'probe-address', parameters, 7);
    // The router does not hide a host that really has the address.
    sh(`ip -n ${client} addr add 10.8.0.87/32 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'probe-address', parameters, 0);
    sh(`ip -n ${client} addr del 10.8.0.87/32 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'start', parameters, 0);
    sh(`ip -n ${two} addr del 10.8.0.87/32 dev eth0; ip -n ${two} addr del 10.8.0.1/32 dev eth0`);
    await agents.expectCode(`${one}:vip`, 'stop', parameters, 0);
  });

  test('is taken over from a lost node that still has it if unsafe-recovery is set', async () => {
    const parameters = { ip: '10.8.0.88' };
    writeFileSync(
      join(agents.directory, 'crm_attribute'),
      '#!/bin/sh\n[ "$*" = "--type crm_config --name unsafe-recovery --query --quiet" ] && echo true\n',
      { mode: 0o755 },
    );
    agents.wrap('unsafe', 'vip', `ip netns exec ${one} env PATH=${agents.directory}:$PATH`);
    sh(`ip -n ${two} addr add 10.8.0.88/24 dev eth0`);
    await agents.expectCode('unsafe:vip', 'start', parameters, 0);
    inside(client, 'ping -c 1 -W 2 10.8.0.88');
    sh(`ip -n ${two} addr del 10.8.0.88/24 dev eth0`);
    await agents.expectCode('unsafe:vip', 'stop', parameters, 0);
  });

  describe.each([
    ['IPv4', '10.8.0.40', '24'],
    ['IPv6', 'fd08::40', '64'],
  ])('that was deleted (%s)', (_version, ip, prefix) => {
    const restore = { ip, CRM_meta_restore: 'true' };
    const has = () => inside(one, 'ip -o addr show').includes(`${ip}/${prefix}`);
    const change = (host: string, verb: string) =>
      sh(
        `ip -n ${host} addr ${verb} ${ip}/${prefix} dev eth0 ${verb === 'add' && prefix === '64' ? 'nodad' : ''}`,
      );

    test('is restored on request, but not by a monitor or over another holder', async () => {
      await agents.expectCode(`${one}:vip`, 'start', { ip }, 0);
      change(one, 'del');
      await agents.expectCode(`${one}:vip`, 'start', restore, 0);
      expect(has()).toBe(true);
      change(one, 'del');
      change(two, 'add');
      const { exitReason } = await agents.expectCode(`${one}:vip`, 'start', restore, 1);
      expect(exitReason).toContain(`in use by another host: ${hardwareAddress(two)}`);
      change(two, 'del');
      await agents.expectCode(`${one}:vip`, 'monitor', restore, 7);
      expect(has()).toBe(false);
    });

    test('is not restored after a stop', async () => {
      await agents.expectCode(`${one}:vip`, 'stop', { ip }, 0);
      const { exitReason } = await agents.expectCode(`${one}:vip`, 'start', restore, 1);
      expect(exitReason).toContain('has not added');
      expect(has()).toBe(false);
    });
  });

  test('rejects invalid parameters', async () => {
    const reason = async (parameters: Record<string, string>, code: number) =>
      (await agents.expectCode(`${one}:vip`, 'validate-all', parameters, code)).exitReason;
    expect(await reason({ ip: 'nonsense' }, 6)).toBe('"nonsense" is not an IP address');
    expect(await reason({ ip: '10.8.0.50', cidr_netmask: '64' }, 6)).toContain('too long');
    expect(await reason({ ip: '10.8.0.50', nic: 'eth7' }, 2)).toBe(
      'interface eth7 does not exist on this node',
    );
    expect(await reason({ ip: '192.0.2.1' }, 2)).toContain('no interface on this node is in the subnet');
  });
});
