import { expect, test } from 'vitest';
import { readSetupRequest } from '../../src/agents/database-setup.ts';

const REQUEST = {
  node: 'n1',
  engine: 'postgres',
  resource: 'pg-2.a',
  step: 'check',
  parameters: { settings: "a='x;y'\nb=\\", hba: '' },
};

test('a request keeps the text of its parameters', () => {
  expect(readSetupRequest(REQUEST)).toEqual(REQUEST);
});

test.each([
  { node: '' },
  { step: undefined },
  { engine: 'mysql' },
  { resource: '../pg' },
  { resource: 'pg\n' },
  { resource: '-pg' },
  { parameters: undefined },
  { parameters: null },
  { parameters: 'a=1' },
  { parameters: ['a'] },
  { parameters: { port: 5432 } },
  { parameters: { 'a=b': '' } },
  { parameters: { CRM_meta_on_node: 'n2' } },
])('refuses a request with %o', (change) => {
  expect(() => readSetupRequest({ ...REQUEST, ...change })).toThrow(
    expect.objectContaining({ code: 'REQUEST_INVALID' }),
  );
});
