// @module-tag system

import { describe, expect, test } from 'vitest';
import { AVAILABLE, FloatingCluster, PAIR, VIP, WEB } from './floating-cluster.ts';

/** The hot-standby example with `guarantee=availability`. */
const EXAMPLE = `${VIP} ${AVAILABLE} failure-timeout=10s allow-migrate=true
${WEB}
clone webs web ${AVAILABLE} migration-threshold=1 failure-timeout=10s
colocation with inf: vip webs
order after Mandatory: webs vip
rsc_defaults resource-stickiness=100`;
const STEP_MS = 100;

const other = (node: string) => (node === 'n1' ? 'n2' : 'n1');

/** Returns a pair whose address is on the given node, and in which each step of a move takes a while. */
function holding(node: string): FloatingCluster {
  const cluster = new FloatingCluster(`${EXAMPLE}\nlocation first vip 50: ${node}`);
  expect(cluster.where('vip')).toEqual([node]);
  for (const name of PAIR)
    for (const action of ['migrate_to', 'migrate_from', 'stop'])
      cluster.slow.set(`${name} ${action} vip`, STEP_MS);
  return cluster;
}

describe.each(PAIR)('an address that migrates from %s', (from) => {
  const to = other(from);
  const standby = `node ${from} attributes standby=on`;

  test('is on the other node before it is removed, and before the server stops', () => {
    const cluster = holding(from);
    const operations: string[] = [];
    cluster.onRun = (host, { operation, resource }) => {
      if (operation !== 'monitor') operations.push(`${host} ${operation} ${resource}`);
    };
    cluster.load(standby);
    expect(operations).toEqual([
      `${from} migrate_to vip`,
      `${to} migrate_from vip`,
      `${to} meta-data vip`,
      `${from} stop vip`,
      `${from} stop web`,
    ]);
    expect(cluster.logged('overlap')).toEqual([]);
  });

  test.each([10, 50, 150, 250])('ends on the survivor if that node loses power after %i ms', (afterMs) => {
    const cluster = holding(from);
    cluster.load(standby, afterMs);
    cluster.kill(from, true);
    cluster.run(3000);
    expect(cluster.where('vip')).toEqual([to]);
  });

  test.each([10, 50, 150, 250])('stays available if the other node loses power after %i ms', (afterMs) => {
    const cluster = holding(from);
    cluster.load(`location move vip 1000: ${to}`, afterMs);
    cluster.kill(to, true);
    cluster.run(3000);
    expect(cluster.where('vip')).toEqual([from]);
  });

  test('stays in place while the other server crashes, cannot start, and goes into standby and back', () => {
    const cluster = holding(from);
    const touched: string[] = [];
    cluster.onRun = (_, { operation, resource }) => {
      if (resource === 'vip' && operation !== 'monitor') touched.push(operation);
    };
    cluster.faults.set(`${to} monitor web`, 7).set(`${to} start web`, 1);
    cluster.run(15_000);
    cluster.faults.clear();
    expect(cluster.timeUntil('web', PAIR, 30_000)).toBeLessThan(30_000);
    cluster.load(`node ${to} attributes standby=on`);
    cluster.load(`node ${to} attributes standby=off`);
    expect([cluster.where('web'), touched]).toEqual([PAIR, []]);
  });

  test('leaves a server that has crashed', () => {
    const cluster = holding(from);
    cluster.faults.set(`${from} monitor web`, 7);
    expect(cluster.timeUntil('vip', [to])).toBeLessThan(2000);
  });

  test.each([`${from} migrate_to`, `${to} migrate_from`])('is stopped and started if %s fails', (step) => {
    const cluster = holding(from);
    cluster.slow.clear();
    cluster.faults.set(`${step} vip`, 1);
    cluster.load(standby, 0);
    expect(cluster.timeUntil('vip', [to])).toBeLessThan(1000);
  });

  test('leaves a server that has crashed, although its migration fails', () => {
    const cluster = holding(from);
    cluster.slow.clear();
    cluster.faults.set(`${from} migrate_to vip`, 1);
    cluster.faults.set(`${from} monitor web`, 7);
    expect(cluster.timeUntil('vip', [to])).toBeLessThan(3000);
  });
});
