// @module-tag soak
// @module-tag exclusive
// @module-tag load

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { SHIPPED_TIMING } from '../../harness/timing.ts';
import { killLeaders, startCpuLoad, writeExample } from './kill-leaders.ts';

const example = mkdtempSync(join(tmpdir(), 'holdfast-leaders-'));
let cluster: LoopbackCluster;

beforeAll(async () => {
  writeExample(example, ['n1', 'n2', 'n3', 'n4', 'n5']);
  cluster = await startLoopbackCluster({ example, nodes: 5, settings: SHIPPED_TIMING, restartDelayMs: 3000 });
});

afterAll(async () => {
  await cluster?.close();
  rmSync(example, { recursive: true, force: true });
});

// The benchmark in test/bench/lost-leader repeats this a hundred times.
test('five nodes under CPU load lose their leader without stopping a service on the survivors', async () => {
  const stopLoad = startCpuLoad();
  try {
    const { interrupted } = await killLeaders(cluster, 2, console.log);
    expect(interrupted).toEqual([]);
  } finally {
    stopLoad();
  }
});
