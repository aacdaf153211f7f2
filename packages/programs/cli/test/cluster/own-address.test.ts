import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { LocalAddress } from '../../src/cluster/local-addresses.ts';
import { firstOwnAddress, ownAddressTowards } from '../../src/cluster/own-address.ts';

/** Parses addresses of the form `ADDRESS/LENGTH [INTERFACE [PROPERTY]]`, separated by commas. */
function host(text: string): LocalAddress[] {
  return text.split(', ').map((each) => {
    const [address = '', length, name = 'eth0', property] = each.split(/[/ ]/);
    const isDynamic = property === 'dynamic';
    const unfit = (isDynamic ? undefined : property) as LocalAddress['unfit'];
    return { address, prefixLength: Number(length), interface: name, isDynamic, unfit };
  });
}

const ROUTE = { interface: 'eth0', gateway: '10.0.0.254' };
const REFUSAL = /cannot tell .* virtual IP.*--address IP/;

describe('the first node of a cluster', () => {
  test.each([
    ['10.0.1.1/24 eth1, fd00::1/64, 10.0.0.1/24', '10.0.0.1'],
    ['10.0.0.1/32, fd00::1/64', '10.0.0.1'],
    ['10.0.0.100/32, 10.0.0.1/24', '10.0.0.1'],
    ['10.0.0.100/24 eth0 labelled, 10.0.0.1/24', '10.0.0.1'],
    ['192.0.2.100/24, 10.0.0.1/24, 10.0.0.100/24 eth0 secondary', '10.0.0.1'],
  ])('with %s and a default route uses %s', (addresses, expected) => {
    expect(firstOwnAddress(host(addresses), ROUTE)).toBe(expected);
  });

  test.each([
    ['172.17.0.1/16 docker0, fd00::1/64', 'fd00::1'],
    ['10.0.0.100/32, fd00::1/64', 'fd00::1'],
    ['fd00::100/128, fd00::1/64', 'fd00::1'],
    ['fd00::100/64 eth0 deprecated, fd00::9/64 eth0 temporary, fd00::1/64', 'fd00::1'],
    ['fd00::100/128, fd00::1/128 eth0 dynamic', 'fd00::1'],
    ['fd00::1/64 eth0 dynamic, 2001:db8::1/64 eth0 dynamic', 'fd00::1'],
  ])('with %s and no default route uses %s', (addresses, expected) => {
    expect(firstOwnAddress(host(addresses), undefined)).toBe(expected);
  });

  test.each([
    'fd00::100/64, fd00::1/64',
    'fd01::100/64, fd00::1/64',
    'fd00::100/64, fd00::1/64 eth0 dynamic',
    'fd00::100/128, 172.17.0.1/16 docker0',
    'fd00::100/128, fd00::1/64 eth0 tentative',
    '10.0.0.1/32, 10.0.0.100/32, 10.0.1.1/24 eth1',
  ])('with %s does not guess', (addresses) => {
    expect(() => firstOwnAddress(host(addresses), ROUTE)).toThrow(REFUSAL);
  });
});

describe('a joining node whose kernel prefers the first address', () => {
  const towards = (addresses: string, target: string) => {
    const all = host(addresses);
    return ownAddressTowards(all, { source: all[0]!.address, target });
  };

  test.each([
    ['10.0.0.1/32 wg0, 10.0.1.1/16', '10.0.0.2', '10.0.0.1'],
    ['10.0.0.100/24 eth0 secondary, 10.0.0.1/24', '10.0.0.2', '10.0.0.1'],
    ['fd00::100/128, fd00::1/64', 'fd00::2', 'fd00::1'],
    ['fd00::1/64, fd01::1/64', 'fd00::2', 'fd00::1'],
  ])('with %s reaches %s from %s', (addresses, target, expected) => {
    expect(towards(addresses, target)).toBe(expected);
  });

  test.each([
    ['fd00::100/64, fd00::1/64', 'fd00::2'],
    ['fd00::100/64, fd00::1/128 eth0 dynamic', 'fd00::2'],
    ['fd00::100/64 eth0 deprecated', 'fd00::2'],
    ['10.0.0.100/24 vrrp.51, 10.0.0.1/24', '10.0.0.2'],
  ])('with %s does not guess its address towards %s', (addresses, target) => {
    expect(() => towards(addresses, target)).toThrow(REFUSAL);
  });
});

const hasNamespaces = spawnSync('unshare', ['--net', 'ip', 'link']).status === 0;
if (!hasNamespaces) console.log('skipped: addresses in a network namespace need root, unshare and ip');

describe.skipIf(!hasNamespaces)("the kernel's addresses", () => {
  const source = join(import.meta.dirname, '../../src/cluster');
  const program = `
    import { defaultRoute, localAddresses, routeTowards } from '${source}/local-addresses.ts';
    const [all, route, towards] = [localAddresses(), defaultRoute(), await routeTowards('[fd00::2]:7420')];
    console.log(JSON.stringify({ all, route, towards }));`;
  const script = `
    ip link add eth0 type veth peer name peer; ip link set peer up; ip link set eth0 up
    until ip link show eth0 | grep -q 'state UP'; do sleep 0.05; done
    ip address add 10.0.0.1/24 dev eth0
    ip address add 10.0.0.100/24 dev eth0
    ip address add 10.0.1.100/24 dev eth0 label eth0:1
    ip route add default via 10.0.0.254
    ip address add fd00::1/64 dev eth0 nodad
    ip address add fd00::100/64 dev eth0 nodad
    ip address add fd00::101/64 dev eth0 nodad preferred_lft 0
    ip address add fd01::1/128 dev eth0 nodad valid_lft 600 preferred_lft 600
    echo 1000 > /proc/sys/net/ipv6/conf/eth0/dad_transmits
    ip address add fd00::102/64 dev eth0
    exec "$0" --no-warnings --input-type=module -e "$1"`;

  test('are read with their properties, and two IPv6 addresses in one prefix are both named', () => {
    const args = ['--net', 'sh', '-ec', script, process.execPath, program];
    const output = execFileSync('unshare', args, { encoding: 'utf8', timeout: 60_000 });
    const { all, route, towards } = JSON.parse(output);
    const expected = [
      ...host('10.0.0.1/24, 10.0.0.100/24 eth0 secondary, 10.0.1.100/24 eth0 labelled'),
      ...host('fd00::1/64, fd00::100/64, fd00::101/64 eth0 deprecated, fd00::102/64 eth0 tentative'),
      ...host('fd01::1/128 eth0 dynamic'),
    ];
    expect(new Set(all)).toEqual(new Set(JSON.parse(JSON.stringify(expected))));
    expect(route).toEqual(ROUTE);
    expect(firstOwnAddress(all, route)).toBe('10.0.0.1');
    for (const candidate of ['fd00::1/64 on eth0', 'fd00::100/64 on eth0'])
      expect(() => ownAddressTowards(all, towards)).toThrow(candidate);
  });
});
