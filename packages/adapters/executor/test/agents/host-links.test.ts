import { expect, test } from 'vitest';
import { HostLinks } from '../../src/index.ts';

const DEAD = ['UP', 'NO-CARRIER'];
const link = (ifname: string, flags: string[], more: object = {}) => ({ ifname, flags, ...more });
const on = (local: string, prefixlen: number) => ({ addr_info: [{ local, prefixlen }] });
const kind = (info_kind: string) => ({ linkinfo: { info_kind } });

const LINKS = [
  link('eth0', ['UP'], on('10.0.0.1', 24)),
  link('eth1', DEAD, on('10.0.1.1', 24)),
  link('eth2', [], on('fd00::1', 64)),
  link('eth3', DEAD, on('10.0.0.2', 24)),
  link('tun0', DEAD, kind('tun')),
  link('virbr0', DEAD, kind('bridge')),
  link('vnet0', DEAD, { ...kind('tun'), master: 'virbr0' }),
  link('br0', DEAD, kind('bridge')),
  link('eth4', DEAD, { master: 'br0' }),
];

test.each([
  ['10.0.1.9', undefined, 'the interface eth1 has no link'],
  ['10.0.1.9', 'eth0', undefined],
  ['10.0.0.9', 'eth1:web', 'the interface eth1 has no link'],
  ['fd00::9', undefined, 'the interface eth2 is down'],
  ['10.0.0.9', undefined, undefined],
  ['10.0.0.2', undefined, 'the interface eth3 has no link'],
  ['10.9.9.9', undefined, undefined],
  ['10.9.9.9', 'tun0', undefined],
  ['10.9.9.9', 'virbr0', undefined],
  ['10.9.9.9', 'br0', 'the interface br0 has no link'],
  ['web.example', undefined, undefined],
])('%s on %s has the problem %s', (address, nic, problem) => {
  expect(HostLinks.from({ code: 0, stdout: JSON.stringify(LINKS) })?.problemOf(address, nic)?.reason).toBe(
    problem,
  );
});

test.each([{ stdout: '[]' }, { code: 0, stdout: '[{"ifn' }])('%j is no answer', (result) => {
  expect(HostLinks.from(result)).toBeUndefined();
});
