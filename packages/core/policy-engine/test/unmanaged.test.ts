import type { Constraint } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { cluster, operation, primitive, started } from './small-cluster.ts';
import { HOLDFAST, PACEMAKER } from './transition-queries.ts';

const AFTER_BASE: Constraint = {
  kind: 'order',
  id: 'base-then-web',
  first: 'base',
  then: 'web',
  sets: [],
};
const WITH_BASE: Constraint = {
  kind: 'colocation',
  id: 'web-with-base',
  resource: 'web',
  withResource: 'base',
  score: 'INFINITY',
  sets: [],
};
const FAILED = [...started('base'), operation('base', 'monitor', 3, 1, 0)];

function decisions(managed: boolean, second: ReturnType<typeof started> = []): string[] {
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { base: FAILED, web: started('web') } },
      { name: 'n2', histories: { base: second, web: [operation('web', 'monitor', 1, 7, 7)] } },
    ],
    resources: [primitive('base', managed ? {} : { 'is-managed': 'false' }), primitive('web')],
    constraints: [AFTER_BASE, WITH_BASE],
  });
  return computeTransition(input).decisions.map(({ verb, subject }) => `${verb} ${subject}`);
}

describe('the dependent of a failed resource', () => {
  test('restarts when that resource is recovered', () => {
    expect(decisions(true)).toEqual(['Recover base', 'Restart web']);
  });

  test('keeps running when that resource is unmanaged, even if it is multiply active', () => {
    expect(decisions(false)).toEqual([]);
    expect(decisions(false, started('base'))).toEqual([]);
  });
});

test('reschedules the monitor of an unmanaged, multiply active resource only in Pacemaker mode', () => {
  const monitor = { name: 'monitor', attributes: { interval: '10s', timeout: '20s' }, params: [], meta: [] };
  const meta = { 'is-managed': 'false', 'multiple-active': 'stop_unexpected' };
  const result = {
    ...operation('a', 'monitor', 3),
    id: 'a_monitor_10000',
    operationKey: 'a_monitor_10000',
    intervalMs: 10_000,
    // This digest covers only the timeout.
    opDigest: '4811cef7f7f94e3a35a70be7916cb2fd',
  };
  const histories = { a: [...started('a'), result] };
  const nodes = [
    { name: 'n1', histories },
    { name: 'n2', histories },
  ];
  const input = cluster({ nodes, resources: [primitive('a', meta, { operations: [monitor] })] });
  const monitored = (options = PACEMAKER) =>
    computeTransition(input, options).graph.synapses.map(({ action }) => action.operationKey);
  expect(monitored()).toEqual(['a_monitor_10000']);
  expect(monitored(HOLDFAST)).toEqual([]);
});
