import { EMPTY_CONFIGURATION, type Primitive, validateConfiguration } from '@holdfast/model';
import { expect, test } from 'vitest';

test.each([
  ['one\ntwo', 1],
  ['one\r', 1],
  ['a:b\\c d', 0],
])('the replication password %j of PostgreSQL has %i errors', (value, count) => {
  const pg: Primitive = {
    kind: 'primitive',
    id: 'pg',
    class: 'ocf',
    provider: 'holdfast',
    type: 'postgres',
    params: [
      { id: 'pg-params', rules: [], pairs: [{ id: 'pg-secret', name: 'replication_password', value }] },
    ],
    meta: [],
    utilization: [],
    operations: [],
  };
  const { errors } = validateConfiguration({ ...EMPTY_CONFIGURATION, resources: [pg] });
  expect(errors.map(({ problem }) => problem)).toEqual(
    Array(count).fill(expect.stringContaining('line break')),
  );
});
