import { networkInterfaces } from 'node:os';
import type { DaemonReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import { requireLocalAddress } from '../../src/cluster/daemon-settings-file.ts';
import { isSettled } from '../../src/cluster/prepare-machine.ts';

const report = (state: DaemonReport['state'], addresses = ['10.0.0.1:7420']): DaemonReport =>
  ({ name: 'a', state, addresses }) as unknown as DaemonReport;

test('a cluster member keeps its configuration, whatever name or addresses are given', () => {
  expect(isSettled(report('member'), { name: 'b', addresses: ['10.0.0.9'] })).toBe(true);
});

test('a waiting daemon needs no reconfiguration if it already has the requested name and addresses', () => {
  expect(isSettled(report('waiting'), {})).toBe(true);
  expect(isSettled(report('waiting'), { name: 'a', addresses: ['10.0.0.1'] })).toBe(true);
  expect(isSettled(report('waiting', ['[fd00::1]:7420']), { addresses: ['fd00::1'] })).toBe(true);
  expect(isSettled(report('waiting'), { name: 'b' })).toBe(false);
  expect(isSettled(report('waiting'), { addresses: ['10.0.0.2'] })).toBe(false);
  expect(isSettled(report('waiting'), { addresses: ['10.0.0.1', '10.0.1.1'] })).toBe(false);
});

test('a local address is accepted in any notation', () => {
  const own = Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address));
  for (const each of [...own, ...(own.includes('::1') ? ['0:0::1', '[::1]:7420'] : [])])
    expect(() => requireLocalAddress(each)).not.toThrow();
  expect(() => requireLocalAddress('203.0.113.77')).toThrow(/is not an address of this host/);
});
