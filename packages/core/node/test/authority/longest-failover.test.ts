// @module-tag system

import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const DEVICE = `${FENCING} pcmk_host_list="n1 n2 n3"`;
const failoverOf = (cluster: CrmCluster) => cluster.status().timing?.longestFailover;

test('the longest failover of a pair has two turns, which follow the timeout of the device', () => {
  const cluster = new CrmCluster(DEVICE, ['n1', 'n2']);
  expect(failoverOf(cluster)).toMatchObject({ waitMs: 184_000, fencingMs: 60_000 });
  cluster.load('property fencing-timeout=20s');
  expect(failoverOf(cluster)).toMatchObject({ waitMs: 64_000, fencingMs: 20_000 });
});

test('three nodes wait only for the delay of the device', () => {
  expect(failoverOf(new CrmCluster(`${DEVICE} pcmk_delay_max=7s`))).toMatchObject({
    waitMs: 7000,
    fencingMs: 60_000,
  });
});

test('no time is stated if a node cannot be fenced', () => {
  expect(failoverOf(new CrmCluster(`${FENCING} pcmk_host_list="n1 n2"`))).toBeUndefined();
});

test('no time is stated in maintenance or without quorum, because nothing would fail over', () => {
  const cluster = new CrmCluster(DEVICE);
  cluster.maintenance(true);
  expect(failoverOf(cluster)).toBeUndefined();
  cluster.maintenance(false);
  expect(failoverOf(cluster)).toBeDefined();
  for (const name of ['n2', 'n3']) cluster.kill(name, true);
  cluster.run(10_000);
  expect(cluster.host('n1').node?.status()?.timing).not.toHaveProperty('longestFailover');
});
