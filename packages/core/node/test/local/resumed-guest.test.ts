import { CrmCluster, type InMemoryHost, type TimelessInput } from '@holdfast/in-memory-cluster';
import { OP_STATUS } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const HEARTBEAT_MS = 200;

/** Freezes a host that runs `web` until the others have taken the service over. Returns the name of that host. */
function frozenBeyondFailover(cluster: CrmCluster, role: 'leader' | 'follower'): string {
  const leader = cluster.leader()?.name;
  const stale = [...cluster.hosts.keys()].find((name) => (name === leader) === (role === 'leader')) ?? '';
  cluster.load(`primitive web ocf:test:Dummy\nlocation home web 100: ${stale}`, 5000);
  expect(cluster.where('web')).toEqual([stale]);
  cluster.freeze(stale);
  expect(cluster.run(120_000, () => cluster.where('web').length === 2)).toBe(true);
  return stale;
}

const watched = () => new CrmCluster('property fencing-watchdog-timeout=10s');

describe.each(['leader', 'follower'] as const)(
  'a %s whose clocks stood still beyond the failover',
  (role) => {
    test('stops its services after its first heartbeat', () => {
      const cluster = watched();
      const stale = frozenBeyondFailover(cluster, role);
      cluster.thaw(stale);
      expect(cluster.run(HEARTBEAT_MS + 50, () => !cluster.where('web').includes(stale))).toBe(true);
      expect(cluster.run(5000, () => cluster.host(stale).exit !== undefined)).toBe(true);
      expect(cluster.where('web')).toHaveLength(1);
    });

    test('does so without the log, if it reaches only a follower', () => {
      const cluster = watched();
      const stale = frozenBeyondFailover(cluster, role);
      const successor = [...cluster.hosts.values()].find(
        ({ name, node }) => name !== stale && node?.inspect().role === 'leader',
      );
      cluster.cut(stale, successor?.name ?? '');
      cluster.thaw(stale);
      expect(cluster.run(HEARTBEAT_MS + 50, () => !cluster.where('web').includes(stale))).toBe(true);
    });

    test('does nothing else while it stops them, and lets no agent wait for a leader', () => {
      const cluster = watched();
      const stale = frozenBeyondFailover(cluster, role);
      cluster.slow.set(`${stale} stop web`, 3000);
      cluster.thaw(stale);
      cluster.run(HEARTBEAT_MS + 50);
      const senders = new Set<string>();
      cluster.encode = ({ name }, envelope) => {
        senders.add(name);
        return envelope;
      };
      const answer = cluster.answers.get(cluster.request(stale, { kind: 'configuration' }));
      expect(answer).toMatchObject({ ok: false, error: { code: 'NO_LEADER' } });
      expect(cluster.run(4000, () => cluster.host(stale).exit !== undefined)).toBe(true);
      expect([senders.has(stale), cluster.where('web').includes(stale)]).toEqual([false, false]);
    });

    test('rejoins with its next incarnation', () => {
      const cluster = watched();
      const stale = frozenBeyondFailover(cluster, role);
      cluster.thaw(stale);
      cluster.run(5000, () => cluster.host(stale).exit !== undefined);
      cluster.boot(stale);
      expect(cluster.run(60_000, () => cluster.where('web').join() === stale)).toBe(true);
      expect(cluster.logged('fenced-alive')).toHaveLength(1);
    });
  },
);

/** A cluster on whose hosts a cancelled operation takes seconds to end, as one that ignores SIGTERM does. */
class SlowCancellations extends CrmCluster {
  override feed(host: InMemoryHost, input: TimelessInput): void {
    if (input.kind === 'agentResult' && input.result.opStatus === OP_STATUS.cancelled)
      this.after(2000 + 700 * (input.result.runId % 4), () => super.feed(host, input));
    else super.feed(host, input);
  }
}

test('monitors that take turns do not hold up the stops', () => {
  const ids = ['a', 'b', 'c', 'd', 'e', 'f'];
  const resources = ids.map((id) => `primitive ${id} ocf:test:Dummy op monitor interval=1s`);
  const cluster = new SlowCancellations(`property fencing-watchdog-timeout=30s
${resources.join('\n')}\ngroup all ${ids.join(' ')}\nlocation home all 100: n3`);
  for (const [at, id] of ids.entries()) cluster.slow.set(`n3 monitor ${id}`, 5000 + 700 * at);
  cluster.run(30_000);
  cluster.freeze('n3');
  expect(cluster.run(120_000, () => cluster.where('c').length === 2)).toBe(true);
  cluster.isolate('n3');
  cluster.thaw('n3');
  // All monitors are running again when the node learns of its fencing.
  cluster.run(1500);
  cluster.cuts.clear();
  expect(cluster.run(25_000, () => cluster.host('n3').active.size === 0)).toBe(true);
  expect(cluster.host('n3').boots).toBe(1);
});
