import type { replication } from '@holdfast/agent-sdk';
import { expect, test } from 'vitest';
import { replicasToList } from '../../shared/mysql-family/semi-sync.ts';

const replica = (node: string): replication.CopyReport => ({ node, role: 'replica', atMs: 1 });
const filtered = (node: string): replication.CopyReport => ({
  ...replica(node),
  incomplete: true,
  trouble: 'it may lack changes because of a binary log filter on m1',
});
const listed = (...reports: replication.CopyReport[]) =>
  replicasToList('m1', 'strict', reports).map(({ node }) => node);

test('strict mode keeps all filtered replicas listed when one of them is the first to acknowledge', () => {
  expect(listed(filtered('m2'), filtered('m3'))).toEqual(['m2', 'm3']);
  expect(listed({ ...filtered('m2'), sync: 'waits' }, filtered('m3'))).toEqual(['m2', 'm3']);
});

test('strict mode does not list a filtered replica beside a complete one', () => {
  expect(listed(replica('m2'), filtered('m3'))).toEqual(['m2']);
});
