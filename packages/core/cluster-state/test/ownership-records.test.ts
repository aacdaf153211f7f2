import { expect, test } from 'vitest';
import { OwnershipRecords } from '../src/replicated/ownership-records.ts';
import { neverRan } from '../src/reports/never-ran.ts';

const MEMBER = { name: 'n1', featureLevel: 5 };

function history(id: string) {
  return { id, type: 'Dummy', class: 'ocf', provider: 'test', operations: [] };
}

test('a resource counts as having run on a node if any instance or role was granted there since boot', () => {
  const ownershipRecords = new OwnershipRecords();
  const ran = (id: string) => !neverRan({ ownershipRecords }, MEMBER, { bootSince: 3 }, history(id));
  ownershipRecords.add(1, { instance: 'db:1', node: 'n1', incarnation: 3 });
  ownershipRecords.add(2, { instance: 'db#promoted', node: 'n1', incarnation: 4 });
  ownershipRecords.add(3, { instance: 'web', node: 'n1', incarnation: 2 });
  ownershipRecords.add(4, { instance: 'vip', node: 'n2', incarnation: 3 });
  expect(['db', 'db:0', 'web', 'vip'].map(ran)).toEqual([true, true, false, false]);
  ownershipRecords.remove({ instance: 'db:1', node: 'n1', incarnation: 3 });
  expect(ran('db:1')).toBe(true);
  ownershipRecords.releaseNode('n1', 4);
  expect(ran('db:1')).toBe(false);
  ownershipRecords.restore([['db:2', [{ node: 'n1', incarnation: 3 }]]]);
  expect(['db', 'vip'].map(ran)).toEqual([true, false]);
});

test("checking a resource in a node's report does not scan all ownership records", () => {
  // Regression test: with ten nodes and a thousand resources, the scan made each new leader miss its heartbeats.
  const ownershipRecords = new OwnershipRecords();
  const ids = Array.from({ length: 20_000 }, (_, at) => `d${at}`);
  for (const [at, instance] of ids.entries())
    ownershipRecords.add(at, { instance, node: 'n2', incarnation: 1 });
  const before = process.threadCpuUsage();
  const found = ids.filter((id) => !neverRan({ ownershipRecords }, MEMBER, { bootSince: 1 }, history(id)));
  const { user } = process.threadCpuUsage(before);
  expect(found).toEqual([]);
  // This takes about 10 ms. A scan of all records takes half a minute.
  expect(user / 1000).toBeLessThan(2000);
});
