import { CrmCluster, FENCING, NODES } from '@holdfast/in-memory-cluster';
import { expect, test, vi } from 'vitest';
import { Consensus } from '../../../consensus/src/consensus.ts';

test('a leader whose log refuses the loss of a node waits, and records it afterwards', () => {
  const cluster = new CrmCluster(FENCING);
  const lost = NODES.find((name) => name !== cluster.leader()?.name) ?? '';
  const refusal = vi
    .spyOn(Consensus.prototype, 'propose')
    .mockReturnValue({ ok: false, reason: 'transferring' });
  cluster.kill(lost, true);
  cluster.run(15_000, () => refusal.mock.calls.length > 2);
  expect(refusal).toHaveBeenCalled();
  refusal.mockRestore();
  expect(cluster.logged('unsettled')).toEqual([]);
  expect(cluster.run(2000, () => cluster.logged('member-lost').length > 0)).toBe(true);
});
