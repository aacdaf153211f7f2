import { expect, test } from 'vitest';
import { readHostMap } from '../src/index.ts';

test.each([
  ['n1:Shop\\ 1;n2:Shop\\ 2', { n1: 'Shop 1', n2: 'Shop 2' }],
  ['n1:a\\;b n2=c\\:d\\=e', { n1: 'a;b', n2: 'c:d=e' }],
  ['n1:site\\\\vm;n2:2', { n1: 'site\\vm', n2: '2' }],
  ['n1:fe80::1\tN2:2,3', { n1: 'fe80::1', n2: '2,3' }],
  ['n1:1;n2:\\', { n1: '1' }],
])('the host map %s is read as %j', (text, map) => {
  expect(Object.fromEntries(readHostMap(text))).toEqual(map);
});
