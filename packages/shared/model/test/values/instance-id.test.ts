import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { hasPort, hostOfAddress, instanceSuffixOf, resourceIdOf, withoutPort } from '../../src/index.ts';

it.each([
  ['web:0', 'web', '0'],
  ['web:012', 'web', '012'],
  ['web:1:2', 'web:1', '2'],
  ['web', 'web', undefined],
  ['web1', 'web1', undefined],
  ['web:', 'web:', undefined],
  ['web:1a', 'web:1a', undefined],
  ['12', '12', undefined],
  ['', '', undefined],
])('"%s" is resource "%s" with instance number %s', (id, resource, suffix) => {
  expect([resourceIdOf(id), instanceSuffixOf(id)]).toEqual([resource, suffix]);
});

it('the instance number is a colon and digits at the end of any id', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'a:09/;\n') }), (id) => {
      expect(resourceIdOf(id)).toBe(id.replace(/:\d+$/, ''));
      expect(instanceSuffixOf(id)).toBe(/:(\d+)$/.exec(id)?.[1]);
    }),
  );
});

it.each([
  ['10.0.0.1:7400', true, '10.0.0.1', '10.0.0.1'],
  ['[fd00::1]:7400', true, '[fd00::1]', 'fd00::1'],
  ['[fd00::1]', false, '[fd00::1]', 'fd00::1'],
  ['n1', false, 'n1', 'n1'],
])('the port of %s is separated from its host', (address, ...expected) => {
  expect([hasPort(address), withoutPort(address), hostOfAddress(address)]).toEqual(expected);
});
