import { primitive } from '@holdfast/in-memory-cluster';
import { EMPTY_CONFIGURATION, type Primitive } from '@holdfast/model';
import { expect, test } from 'vitest';
import { withRemoved } from '../../../planning/src/engine-input/removed-resources.ts';
import { OwnershipRecords } from '../../src/replicated/ownership-records.ts';
import { RetiredResources } from '../../src/replicated/retired-resources.ts';

function address(id: string, values: Record<string, string>): Primitive {
  const pairs = Object.entries(values).map(([name, value]) => ({ id: `${id}-${name}`, name, value }));
  return { ...primitive(id), params: [{ id: `${id}-params`, rules: [], pairs }] };
}

/** Returns the generated orderings as "deleted new": the new resource starts after the deleted one stops. */
function orderingsAfter(before: readonly Primitive[], after: readonly Primitive[]): string[] {
  const [old, next] = [before, after].map((resources) => ({ ...EMPTY_CONFIGURATION, resources }));
  const retired = new RetiredResources();
  retired.update(old!, next!, { ownershipRecords: new OwnershipRecords(), members: new Map() });
  const { constraints } = withRemoved(next!, new Map(retired.entries()));
  return constraints.flatMap((each) => (each.kind === 'order' ? [`${each.first} ${each.then}`] : []));
}

test('a deleted service is ordered before its renamed successor, but not before unrelated services', () => {
  const [one, two] = [address('one', { ip: '10.0.0.1', nic: 'eth0' }), address('two', { nic: 'eth0' })];
  const renamed = address('new', { ip: '10.0.0.1', nic: 'eth0' });
  expect(orderingsAfter([one, two], [two])).toEqual([]);
  expect(orderingsAfter([one, two], [two, renamed])).toEqual(['one new']);
  const other = address('two', { nic: 'eth0', cidr_netmask: '24', label: 'a' });
  expect(orderingsAfter([one, two], [other])).toEqual([]);
  const taken = address('two', { ip: '10.0.0.1', nic: 'eth0' });
  expect(orderingsAfter([one, two], [taken])).toEqual(['one two']);
});

test('without parameters, only a newly added resource can be a renamed service', () => {
  const [one, two, three] = ['one', 'two', 'three'].map(primitive) as [Primitive, Primitive, Primitive];
  expect(orderingsAfter([one, two], [two])).toEqual([]);
  expect(orderingsAfter([one, two], [{ ...two, description: 'changed' }])).toEqual([]);
  expect(orderingsAfter([one, two], [two, three])).toEqual(['one three']);
});

test('a resource that was kept stopped to replace the deleted one waits for it to stop', () => {
  const pairs = [{ id: 'r', name: 'target-role', value: 'Stopped' }];
  const [one, two] = [primitive('one'), primitive('two')];
  const ready = { ...two, meta: [{ id: 'm', rules: [], pairs }] };
  expect(orderingsAfter([one, ready], [two])).toEqual(['one two']);
  const group = {
    kind: 'group',
    id: 'g',
    members: [two],
    meta: ready.meta,
    params: [],
  } as unknown as Primitive;
  expect(orderingsAfter([one, group], [two])).toEqual(['one two']);
});

// Regression test: the transition had 250,000 constraints, which made a ten-node cluster lose one leader after another.
test('deleting half of a thousand similar services does not create a constraint for each pair', () => {
  const all = Array.from({ length: 1000 }, (_, at) => primitive(`d${at}`));
  const before = process.threadCpuUsage();
  expect(orderingsAfter(all, all.slice(500))).toEqual([]);
  const { user } = process.threadCpuUsage(before);
  expect(user / 1000).toBeLessThan(100);
});
