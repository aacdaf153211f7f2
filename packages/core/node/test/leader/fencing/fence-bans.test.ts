import { clusterWith, configure, POWER, serviceOn } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

/** Returns the nodes that run the fence agent after n2 of a pair has crashed, while n1 is unhealthy. */
function fencingNodes(...statements: string[]): string[] {
  const world = clusterWith(2, POWER, serviceOn('db', 'n2'));
  configure(world, 'node n1 attributes "#health-azure"=-1000000', ...statements);
  world.run(4000);
  world.kill('n2', true);
  world.run(120_000, () => world.fenceRuns.length > 0);
  return world.fenceRuns.map((run) => run.split(' ')[1] ?? '');
}

test.each([
  'property node-health-strategy=migrate-on-red',
  'location health /.*/ rule "#health-azure": defined #uname',
  'location health power rule -inf: "#health-azure" lt 0',
])('an unhealthy node still fences its peer with: %s', (statement) => {
  expect(fencingNodes(statement)).toEqual(['n1']);
});

test('a ban of the device still applies to an unhealthy node', () => {
  expect(fencingNodes('property node-health-strategy=custom', 'location custom power -inf: n1')).toEqual([]);
});

test('a health rule that admits a device in an opt-in cluster still does', () => {
  const rule = 'location health power rule +0: defined "#health-azure"';
  expect(fencingNodes('property symmetric-cluster=false', rule)).toEqual(['n1']);
});
