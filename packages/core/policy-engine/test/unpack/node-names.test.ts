import type { Constraint, Rule } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { location } from '../constraints.ts';
import { cluster, primitive } from '../small-cluster.ts';

/** Returns the node on which the only resource starts. */
function startsOn(names: readonly string[], ...constraints: Constraint[]): string | undefined {
  const nodes = names.map((name) => ({ name }));
  const { decisions } = computeTransition(cluster({ nodes, resources: [primitive('a')], constraints }));
  return decisions[0]?.toNode;
}

test('a location constraint names its node in any case', () => {
  expect(startsOn(['db1', 'db2'])).toBe('db1');
  expect(startsOn(['db1', 'db2'], location('a', 'DB1', '-INFINITY'))).toBe('db2');
  expect(startsOn(['DB1', 'DB2'], location('a', 'db2', '100'))).toBe('DB2');
});

test('a rule on #uname names its node in any case', () => {
  const rule: Rule = {
    kind: 'rule',
    score: '-INFINITY',
    expressions: [{ kind: 'attribute', attribute: '#uname', operation: 'eq', value: 'DB1' }],
  };
  const ban: Constraint = { kind: 'location', id: 'l', resource: 'a', sets: [], rules: [rule] };
  expect(startsOn(['db1', 'db2'], ban)).toBe('db2');
});

test.each(['db', 'DB'])('the exact name %s wins over one that differs only in case', (name) => {
  expect(startsOn(['db', 'DB'], location('a', name, '100'))).toBe(name);
});
