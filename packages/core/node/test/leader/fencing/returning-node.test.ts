import { Consensus } from '@holdfast/consensus';
import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';

/** Returns a cluster in which a follower runs `web`. */
function start() {
  const cluster = new CrmCluster(FENCING);
  const follower = NODES.find((name) => name !== cluster.leader()?.name) ?? '';
  cluster.load(`${service('web')}\nlocation home web 100: ${follower}`);
  const isOnline = () =>
    cluster
      .status()
      .nodes.some((node) => node.name === follower && node.incarnation > 1 && node.state === 'online');
  return { cluster, follower, isOnline };
}

test('the time for which a node was down is not blamed on its disk or its link', () => {
  const { cluster, follower, isOnline } = start();
  cluster.kill(follower, true);
  cluster.run(30_000);
  // The node catches up only some time after its first heartbeats.
  const untilMs = cluster.nowMs + 2500;
  cluster.decode = ({ name }, envelope) =>
    name === follower && cluster.nowMs < untilMs
      ? { ...envelope, parts: envelope.parts.filter(({ kind }) => kind !== 'consensus') }
      : envelope;
  cluster.boot(follower);
  const codes = new Set<string>();
  const hasReturned = cluster.run(10_000, () => {
    for (const { code } of warningsOf(cluster.status())) codes.add(code);
    return isOnline();
  });
  expect(hasReturned).toBe(true);
  expect([...codes].filter((code) => code.endsWith('_STALLED'))).toEqual([]);
});

test('a resource is not shown as stopped while a restarted daemon probes it', () => {
  const { cluster, follower, isOnline } = start();
  cluster.slow.set(`${follower} monitor web`, 2000);
  cluster.kill(follower, false);
  cluster.boot(follower);
  const roles = new Set<string | undefined>();
  cluster.run(10_000, () => {
    roles.add(cluster.resource('web')?.role);
    return isOnline();
  });
  expect([...roles].sort()).toEqual(['Started', 'Unknown']);
  expect(cluster.resource('web')).toMatchObject({ role: 'Started', nodes: [follower] });
});

test('a restarted node comes online although the log has refused the record of its probes', () => {
  const { cluster, follower, isOnline } = start();
  const { propose } = Consensus.prototype;
  let untilMs: number | undefined;
  const spy = vi.spyOn(Consensus.prototype, 'propose');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: Consensus, proposals, nowMs) {
    if (JSON.stringify(proposals).includes('"kind":"probed"')) untilMs ??= nowMs + 1000;
    return nowMs < (untilMs ?? 0)
      ? { ok: false, reason: 'transferring' }
      : propose.call(this, proposals, nowMs);
  });
  cluster.kill(follower, false);
  cluster.boot(follower);
  expect(cluster.run(10_000, isOnline)).toBe(true);
  expect(untilMs).toBeDefined();
});
