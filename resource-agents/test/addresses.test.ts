// @module-tag system

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PARTLY_DELETED_EXIT_CODE } from '@holdfast/model';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { heldFile } from '../shared/processes/run-files.ts';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';

// vip.test.ts covers the code that a set shares with a single address.
const skipped = isMissing(
  { root: isRoot, ip: existsSync('/usr/sbin/ip') || existsSync('/sbin/ip') },
  'a set of addresses',
);
const agents = new BuiltAgents({ HOLDFAST_SOCKET: '/nonexistent' });
const id = `hfset${process.pid}`;
const [one, two, client] = [`${id}a`, `${id}b`, `${id}c`];
const inside = (host: string, command: string) => sh(`ip netns exec ${host} ${command}`);
/** A program that keeps claiming an address on eth0, as the start of another cluster does before it adds it. */
const CLAIM = `
import { listAddresses } from '${new URL('../shared/network/kernel-addresses.ts', import.meta.url).href}';
import { withProtocol } from '${new URL('../shared/addresses/neighbour-protocols.ts', import.meta.url).href}';
const [address, on] = [process.argv[1], (await listAddresses({})).find(({ ifname }) => ifname === 'eth0')];
await withProtocol({ isIpv6: address.includes(':'), on }, (protocol) => {
  console.log('ready');
  return new Promise(() => setInterval(() => protocol.claim(address), 5));
});`;
type Values = Record<string, string>;

/** Runs an action on a host. The hosts share the run directory, so each has its own resource. */
async function run(host: string, action: string, values: Values, code: number, intervalMs = 0) {
  const result = await agents.run(`${host}:addresses`, action, values, { resource: host, intervalMs });
  expect(result, `${action}: ${result.exitReason}`).toMatchObject({ rcCode: code, opStatus: 0 });
  return result;
}

/** Returns the addresses of a host besides its own, as `INTERFACE ADDRESS/LENGTH`. */
function virtualIps(host: string): string[] {
  const lines = inside(host, 'ip -o address').matchAll(/^\d+: (eth\d) +inet6? (\S+)/gm);
  const all = [...lines].map(([, nic, address]) => `${nic} ${address}`);
  return all.filter((each) => !/ (10\.\d\.0\.\d|fd0\d::\d)\/|ff:fe/.test(each)).sort();
}
const routesOf = (host: string) =>
  sh(`for f in 4 6; do ip -n ${host} -$f route show protocol 199; done`).match(/^\S+/gm) ?? [];

/** Stops the set on the first host, with a script in place of a tool. `TOOL` in it stands for the real one. */
function stopWith(tool: string, script: string, values: Values) {
  const bin = join(agents.directory, `wrapped-${tool}`);
  mkdirSync(bin);
  writeFileSync(join(bin, tool), script.replaceAll('TOOL', sh(`command -v ${tool}`).trim()), { mode: 0o755 });
  agents.wrap(`wrapped-${tool}`, 'addresses', `ip netns exec ${one} env PATH=${bin}:/usr/sbin:/usr/bin`);
  return agents.run(`wrapped-${tool}:addresses`, 'stop', values, { resource: one });
}

/** Runs JavaScript on a host until the test finishes, and returns the lines that it prints. */
function node(host: string, code: string) {
  const child = spawn('ip', ['netns', 'exec', host, process.execPath, '--eval', code]);
  onTestFinished(() => void child.kill('SIGKILL'));
  return createInterface(child.stdout);
}

describe.skipIf(skipped)('a set of addresses with two servers and a client on two networks', () => {
  beforeAll(async () => {
    await agents.start();
    for (const host of [client, one, two])
      sh(`ip netns add ${host}; ip netns exec ${host} sysctl -qw net.ipv6.conf.default.accept_dad=0`);
    for (const net of [0, 1]) {
      sh(`ip -n ${client} link add eth${net} up type bridge mcast_snooping 0`);
      for (const [at, host] of [client, one, two].entries()) {
        const peer = `name eth${net} address 02:00:00:00:0${net}:0${at} netns ${host}`;
        if (at > 0) sh(`ip -n ${client} link add p${net}${at} up master eth${net} type veth peer ${peer}`);
        sh(
          `ip -n ${host} link set eth${net} up; ip -n ${host} addr add 10.${net}.0.${at + 1}/16 dev eth${net}`,
        );
        sh(`ip -n ${host} addr add fd0${net}::${at + 1}/64 dev eth${net} nodad`);
        agents.wrap(host, 'addresses', `ip netns exec ${host}`);
      }
    }
  });

  afterEach(async () => {
    // The record alone tells a stop what to remove.
    await Promise.all([one, two].map((host) => run(host, 'stop', {}, 0)));
    expect([one, two].flatMap((host) => [...virtualIps(host), ...routesOf(host)])).toEqual([]);
  });

  afterAll(async () => {
    for (const host of [one, two, client]) sh(`ip netns del ${host}`);
    await agents.stop();
  });

  test('moves 400 addresses of both families, with fe80::1 on each network, and redirects the client', async () => {
    const numbers = Array.from({ length: 99 }, (_, at) => at + 1);
    const list = [0, 1].flatMap((net) => [
      ...[...numbers, 100].map((each) => `10.${net}.1.${each}`),
      ...numbers.map((each) => `fd0${net}::1:${each}`),
      `fe80::1/64 dev eth${net}`,
    ]);
    const values = { addresses: list.join('; '), arp_count: '1' };
    const samples = ['10.0.1.1', '10.1.1.100', 'fd01::1:99', 'fe80::1%eth0', 'fe80::1%eth1'];
    await run(one, 'start', values, 0);
    expect(virtualIps(one)).toHaveLength(400);
    for (const each of samples) inside(client, `ping -c 1 -W 2 ${each}`);
    await run(two, 'probe-address', values, 0);
    await run(one, 'stop', values, 0);
    await run(two, 'probe-address', values, 7);
    await run(two, 'start', values, 0);
    // The client has sent nothing since, so only announcements can have updated its neighbour cache.
    const learned = () => inside(client, 'ip neigh').match(/^(10\.\d\.1\.|fd01::1:|fe80::1 ).*:02 /gm);
    await expect.poll(learned).toHaveLength(samples.length);
  });

  test('changes in place, without deleting an address or route that stays', async () => {
    const kept = '10.5.0.11/24 dev eth0; fd00::1:1';
    const before = {
      addresses: `10.5.0.10/24 dev eth0; ${kept}; 10.1.1.1; 10.1.1.2`,
      routes: '192.0.2.0/24 via 10.0.0.1; 198.51.100.0/24 via 10.0.0.1; 2001:db8::/64 via fd00::1',
    };
    inside(
      one,
      'sysctl -qw net.ipv4.conf.all.promote_secondaries=0 net.ipv4.conf.eth0.promote_secondaries=0',
    );
    await run(one, 'start', before, 0);
    let events = '';
    const monitor: ChildProcess = spawn('ip', ['-n', one, '-o', 'monitor', 'address', 'route']);
    monitor.stdout?.on('data', (text) => {
      events += text;
    });
    const mark = (metric: number) => {
      sh(
        `ip -n ${one} route add blackhole 203.0.113.0/24 metric ${metric}; ip -n ${one} route del 203.0.113.0/24`,
      );
      return events;
    };
    try {
      await expect.poll(() => mark(1)).toContain('metric 1');
      const after = {
        addresses: `${kept}; 10.1.1.2/24; 10.1.1.3; fd01::1:1`,
        routes: '192.0.2.0/24 via 10.0.0.1; 2001:db8::/64 via fd00::1; 198.18.0.0/24 via 10.1.0.1',
      };
      await run(one, 'reload-agent', after, 0);
      await run(one, 'monitor', after, 0, 10_000);
      await expect.poll(() => mark(2)).toContain('metric 2');
    } finally {
      monitor.kill();
    }
    const deleted = [...events.matchAll(/^Deleted (?:\d+: \S+ +inet6? (\S+)|(\S+) via)/gm)];
    expect(deleted.map(([, address, route]) => address ?? route).sort()).toEqual([
      '10.1.1.1/16',
      '10.1.1.2/16',
      '10.5.0.10/24',
      '198.51.100.0/24',
    ]);
    expect(virtualIps(one)).toEqual([
      'eth0 10.5.0.11/24',
      'eth0 fd00::1:1/64',
      'eth1 10.1.1.2/24',
      'eth1 10.1.1.3/16',
      'eth1 fd01::1:1/64',
    ]);
    expect(routesOf(one)).toEqual(['192.0.2.0/24', '198.18.0.0/24', '2001:db8::/64']);
  });

  test('is stopped completely with its old parameters after a reload has failed halfway', async () => {
    // An instance of a clone skips no entry.
    const before = { addresses: '10.0.1.1', CRM_meta_clone_max: '2' };
    await run(one, 'start', before, 0);
    const routes = 'blackhole 192.0.2.0/24; 198.18.0.0/24 via 203.0.113.1; blackhole 198.51.100.0/24';
    const { exitReason } = await run(
      one,
      'reload-agent',
      { ...before, addresses: '10.0.1.1; 10.0.1.2', routes },
      1,
    );
    expect(exitReason).toContain('cannot add the route "198.18.0.0/24 via 203.0.113.1"');
    expect((await run(one, 'monitor', before, 1)).exitReason).toContain('10.0.1.2 is no longer configured');
    await run(one, 'stop', before, 0);
    expect([virtualIps(one), routesOf(one)]).toEqual([[], []]);
  });

  test('keeps running without the unusable entries of a change, and adds them when they become usable', async () => {
    await run(two, 'start', { addresses: '10.0.1.9; fd00::1:9' }, 0);
    await run(one, 'start', { addresses: '10.0.1.1', routes: '192.0.2.0/24 dev eth0' }, 0);
    const values = {
      addresses: '10.0.1.9; fd00::1:9; 10.7.0.1 dev eth7; ff02::9 dev eth0; 10.0.1.1; 10.0.1.2',
      routes: 'nonsense; 198.18.0.0/24 via 10.0.0.1 src 10.0.1.9; 192.0.2.0/24 dev eth0',
    };
    await run(one, 'reload-agent', values, 0);
    await run(one, 'monitor', values, 0);
    expect([virtualIps(one), routesOf(one)]).toEqual([
      ['eth0 10.0.1.1/16', 'eth0 10.0.1.2/16'],
      ['192.0.2.0/24'],
    ]);
    await run(two, 'stop', {}, 0);
    await run(one, 'monitor', values, PARTLY_DELETED_EXIT_CODE, 10_000);
    await run(one, 'start', { ...values, CRM_meta_restore: 'true' }, 0);
    expect([virtualIps(one).length, routesOf(one)]).toEqual([4, ['192.0.2.0/24', '198.18.0.0/24']]);
    // The kernel still refuses the multicast address, which must not cause one restore after another.
    await run(one, 'monitor', values, 0, 10_000);
  });

  test('skips an added entry that the host has already, and never deletes it', async () => {
    const values = { addresses: '10.0.1.1; 10.0.1.9' };
    await run(one, 'start', { addresses: '10.0.1.1' }, 0);
    sh(`ip -n ${one} address add 10.0.1.9/32 dev eth0`);
    await run(one, 'reload-agent', values, 0);
    await run(one, 'monitor', values, 0, 10_000);
    await run(one, 'stop', values, 0);
    expect(virtualIps(one)).toEqual([expect.stringContaining('10.0.1.9')]);
    sh(`ip -n ${one} address del 10.0.1.9/32 dev eth0`);
  });

  test('starts without an entry only if the last holder has run without it', async () => {
    await run(two, 'start', { addresses: '10.0.1.9' }, 0);
    const skipped = { CRM_meta_skipped_entries: '{"10.0.1.9":"","10.7.0.1 dev eth7":""}' };
    const values = { ...skipped, addresses: '10.0.1.1; 10.0.1.9; 10.7.0.1 dev eth7' };
    await run(one, 'probe-address', { ...skipped, addresses: '10.0.1.9' }, 0);
    await run(one, 'probe-address', values, 7);
    await run(one, 'start', { ...skipped, addresses: '10.0.1.1; 10.8.0.1 dev eth8' }, 2);
    await run(one, 'start', { ...values, CRM_meta_previous_node: 'other' }, 0);
    expect(virtualIps(one)).toEqual(['eth0 10.0.1.1/16']);
    await run(two, 'probe-address', values, 0);
  });

  test('is neither running nor stopped while a part is missing, and that part is restored', async () => {
    const values = { addresses: '10.0.1.1; fd01::1:1', routes: '192.0.2.0/24 via 10.0.0.1 src 10.0.1.1' };
    await run(one, 'start', values, 0);
    sh(`ip -n ${one} address del 10.0.1.1/16 dev eth0`);
    await run(one, 'monitor', values, 1);
    await run(one, 'monitor', values, PARTLY_DELETED_EXIT_CODE, 10_000);
    expect(existsSync(heldFile(join(agents.directory, 'run'), one))).toBe(true);
    await run(one, 'start', { ...values, CRM_meta_restore: 'true' }, 0);
    expect([virtualIps(one).length, routesOf(one)]).toEqual([2, ['192.0.2.0/24']]);
  });

  test('resets the clients of its addresses at a stop, and no others', async () => {
    const values = { addresses: '10.0.1.1; fd00::1:1' };
    await run(one, 'start', values, 0);
    const accept = "(each) => each.on('error', () => {}).write('hello')";
    await once(node(one, `net.createServer(${accept}).listen(80, console.log)`), 'line');
    const lines: string[] = [];
    node(
      client,
      `for (const ip of ['10.0.0.2', 'fd00::2', '10.0.1.1', 'fd00::1:1'])
      net.connect(80, ip).on('data', () => console.log(ip)).on('error', ({ code }) => console.log(ip, code))`,
    ).on('line', (line) => lines.push(line));
    await expect.poll(() => lines.length).toBe(4);
    await run(one, 'stop', values, 0);
    await expect.poll(() => lines.slice(4).sort()).toEqual(['10.0.1.1 ECONNRESET', 'fd00::1:1 ECONNRESET']);
    expect(inside(one, 'ss -Htan').match(/^\S+/gm)).toEqual(['LISTEN', 'ESTAB', 'ESTAB']);
  });

  test('accepts no connection from a client that reconnects at once after its reset', async () => {
    const values = { addresses: '10.0.1.2; fd00::1:2' };
    await run(one, 'start', values, 0);
    await once(
      node(one, "net.createServer((each) => each.on('error', () => {})).listen(82, console.log)"),
      'line',
    );
    const lines: string[] = [];
    node(
      client,
      `const follow = (ip) => net.connect(82, ip, () => console.log(ip)).on('error', () => follow(ip));
      ['10.0.1.2', 'fd00::1:2'].forEach(follow)`,
    ).on('line', (line) => lines.push(line));
    await expect.poll(() => lines.length).toBe(2);
    const slow = '#!/bin/sh\nTOOL "$@"; code=$?; sleep 0.3; exit $code\n';
    expect(await stopWith('ss', slow, values)).toMatchObject({ rcCode: 0 });
    expect([lines.length, inside(one, 'ss -Htn')]).toEqual([2, '']);
  });

  test('does not take an interrupted listing for a complete one', async () => {
    const values = { addresses: '10.0.1.3' };
    const others = Array.from({ length: 3000 }, (_, at) => `10.77.${at >> 8}.${at & 255}/32 dev eth0`);
    const batch = (verb: string) => {
      writeFileSync(join(agents.directory, verb), others.map((each) => `address ${verb} ${each}\n`).join(''));
      return `ip -n ${one} -force -batch ${join(agents.directory, verb)}`;
    };
    // The kernel continues a listing by position, so each deletion of an earlier address would hide a later one.
    sh(batch('add'));
    await run(one, 'start', values, 0);
    const deleting = spawn('sh', ['-c', batch('del')]);
    while (deleting.exitCode === null) await run(one, 'monitor', values, 0, 10_000);
    await run(one, 'stop', values, 0);
    expect(virtualIps(one)).toEqual([]);
  });

  test('warns if the kernel leaves a connection open, although ss reports success', async () => {
    const bin = join(agents.directory, 'no-destroy');
    mkdirSync(bin);
    const ss = `#!/bin/sh\ncase "$*" in *--kill*) exit 0 ;; esac\nexec ${sh('command -v ss').trim()} "$@"\n`;
    writeFileSync(join(bin, 'ss'), ss, { mode: 0o755 });
    agents.wrap('no-destroy', 'addresses', `ip netns exec ${one} env PATH=${bin}:/usr/sbin:/usr/bin`);
    const values = { addresses: '10.0.1.7' };
    const stop = async () => {
      const result = await agents.run('no-destroy:addresses', 'stop', values, { resource: one });
      expect(result.rcCode).toBe(0);
      return result.errorOutput ?? '';
    };
    await run(one, 'start', values, 0);
    expect(await stop()).not.toContain('cannot reset');

    await run(one, 'start', values, 0);
    await once(node(one, 'net.createServer().listen(81, console.log)'), 'line');
    await once(node(client, "net.connect(81, '10.0.1.7', console.log)"), 'line');
    expect(await stop()).toMatch(/cannot reset the connections.*CONFIG_INET_DIAG_DESTROY/);
  });

  test('leaves alone the same address on another interface', async () => {
    const values = { addresses: '10.0.1.1' };
    await run(one, 'start', values, 0);
    sh(`ip -n ${one} address add 10.0.1.1/32 dev lo`);
    await run(one, 'monitor', values, 0, 10_000);
    await run(one, 'stop', values, 0);
    sh(`ip -n ${one} address del 10.0.1.1/32 dev lo`);
  });

  test('does not take fe80::1 on another network for a conflict', async () => {
    await run(two, 'start', { addresses: 'fe80::1/64 dev eth1' }, 0);
    await run(one, 'probe-address', { addresses: 'fe80::1 dev eth0; fd01::1:1' }, 7);
    // An answer counts although this host cannot ask for another address.
    await run(one, 'probe-address', { addresses: '10.7.0.1 dev eth7; fe80::1 dev eth1' }, 0);
  });

  test('ignores an advertisement that has passed a router', async () => {
    const values = { addresses: 'fd00::1:5' };
    await run(two, 'start', values, 0);
    const chain =
      'chain out { type filter hook output priority 0; icmpv6 type nd-neighbor-advert ip6 hoplimit set 64; }';
    inside(two, `nft 'table ip6 hops { ${chain}; }'`);
    await run(one, 'probe-address', values, 7);
    inside(two, 'nft flush ruleset');
    await run(one, 'probe-address', values, 0);
  });

  test.each(['10.0.1.7', 'fd00::1:7'])(
    'yields %s to a host that claims it with a lower MAC address',
    async (address) => {
      // The short timeout ends the wait for the release of the address.
      const values = { addresses: address, CRM_meta_timeout: '500' };
      const rivals = [one, two].map((host) =>
        spawn('ip', [
          'netns',
          'exec',
          host,
          process.execPath,
          '--conditions=source',
          '--eval',
          CLAIM,
          address,
        ]),
      );
      try {
        await Promise.all(rivals.map(({ stdout }) => once(stdout, 'data')));
        expect((await run(two, 'start', values, 1)).exitReason).toContain('another host: 02:00:00:00:00:01');
        await run(one, 'start', values, 0);
      } finally {
        for (const each of rivals) each.kill('SIGKILL');
      }
    },
  );
});
