import { CrmCluster } from '@holdfast/in-memory-cluster';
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
