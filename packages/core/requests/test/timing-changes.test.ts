// @module-tag system

import { CrmCluster, FENCING, NODES, resets, service } from '@holdfast/in-memory-cluster';
import type { ApiResponse } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const WEB = `${service('web')}\nlocation home web 100: n3`;
const WATCHDOG = 'property fencing-watchdog-timeout=5s';

function change(
  cluster: CrmCluster,
  timing: { toleranceMs?: number; detectionMs?: number },
): ApiResponse | undefined {
  const id = cluster.request('n1', { kind: 'timing', ...timing, origin: 'test' });
  cluster.run(5000, () => cluster.answers.has(id));
  return cluster.answers.get(id);
}

const refusedWith = (text: string) => ({ ok: false, error: { message: expect.stringContaining(text) } });

describe('a change of the detection timeout', () => {
  test('interrupts no lease, in either direction', () => {
    const cluster = new CrmCluster(`${WATCHDOG}\n${WEB}`);
    cluster.takeOperations();
    const hasLapsed = () => NODES.some((name) => !cluster.host(name).node?.inspect().authority);
    for (const detectionMs of [10_000, 300, 60_000, 1000]) {
      expect(change(cluster, { detectionMs })).toEqual({ ok: true, value: { pending: NODES } });
      expect(cluster.run(70_000, hasLapsed)).toBe(false);
      expect(change(cluster, {})).toEqual({ ok: true, value: { pending: [] } });
      expect(cluster.status().timing).toMatchObject({ detectionMs });
    }
    expect([resets(cluster), cluster.takeOperations()]).toEqual([[], []]);
  });

  test.each([
    [1000, 10_000],
    [10_000, 1000],
  ])('from %i to %i ms lets no service run twice if a node is cut off at any step', (fromMs, detectionMs) => {
    for (const afterMs of [0, 2, 4, 6, 300, 1500]) {
      const cluster = new CrmCluster(`property unsafe-recovery=true unsafe-stop-allowance=1s\n${WEB}`);
      change(cluster, { detectionMs: fromMs });
      cluster.run(5000);
      let peak = 0;
      cluster.onActive = () => {
        peak = Math.max(peak, cluster.where('web').length);
      };
      cluster.request('n1', { kind: 'timing', detectionMs, origin: 'test' });
      cluster.run(afterMs);
      cluster.isolate('n3');
      cluster.run(40_000, () => peak > 0);
      expect(peak).toBe(1);
    }
  });

  test('is refused until the previous one is complete, and while a node does not respond', () => {
    const cluster = new CrmCluster(FENCING);
    change(cluster, { detectionMs: 500, toleranceMs: 5000 });
    expect(change(cluster, { detectionMs: 2000 })).toMatchObject(refusedWith('has not reached n1, n2, n3'));
    cluster.run(3000);
    cluster.pause('n3');
    cluster.run(1000);
    expect(change(cluster, { detectionMs: 2000 })).toMatchObject(refusedWith('n3 does not respond'));
    expect(change(cluster, { toleranceMs: 30_000 })).toMatchObject({ ok: true });
    cluster.run(20_000);
    expect(cluster.fenceRuns).toEqual([]);
  });

  test('reaches a node that was down, and outlasts a restart from a snapshot', () => {
    const cluster = new CrmCluster(`${FENCING}\n${WEB}`);
    cluster.stopDaemon('n2');
    change(cluster, { detectionMs: 3000, toleranceMs: 8000 });
    cluster.boot('n2');
    cluster.run(10_000);
    cluster.restartFromSnapshot(NODES);
    for (const name of NODES)
      expect(cluster.host(name).logs.findLast((line) => line.includes('timing-changed'))).toContain(
        'the detection timeout is 3000 ms, and the tolerance 8000 ms',
      );
    expect([change(cluster, {}), cluster.fenceRuns]).toEqual([{ ok: true, value: { pending: [] } }, []]);
  });
});

test.each([{ toleranceMs: -1 }, { toleranceMs: 600_001 }, { detectionMs: 299 }, { detectionMs: 1000.5 }])(
  'the timing %j is refused',
  (timing) => {
    expect(change(new CrmCluster(''), timing)).toMatchObject(refusedWith('must be a whole number from'));
  },
);

test('a longer tolerance is reported as in force only once the watchdogs outlast it', () => {
  const cluster = new CrmCluster(`${WATCHDOG}\n${WEB}`);
  expect(change(cluster, { toleranceMs: 20_000 })).toEqual({
    ok: true,
    value: { pending: [], rearming: NODES },
  });
  cluster.run(3000);
  expect(change(cluster, {})).toEqual({ ok: true, value: { pending: [] } });
  expect(NODES.filter((name) => cluster.host(name).watchdogMs <= 20_000)).toEqual([]);
});
