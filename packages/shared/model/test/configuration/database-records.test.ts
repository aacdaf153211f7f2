import { describe, expect, test } from 'vitest';
import {
  type AttributeBlock,
  type Configuration,
  EMPTY_CONFIGURATION,
  type Primitive,
  runtimeRecords,
  withRecordsOf,
  withRecordsRenamed,
} from '../../src/index.ts';

function database(id: string, pgdata = '/srv/pg'): Primitive {
  const params = [
    { id: `${id}-params`, rules: [], pairs: [{ id: `${id}-pgdata`, name: 'pgdata', value: pgdata }] },
  ];
  const agent = { class: 'ocf', provider: 'holdfast', type: 'postgres' };
  return { kind: 'primitive', id, ...agent, params, meta: [], utilization: [], operations: [] };
}

function record(id: string, value: string): AttributeBlock {
  const name = `replication-of-${id}`;
  return { id: name, rules: [], pairs: [{ id: `${name}-value`, name, value }] };
}

function configuration(resources: Primitive[], options: AttributeBlock[]): Configuration {
  return { ...EMPTY_CONFIGURATION, resources, options };
}

describe('the replication record of a database', () => {
  const options = [record('old', 'current'), record('new', 'stale')];
  const before = configuration([database('old')], options);

  test('follows a rename and replaces a stale record under the new name', () => {
    const after = withRecordsRenamed(before, configuration([database('new')], options));
    expect(after.options).toEqual([record('new', 'current')]);
  });

  test('follows the restore of a version in which the database had another name', () => {
    const restored = withRecordsOf(before, configuration([database('new')], [record('new', 'older')]));
    expect([...runtimeRecords(restored)]).toEqual([['replication-of-new', 'current']]);
    expect(withRecordsRenamed(before, restored)).toBe(restored);
  });

  test.each([
    ['another data directory', [database('new', '/srv/other')]],
    ['another agent', [{ ...database('new'), type: 'mariadb' }]],
    ['the old resource still alongside it', [database('old'), database('new')]],
  ])('is not renamed if the new resource has %s', (_, resources) => {
    expect(withRecordsRenamed(before, configuration(resources, options)).options).toBe(options);
  });
});
