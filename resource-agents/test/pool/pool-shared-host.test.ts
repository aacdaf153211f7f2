// @module-tag soak

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing } from '../built-agents.ts';
import { PoolNetwork, poolNeeds, SERVICE, SERVICE_IPV6 } from '../pool-network.ts';

/** Answers each TCP connection and each datagram on a port with its own name and the sender's address. */
const ECHO = `
import select, socket, sys
name, port = sys.argv[1], int(sys.argv[2])
tcp = socket.create_server(('::', port), family=socket.AF_INET6, dualstack_ipv6=True)
udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
udp.bind(('::', port))
answer = lambda peer: (name + ' ' + peer[0].replace('::ffff:', '')).encode()
print('listening', flush=True)
while True:
    for ready in select.select([tcp, udp], [], [])[0]:
        try:
            if ready is udp:
                peer = udp.recvfrom(99)[1]
                udp.sendto(answer(peer), peer)
            else:
                connection, peer = tcp.accept()
                connection.sendall(answer(peer))
                connection.close()
        except OSError: pass
`;
/** Takes a protocol, an address, a port and a source port. Prints the answer, `-` if refused or `?` on a timeout. */
const ASK = `
import socket, sys
protocol, address, port, source = sys.argv[1:]
kind = socket.SOCK_DGRAM if protocol == 'udp' else socket.SOCK_STREAM
client = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, kind)
client.bind(('', int(source)))
client.settimeout(3)
try:
    client.connect((address, int(port)))
    if protocol == 'udp': client.send(b'?')
    print(client.recv(99).decode(), end='')
except socket.timeout: print('?', end='')
except OSError: print('-', end='')
`;
/** Sends one router advertisement on eth0 that announces a default route and the on-link prefix given as argument. */
const ADVERTISE = `
import socket, struct, sys
router = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
router.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
header = struct.pack('!BBHBBHII', 134, 0, 0, 64, 0, 1800, 0, 0)
prefix = struct.pack('!BBBBIII', 3, 4, 64, 0x80, 1800, 1800, 0) + socket.inet_pton(socket.AF_INET6, sys.argv[1])
router.sendto(header + prefix, ('ff02::1', 0, 0, socket.if_nametoindex('eth0')))
`;

type Attributes = Record<string, string>;

const skipped = isMissing({ ...poolNeeds, nft: existsSync('/usr/sbin/nft') }, 'a pool');
const agents = new BuiltAgents();
const network = new PoolNetwork(agents, 'sh');
const provider = `${network.director}:pool`;
const running = new Map<string, Attributes>();

/** Runs an operation of the named pool and expects it to succeed. */
async function run(resource: string, operation: string, attributes = running.get(resource)!): Promise<void> {
  running.set(resource, attributes);
  const result = await agents.run(provider, operation, attributes, { resource });
  expect(result, `${resource} ${operation}: ${result.exitReason ?? ''}`).toMatchObject({ rcCode: 0 });
}

function ask(protocol: string, address: string, port: number, source = 0): string {
  return network.runOnClient(ASK, protocol, address, `${port}`, `${source}`);
}

describe.skipIf(skipped)('nftables pools on one node', () => {
  beforeAll(async () => {
    await agents.start();
    await network.open();
    network.addIpv6();
    await Promise.all([
      network.startOn('a', ECHO, 'a', '7000'),
      network.startOn('a', ECHO, 'c', '7001'),
      network.startOn('b', ECHO, 'b', '7000'),
    ]);
    // Without masquerading, the servers must route their replies through the director.
    for (const name of ['a', 'b'] as const) network.onServer(name, 'ip route add 10.9.0.4/32 via 10.9.0.1');
    // All hosts share one network, so the director would otherwise redirect those replies to the client.
    for (const name of ['all', 'eth0'])
      network.onDirector(`sh -c 'echo 0 > /proc/sys/net/ipv4/conf/${name}/send_redirects'`);
    // On a busy host, a flow would otherwise expire between two steps of a test.
    network.onDirector("sh -c 'echo 600 > /proc/sys/net/netfilter/nf_conntrack_udp_timeout'");
  });

  afterEach(async () => {
    await Promise.all([...running.keys()].map((name) => run(name, 'stop')));
    running.clear();
  });

  afterAll(async () => {
    network.close();
    await agents.stop();
  });

  describe('with the same address and servers', () => {
    const common = { ip: SERVICE, servers: '10.9.0.2:7000', check: 'none' };
    const forwarding = () => network.onDirector('cat /proc/sys/net/ipv4/ip_forward');

    test('masquerade only their own clients, and share IP forwarding until the last one stops', async () => {
      const before = forwarding();
      await Promise.all([
        run('plain', 'start', { ...common, port: '81', masquerade: 'false' }),
        run('masked', 'start', { ...common, port: '82,83' }),
      ]);
      expect(ask('tcp', SERVICE, 81)).toBe('a 10.9.0.4');
      expect([ask('tcp', SERVICE, 82), ask('tcp', SERVICE, 83)]).toEqual(['a 10.9.0.1', 'a 10.9.0.1']);
      await run('masked', 'stop');
      expect(ask('tcp', SERVICE, 81)).toBe('a 10.9.0.4');
      await run('masked', 'start');
      await Promise.all([run('plain', 'stop'), run('masked', 'stop')]);
      expect(forwarding()).toBe(before);
    });

    test('masquerade only their own protocol', async () => {
      await run('plain', 'start', { ...common, port: '84', masquerade: 'false' });
      await run('masked', 'start', { ...common, port: '84', protocol: 'udp' });
      expect([ask('tcp', SERVICE, 84), ask('udp', SERVICE, 84)]).toEqual(['a 10.9.0.4', 'a 10.9.0.1']);
    });

    test('drop only the connection refusals of their own clients', async () => {
      const checked = { port: '85', servers: '10.9.0.2:7002 10.9.0.3:7000', check_interval: '1m' };
      const server = await network.startOn('a', ECHO, 'd', '7002');
      await run('checked', 'start', { ip: SERVICE, ...checked });
      await run('unchecked', 'start', { ...common, port: '86', servers: '10.9.0.2:7002' });
      server.kill('SIGKILL');
      await expect.poll(() => ask('tcp', SERVICE, 86)).toBe('-');
    });
  });

  describe.each([
    { ip: SERVICE, a: 'a=10.9.0.2:7000', b: 'b=10.9.0.3:7000', c: 'c=10.9.0.2:7001' },
    { ip: SERVICE_IPV6, a: 'a=[fd09::2]:7000', b: 'b=[fd09::3]:7000', c: 'c=[fd09::2]:7001' },
  ])('with UDP clients that keep their source port, on $ip', ({ ip, a, b, c }) => {
    const failed = join(agents.directory, `failed-${ip}`);
    const pool = (port: string, servers: string) => ({ ip, port, protocol: 'udp', servers });
    const serverOf = (port: number, source: number) => ask('udp', ip, port, source)[0];

    test('move only the flows of a failed server, and only in the pool whose check failed', async () => {
      const check = { check: 'command', check_ask: `test ! -e ${failed}-$POOL_PORT`, check_timeout: '20s' };
      const first = { ...check, check_interval: '200ms' };
      await run('first', 'start', { ...pool('53', c), ...first });
      await run('second', 'start', pool('54', c));
      await expect.poll(() => [serverOf(53, 4001), serverOf(54, 4002)]).toEqual(['c', 'c']);
      await run('first', 'reload-agent', { ...pool('53', `${a} ${c}*0`), ...first });
      await expect.poll(() => serverOf(53, 0)).toBe('a');
      expect(serverOf(53, 4004)).toBe('a');
      // From here on, only server b gets new flows, so a flow that was deleted by mistake would move there.
      await run('first', 'reload-agent', { ...pool('53', `${a}*0 ${b} ${c}*0`), ...first });
      await run('second', 'reload-agent', pool('54', `${b} ${c}*0`));
      await expect.poll(() => [serverOf(53, 0), serverOf(54, 0)]).toEqual(['b', 'b']);
      expect(serverOf(53, 4001)).toBe('c');
      writeFileSync(`${failed}-7001`, '');
      await expect.poll(() => serverOf(53, 4001)).toBe('b');
      expect([serverOf(53, 4004), serverOf(54, 4002)]).toEqual(['a', 'c']);
      await run('first', 'stop');
      expect(serverOf(53, 4004)).toMatch(/[-?]/);
      expect(serverOf(54, 4002)).toBe('c');
      rmSync(`${failed}-7001`);
    });

    test('serve a flow that began without a server, and move it off servers that leave', async () => {
      await run('first', 'start', pool('55', ''));
      expect(serverOf(55, 4005)).toMatch(/[-?]/);
      await run('first', 'reload-agent', { ...pool('55', ''), sorry_server: c });
      await expect.poll(() => serverOf(55, 4005)).toBe('c');
      await run('first', 'reload-agent', { ...pool('55', a), sorry_server: c });
      await expect.poll(() => serverOf(55, 4005)).toBe('a');
      await run('first', 'reload-agent', { ...pool('55', a), sorry_server: c, minimum_weight: '2' });
      expect([serverOf(55, 4005), serverOf(55, 4006)]).toEqual(['a', 'c']);
      await run('first', 'reload-agent', pool('55', b));
      await expect.poll(() => serverOf(55, 4005)).toBe('b');
    });
  });

  test('keep the routes from router advertisements and the settings of all interfaces', async () => {
    const conf = '/proc/sys/net/ipv6/conf';
    const set = (path: string, to: number) => network.onDirector(`sh -c 'echo ${to} > ${conf}/${path}'`);
    const get = (path: string) => network.onDirector(`cat ${conf}/${path}`).trim();
    const names = ['default', 'eth0', 'router', 'deaf'];
    const settings = () => names.map((name) => get(`${name}/forwarding`) + get(`${name}/accept_ra`));
    const routes = () => network.onDirector('ip -6 route');
    const script = join(agents.directory, 'advertise.py');
    writeFileSync(script, ADVERTISE);
    // The router advertises only on request, so a route that was deleted for a moment stays deleted.
    const learn = (prefix: string) =>
      expect.poll(() => network.onServer('b', `python3 ${script} ${prefix}`) + routes()).toContain(prefix);
    const learned = /fd0a::\/64 .*default via fe80:/s;
    network.onDirector('ip link add router type veth peer name deaf');
    set('router/forwarding', 1);
    set('deaf/accept_ra', 0);
    // A neighbour that answers a probe as a host loses its default route (RFC 4861, section 7.2.5).
    network.onServer('b', `sh -c 'echo 1 > ${conf}/all/forwarding'`);
    await learn('fd0a::');
    // Probe the router now, as the kernel would at some later moment.
    const gateway = `${/default via (\S+)/.exec(routes())?.[1]} dev eth0`;
    const mac = network.onServer('b', 'ip -brief link show eth0').split(/\s+/)[2];
    network.onDirector(`ip neighbour replace ${gateway} lladdr ${mac} router nud probe`);
    await expect.poll(() => network.onDirector(`ip neighbour show ${gateway}`)).toContain('REACHABLE');
    expect(routes()).toMatch(learned);
    expect(settings()).toEqual(['01', '01', '11', '00']);
    const common = { ip: SERVICE_IPV6, servers: '[fd09::2]:7000', check: 'none' };
    await Promise.all(['91', '92'].map((port) => run(`six${port}`, 'start', { ...common, port })));
    expect(routes()).toMatch(learned);
    expect(settings()).toEqual(['01', '01', '11', '00']);
    await learn('fd0b::');
    await run('six91', 'stop');
    await expect.poll(() => ask('tcp', SERVICE_IPV6, 92)).toBe('a fd09::1');
    await run('six92', 'stop');
    expect(get('all/forwarding')).toBe('0');
    expect(routes()).toMatch(learned);
    expect(settings()).toEqual(['01', '01', '11', '00']);
  });
});
