import type { NodeReport, TypedEvent } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterOf, node, statusOf } from '../../metrics/test/cluster-fixtures.ts';
import { LeaderlessWatch } from '../src/leaderless-watch.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watchFrom(self: string) {
  const told: string[] = [];
  let leader: string | null = 'n1';
  let nodes: readonly NodeReport[] = [];
  const seen = {
    ...clusterOf({ status: statusOf({}) }),
    self,
    request: async () => ({ ok: true as const, value: statusOf({ leader, nodes }) }),
  };
  const raise = ({ node: name, fields }: { node: string; fields: Readonly<Record<string, string>> }) =>
    void told.push(`${name} ${fields.desc}`);
  const watch = new LeaderlessWatch({ seen, raise });
  const change = async (next: string | null, states: readonly NodeReport[], waitMs: number) => {
    leader = next;
    nodes = states;
    const fields = { leader, term: 1 };
    watch.onEvent({ event: 'leader-changed', fields, atMs: 0, level: 'info', message: '' } as TypedEvent);
    await vi.advanceTimersByTimeAsync(waitMs);
  };
  return { told, change };
}

const ISOLATED = [node('n1'), node('n2', { state: 'unknown' }), node('n3', { state: 'unknown' })];
const ALL = [node('n1'), node('n2'), node('n3', { incarnation: 2 })];

test('without quorum, one remaining node alerts on missing nodes and on their return', async () => {
  const { told, change } = watchFrom('n1');
  await change(null, ISOLATED, 9_000);
  expect(told).toEqual([]);
  await change(null, ISOLATED, 11_000);
  expect(told).toEqual(['n2 lost', 'n3 lost']);
  // n3 has a new incarnation, so the leader has already sent the alert for its return.
  await change('n2', ALL, 11_000);
  expect(told.slice(2)).toEqual(['n2 member']);
});

test('an election causes no alert, and only the first remaining node sends alerts', async () => {
  const first = watchFrom('n1');
  await first.change(null, ISOLATED, 1_000);
  await first.change('n2', ALL, 60_000);
  expect(first.told).toEqual([]);
  const second = watchFrom('n2');
  await second.change(null, [node('n1'), node('n2'), node('n3', { state: 'unknown' })], 60_000);
  expect(second.told).toEqual([]);
});

test('a non-voter that is first by name leaves the alerts to a voter', async () => {
  const { told, change } = watchFrom('n1');
  await change(null, [node('n1', { voter: false }), node('n2'), node('n3', { state: 'unknown' })], 11_000);
  expect(told).toEqual([]);
});
