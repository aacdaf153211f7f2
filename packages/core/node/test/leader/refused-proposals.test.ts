import { CrmCluster, FENCING, NODES } from '@holdfast/in-memory-cluster';
import { expect, test, vi } from 'vitest';
import { Consensus } from '../../../consensus/src/consensus.ts';

test.each([
  ['the loss', 'member-lost', (cluster: CrmCluster, node: string) => cluster.kill(node, true)],
  [
    'the departure',
    'member-left',
    (cluster: CrmCluster, node: string) =>
      cluster.feed(cluster.host(node), { kind: 'shutdown', timeoutMs: 60_000 }),
  ],
])('a leader whose log refuses %s of a node waits, and records it afterwards', (_, event, remove) => {
  const cluster = new CrmCluster(FENCING);
  const node = NODES.find((name) => name !== cluster.leader()?.name) ?? '';
  const { propose } = Consensus.prototype;
  let refusals = 0;
  const refusal = vi.spyOn(Consensus.prototype, 'propose').mockImplementation(function (
    this: Consensus,
    proposals,
    nowMs,
  ) {
    if (!/"kind":"(lost|left)"/.test(JSON.stringify(proposals))) return propose.call(this, proposals, nowMs);
    refusals++;
    return { ok: false, reason: 'transferring' };
  });
  remove(cluster, node);
  cluster.run(15_000, () => refusals > 2);
  refusal.mockRestore();
  expect(refusals).toBeGreaterThan(2);
  expect(cluster.logged('unsettled')).toEqual([]);
  expect(cluster.run(2000, () => cluster.logged(event).length > 0)).toBe(true);
});
