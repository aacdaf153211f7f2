import type { OperationDefinition } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { cluster, operation, primitive, started, stopped } from '../small-cluster.ts';

const monitor = (id: string, interval: string, more: Record<string, string> = {}): OperationDefinition => ({
  id,
  name: 'monitor',
  attributes: { interval, ...more },
  params: [],
  meta: [],
});

function keys(input: ReturnType<typeof cluster>): string[] {
  return computeTransition(input)
    .graph.synapses.map(({ action }) => action.operationKey)
    .filter((key) => key.includes('monitor'));
}

const nodes = [{ name: 'n1', histories: { a: stopped('a') } }];

describe('recurring operations', () => {
  test('schedules neither of two operations with the same name and interval, whatever their roles', () => {
    const operations = [
      monitor('one', '5', { role: 'Promoted' }),
      monitor('two', '5'),
      monitor('three', '7'),
    ];
    expect(keys(cluster({ nodes, resources: [primitive('a', {}, { operations })] }))).toEqual([
      'a_monitor_7000',
    ]);
  });

  test('schedules no Stopped-role monitor on a node where an unmanaged resource is active', () => {
    const operations = [monitor('one', '5', { role: 'Stopped' })];
    const on = (...names: string[]) => names.map((name) => ({ name, histories: { a: started('a') } }));
    const planned = (meta: Record<string, string>) =>
      keys(cluster({ nodes: on('n1', 'n2'), resources: [primitive('a', meta, { operations })] }));
    expect(planned({ 'is-managed': 'false' })).toEqual([]);
    expect(planned({})).toEqual(['a_monitor_5000']);
  });

  test("a resource's operation overrides a template operation of the same name and role, whatever the interval", () => {
    const { kind: _, ...base } = primitive('t', {}, { operations: [monitor('t-monitor', '10')] });
    const own = primitive('a', {}, { template: 't', operations: [monitor('a-monitor', '20')] });
    const input = cluster({ nodes, resources: [own] });
    const configuration = { ...input.configuration, templates: [{ ...base, kind: 'template' as const }] };
    expect(keys({ ...input, configuration })).toEqual(['a_monitor_20000']);
  });

  test('an active monitor sets recheck-by from rules in the operation defaults, even if it overrides them', () => {
    const operations = [monitor('one', '10', { timeout: '20' })];
    // This is the digest of no parameters and a timeout of 20 s, so the definition counts as unchanged.
    const opDigest = '4811cef7f7f94e3a35a70be7916cb2fd';
    const running = [...started('a'), { ...operation('a', 'monitor', 9), intervalMs: 10_000, opDigest }];
    const input = cluster({
      nodes: [{ name: 'n1', histories: { a: running } }],
      resources: [primitive('a', {}, { operations })],
    });
    const until = { kind: 'date', operation: 'lt', end: '2030-01-01 00:00:00Z' } as const;
    const rules = [{ kind: 'rule', booleanOp: 'and', expressions: [until] }] as const;
    const operationDefaults = [{ rules, pairs: [{ name: 'timeout', value: '60' }] }];
    const configuration = { ...input.configuration, operationDefaults };
    const { graph } = computeTransition({ ...input, configuration });
    expect(graph.synapses).toEqual([]);
    expect(graph.header['recheck-by']).toBe('1893456000');
  });
});
