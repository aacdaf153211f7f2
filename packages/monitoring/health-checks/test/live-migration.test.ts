// @module-tag system

import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';
import { evaluateHealthCheck } from '../src/health-check.ts';

function guestOn(source: string): CrmCluster {
  return new CrmCluster(
    `${FENCING}\n${service('vm', 'meta allow-migrate=true')}\nlocation place vm 100: ${source}`,
  );
}

/** Returns the nodes on which the health check of the guest succeeds. */
function passing(cluster: CrmCluster): string[] {
  return NODES.filter((answeredBy) => {
    const view = { status: { ...cluster.status(), answeredBy }, replicationOf: () => undefined };
    return evaluateHealthCheck(view, { resource: 'vm' }).state === 'up';
  });
}

test.each([
  ['n2', 'n3', 'off'],
  ['n3', 'n2', 'off'],
  ['n3', 'n1', 'on'],
])('the check follows a guest that migrates from %s to %s with standby=%s', (source, target, standby) => {
  const cluster = guestOn(source);
  for (const step of [`${source} migrate_to`, `${target} migrate_from`, `${source} stop`])
    cluster.slow.set(`${step} vm`, 2000);
  cluster.load(`node ${source} attributes standby=${standby}\nlocation place vm 100: ${target}`, 1);
  const seen = Array.from({ length: 70 }, () => {
    cluster.run(100);
    return passing(cluster).join();
  });
  expect(seen.slice(0, 18)).toEqual(Array(18).fill(source));
  expect(seen.slice(21)).toEqual(Array(49).fill(target));
  expect(new Set(seen)).toEqual(new Set([source, target]));
});

test('a guest that stays on a node in standby after a failed migration passes the check', () => {
  const cluster = guestOn('n3');
  cluster.faults.set('n3 migrate_to vm', 1);
  cluster.load('node n3 attributes standby=on', 5000);
  expect([cluster.where('vm'), passing(cluster)]).toEqual([['n3'], ['n3']]);
});
