// @module-tag system

import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

test('crm_mon shows the local state of a node when there is no leader', async () => {
  const world = new InMemoryWorld();
  bootRecordedCluster(world);
  const cluster = viewOf(world, 'n1');
  world.kill('n2', true);
  world.kill('n3', true);
  const isAlone = () => cluster.nodes().filter(({ online }) => online).length === 1;
  expect(world.run(60_000, isAlone)).toBe(true);
  // Without quorum, the node must stop its exclusive resources.
  expect(world.run(60_000, () => !world.where('d1').includes('n1'))).toBe(true);
  const { code, stdout } = await runProgram({ program: 'crm_mon', args: ['-1'], environment: {} }, cluster);
  expect(code).toBe(0);
  expect(stdout).toContain('Current DC: NONE\n  * No leader: showing the last state known to n1\n');
  expect(stdout).toContain('Online: [ n1 ]\n  * OFFLINE: [ n2 n3 ]\n');
  expect(stdout).not.toContain('d1');
  expect(stdout).toContain('Unpromoted: [ n1 ]');
});
