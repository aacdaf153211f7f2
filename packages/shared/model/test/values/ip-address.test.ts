import { expect, test } from 'vitest';
import { ipv4Network } from '../../src/index.ts';

test.each([
  ['192.0.2.7/24', '192.0.2.0/24'],
  ['10.37.200.9/19', '10.37.192.0/19'],
  ['198.51.100.77/32', '198.51.100.77/32'],
  ['198.51.100.77/0', '0.0.0.0/0'],
])('the network of %s is %s', (cidr, network) => {
  expect(ipv4Network(cidr)).toBe(network);
});
