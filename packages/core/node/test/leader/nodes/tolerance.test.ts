// @module-tag system

import { CrmCluster, FENCING, NODES, resets, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const PAIR = ['n1', 'n2'];
const WATCHDOG = 'property fencing-watchdog-timeout=5s';

/** Returns a cluster whose service runs on n2, with the given tolerance. */
function tolerant(text: string, nodes = NODES, toleranceMs = 5000): CrmCluster {
  const cluster = new CrmCluster(`${text}\n${service('web')}\nlocation home web 100: n2`, nodes);
  cluster.submit({ kind: 'timing', toleranceMs, origin: 'test' });
  cluster.run(2000);
  expect(cluster.takeOperations()).toContain('n2 start web');
  return cluster;
}

/** Returns how long it takes until the service starts on another node than n2. */
function recoveryMs(cluster: CrmCluster): number {
  const sinceMs = cluster.nowMs;
  expect(cluster.run(60_000, () => cluster.where('web').some((name) => name !== 'n2'))).toBe(true);
  return cluster.nowMs - sinceMs;
}

const SILENCES: Record<string, (cluster: CrmCluster, node: string) => () => void> = {
  pause: (cluster, node) => {
    cluster.pause(node);
    return () => cluster.resume(node);
  },
  cut: (cluster, node) => {
    cluster.isolate(node);
    return () => cluster.cuts.clear();
  },
  'killed daemon': (cluster, node) => {
    cluster.kill(node, false);
    return () => cluster.boot(node);
  },
};

describe.each([
  ['three nodes that stop without quorum', `${FENCING}\nproperty no-quorum-policy=stop`, NODES],
  ['three nodes with watchdogs', WATCHDOG, NODES],
  ['two nodes', FENCING, PAIR],
])('with %s', (_, text, nodes) => {
  test.each(Object.entries(SILENCES))('a %s of 5 s costs nothing on any node', (_name, begin) => {
    const cluster = tolerant(text, nodes);
    for (const node of nodes) {
      const end = begin(cluster, node);
      cluster.run(5000);
      end();
      cluster.run(12_000);
    }
    expect([cluster.fenceRuns, resets(cluster), cluster.takeOperations()]).toEqual([[], [], []]);
    expect(cluster.status().nodes.map(({ state }) => state)).toEqual(nodes.map(() => 'online'));
  });
});

describe('a node that stays silent', () => {
  test.each([[NODES], [PAIR]])('is fenced after the detection timeout if it is off (%j)', (nodes) => {
    const cluster = tolerant(FENCING, nodes);
    cluster.kill('n2', true);
    expect(recoveryMs(cluster)).toBeLessThan(1200);
  });

  test('is shown as unknown, and fenced after the tolerance, while its power is on', () => {
    const cluster = tolerant(FENCING);
    cluster.pause('n2');
    cluster.run(5500);
    expect([cluster.fenceRuns, cluster.status().nodes[1]?.state]).toEqual([[], 'unknown']);
    expect(recoveryMs(cluster)).toBeLessThan(1000);
  });

  test.each(['n1', 'n3'])('leaves its resources unknown, not stopped or running (%s)', (node) => {
    const cluster = tolerant(`${FENCING}\n${service('app')}\nlocation app-home app 100: ${node}`);
    cluster.pause(node);
    cluster.run(3000);
    const { resources } = cluster.host('n2').node!.status()!;
    expect(resources.find(({ id }) => id === 'app')).toMatchObject({
      role: 'Unknown',
      reason: `no report from ${node}, where it may still be running`,
    });
  });

  test('is not queried from a node on which the device is banned', () => {
    const cluster = tolerant(`${FENCING}\nlocation not-here power -inf: n1`);
    const asking = new Set<string>();
    cluster.onFence = (host) => asking.add(host);
    cluster.kill('n2', true);
    recoveryMs(cluster);
    expect([...asking]).toEqual(['n3']);
  });

  test('has stopped its service when its watchdog time ends, of which the tolerance is a part', () => {
    const cluster = tolerant(WATCHDOG);
    cluster.isolate('n2');
    const tookMs = recoveryMs(cluster);
    expect(cluster.where('web')).toHaveLength(1);
    // The lease, and twice the timeout of 10 s.
    expect(tookMs).toBeGreaterThan(20_800);
    expect(tookMs).toBeLessThan(22_500);
  });

  test('gets no tolerance with unsafe-recovery, because it stops its service anyway', () => {
    const cluster = tolerant('property unsafe-recovery=true unsafe-stop-allowance=1s');
    cluster.isolate('n2');
    expect(recoveryMs(cluster)).toBeLessThan(3000);
  });

  test('is fenced if its daemon keeps crashing', () => {
    const cluster = tolerant(FENCING);
    for (let crashes = 0; crashes < 8 && cluster.fenceRuns.length === 0; crashes++) {
      cluster.kill('n2', false);
      cluster.run(2000);
      cluster.boot('n2');
      cluster.run(500);
    }
    expect(cluster.fenceRuns).toEqual([expect.stringContaining('reboot n2')]);
  });
});

test('a restarted daemon attracts no resource while it seems idle', () => {
  const cluster = new CrmCluster(['a', 'b', 'c', 'd', 'e', 'f'].map((id) => service(id)).join('\n'));
  cluster.submit({ kind: 'timing', toleranceMs: 5000, origin: 'test' });
  cluster.takeOperations();
  for (const node of NODES) {
    cluster.kill(node, false);
    cluster.run(2000);
    cluster.boot(node);
    cluster.run(5000);
  }
  expect(cluster.takeOperations()).toEqual([]);
});

describe('a daemon that is killed during a start', () => {
  function interrupted(whileDown: (cluster: CrmCluster) => void): string[] {
    const cluster = tolerant(FENCING);
    cluster.slow.set('n3 start app', 6000);
    cluster.load(`${service('app')}\nlocation app-home app 100: n3`, 700);
    cluster.kill('n3', false);
    whileDown(cluster);
    const runs: string[] = [];
    cluster.onRun = (host, { operation, resource }) => {
      if (resource === 'app' && /start|stop/.test(operation)) runs.push(`${host} ${operation}`);
    };
    cluster.boot('n3');
    cluster.run(5000);
    return runs;
  }

  test('stops what a probe cannot see yet, before the service starts elsewhere', () => {
    const runs = interrupted((cluster) => cluster.load('location app-home app 100: n1', 100));
    expect(runs).toEqual(['n3 stop', 'n1 start']);
  });

  test('leaves it alone in maintenance', () => {
    expect(interrupted((cluster) => cluster.maintenance(true))).toEqual([]);
  });
});

describe('fencing that has not begun', () => {
  const DELAYED = `${FENCING} pcmk_delay_base=10s`;

  test('is withdrawn when the node is back', () => {
    const cluster = tolerant(DELAYED, NODES, 0);
    cluster.isolate('n2');
    cluster.run(2000);
    expect(cluster.status().fencing.pending).toHaveLength(1);
    cluster.cuts.clear();
    cluster.run(30_000);
    expect([cluster.fenceRuns, cluster.takeOperations()]).toEqual([[], []]);
    expect(cluster.status().nodes[1]?.state).toBe('online');
  });

  test('is carried out if the link keeps failing', () => {
    const cluster = tolerant(DELAYED, NODES, 0);
    for (let flaps = 0; flaps < 12 && cluster.fenceRuns.length === 0; flaps++) {
      cluster.isolate('n2');
      cluster.run(2000);
      cluster.cuts.clear();
      cluster.run(1000);
    }
    expect(cluster.fenceRuns).toEqual([expect.stringContaining('reboot n2')]);
  });
});

describe('a broken path between the leader and a follower', () => {
  test.each([0, 5000])('moves the leadership once, and costs no node (tolerance %i ms)', (toleranceMs) => {
    const cluster = tolerant(`${FENCING}\n${WATCHDOG}`, NODES, toleranceMs);
    cluster.cut('n1', 'n2');
    cluster.run(60_000);
    expect([cluster.leader()?.name, cluster.logged('leader-moving').length]).toEqual(['n3', 1]);
    expect([cluster.fenceRuns, resets(cluster), cluster.takeOperations()]).toEqual([[], [], []]);
  });

  test('is reported instead of a forecast that would not hold', () => {
    const cluster = tolerant(FENCING);
    cluster.forecaster = () => [];
    cluster.cut('n1', 'n2');
    cluster.run(10_000);
    const paths = () => cluster.status().warningDetails?.filter(({ code }) => code === 'PATH_DOWN');
    expect([paths(), cluster.status().forecast]).toMatchObject([[{ nodes: ['n1', 'n2'] }], undefined]);
    cluster.cuts.clear();
    cluster.run(10_000);
    expect([paths(), cluster.status().forecast?.length]).toEqual([[], 3]);
  });

  test('costs no node when the voter that reaches both returns', () => {
    const cluster = tolerant(FENCING);
    cluster.cut('n1', 'n2');
    cluster.run(10_000);
    cluster.kill('n3', true);
    cluster.run(25_000);
    cluster.boot('n3');
    cluster.run(30_000);
    expect([cluster.fenceRuns, cluster.takeOperations(), cluster.leader()?.name]).toEqual([[], [], 'n3']);
  });

  test('does not keep out a node that has rebooted behind it', () => {
    const cluster = tolerant(FENCING);
    cluster.kill('n3', true);
    cluster.run(10_000);
    cluster.cut('n1', 'n3');
    cluster.boot('n3');
    cluster.run(15_000);
    expect(cluster.status().nodes.map(({ state }) => state)).toEqual(['online', 'online', 'online']);
  });

  test('lets no operator confirm that the follower is off', () => {
    const cluster = tolerant('', ['n1', 'n2', 'n3', 'n4']);
    cluster.cut('n1', 'n2');
    cluster.cut('n3', 'n4');
    cluster.run(15_000);
    const request = cluster.request('n1', {
      kind: 'confirmFenced',
      node: 'n2',
      operator: 'ann',
      reason: 'off',
    });
    cluster.run(5000);
    expect(cluster.answers.get(request)).toMatchObject({ ok: false, error: { code: 'FENCING_REFUSED' } });
    expect(cluster.where('web')).toEqual(['n2']);
  });

  test('costs a node if no voter reaches all', () => {
    const cluster = tolerant(FENCING, ['n1', 'n2', 'n3', 'n4']);
    cluster.cut('n1', 'n2');
    cluster.cut('n3', 'n4');
    cluster.run(15_000, () => cluster.fenceRuns.length > 0);
    expect([cluster.logged('leader-moving'), cluster.fenceRuns.length]).toEqual([[], 1]);
  });
});
