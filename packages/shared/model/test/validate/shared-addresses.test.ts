import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { validateConfiguration } from '../../src/index.ts';

/** Returns the duplicate-address warnings for a configuration in crm syntax. */
function addressWarnings(...lines: readonly string[]): string[] {
  return validateConfiguration(readConfiguration(lines.join('\n')))
    .warnings.map(({ problem }) => problem)
    .filter((problem) => problem.includes('same IP address'));
}

const address = (id: string, ip: string, agent = 'ocf:heartbeat:IPaddr2') =>
  `primitive ${id} ${agent} params ip=${ip}`;
const A = address('a', '10.0.0.5');
const BOTH = 'a and b have the same IP address (10.0.0.5); only one of them can use it';

test.each([
  ['identical strings', [A, address('b', '10.0.0.5')]],
  ['with a prefix length', [A, address('b', '10.0.0.5/24')]],
  ['another agent', [A, address('b', '10.0.0.5', 'ocf:holdfast:vip')]],
  ['in a set', [A, 'primitive b ocf:holdfast:addresses params addresses="10.0.0.4; 10.0.0.5/24 dev eth0"']],
  ['the older agent', [A, address('b', '10.0.0.5', 'ocf:heartbeat:IPaddr')]],
  ['from a template', ['rsc_template t ocf:heartbeat:IPaddr2 params ip=10.0.0.5', 'primitive b @t', A]],
  ['from a group', [A, 'primitive b ocf:heartbeat:IPaddr2', 'group g b params ip=10.0.0.5']],
  [
    'inside one group',
    [A, address('b', '10.0.0.5'), 'group g a b', 'primitive c Dummy', 'colocation x -inf: g c'],
  ],
  ['colocated', [A, address('b', '10.0.0.5'), 'colocation x inf: a b']],
])('warns about two resources with the same address: %s', (_how, lines) => {
  expect(addressWarnings(...lines)).toHaveLength(1);
  expect([BOTH, BOTH.replace('a and b', 'b and a')]).toContain(addressWarnings(...lines)[0]);
});

test('treats all notations of an IPv6 address as equal', () => {
  const other = address('b', '2001:DB8:0:0::0005/64');
  expect(addressWarnings(address('a', '2001:db8::5'), other)).toEqual([
    expect.stringContaining('2001:db8::5'),
  ]);
  expect(addressWarnings(address('a', 'fe80::1%eth0'), address('b', 'fe80::1%eth1'))).toEqual([]);
});

test.each([
  ['different addresses', [A, address('b', '10.0.0.50')]],
  ['a clone', [A, 'clone c a meta clone-max=2']],
  [
    'the real servers of direct routing',
    [A, `${address('b', '10.0.0.5')} nic=lo cidr_netmask=32`, 'clone c b'],
  ],
  ['the direct-server agent', [A, address('b', '10.0.0.5', 'ocf:holdfast:direct-server'), 'clone c b']],
  ['a pool behind its address', [A, 'primitive b ocf:holdfast:pool params ip=10.0.0.5 port=80']],
  ['anti-colocated', [A, address('b', '10.0.0.5'), 'colocation x -inf: a b']],
  ['anti-colocated through a parent', [A, address('b', '10.0.0.5'), 'clone c b', 'colocation x -inf: a c']],
  ['an address set by a rule', [A, 'primitive b ocf:heartbeat:IPaddr2 params rule #uname eq n1 ip=10.0.0.5']],
])('does not warn for the case: %s', (_what, lines) => {
  expect(addressWarnings(...lines)).toEqual([]);
});

test('two pools may share an address but not a port on it', () => {
  const pool = (id: string, more: string) => `primitive ${id} ocf:holdfast:pool params ip=10.0.0.5 ${more}`;
  expect(addressWarnings(pool('a', 'port=80'), pool('b', 'port=443'))).toEqual([]);
  expect(addressWarnings(pool('a', 'port=53'), pool('b', 'port=53 protocol=udp'))).toEqual([]);
  expect(addressWarnings(pool('a', 'port="80,443"'), pool('b', 'port="443 80"'))).toHaveLength(1);
});
