import { expect, it } from 'vitest';
import { hostHeaderMatcher } from '../../src/server/host-header.ts';

it.each([
  ['Page.Example.com:7430', 'page.example.com:7430'],
  ['[2001:DB8:0:0::1]:7430', '[2001:db8::1]:7430'],
  ['page.example.com:443', 'page.example.com'],
  ['10.0.0.1:7430', '10.0.0.1:7430'],
])('the dashboard at %s accepts the Host header %s that browsers send', (address, host) => {
  const isOwn = hostHeaderMatcher(address);
  expect([host, address, 'evil.example', 'evil.example:7430', ''].map(isOwn)).toEqual([
    true,
    true,
    false,
    false,
    false,
  ]);
});
