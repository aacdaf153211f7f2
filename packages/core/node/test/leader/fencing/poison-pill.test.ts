import { clusterWith, configure, type InMemoryWorld, serviceOn } from '@holdfast/in-memory-cluster';
import { SBD_ATTRIBUTE } from '@holdfast/model';
import { expect, test } from 'vitest';

const DEVICE = 'primitive disk stonith:fence_sbd params devices=/dev/sdb pcmk_host_list="n1 n2 n3"';

function report(world: InMemoryWorld, node: string, runsSbd: boolean): void {
  const attribute = { node, name: SBD_ATTRIBUTE, value: String(runsSbd) };
  world.request(node, { kind: 'attribute', ...attribute, lifetime: 'reboot', origin: 'holdfastd' });
  world.run(1000);
}

/** Returns a cluster in which `db` prefers n3, which has reported `ofN3`. The other nodes run sbd. */
function cluster(ofN3: boolean | undefined): InMemoryWorld {
  const world = clusterWith(3, DEVICE);
  for (const node of ['n1', 'n2']) report(world, node, true);
  if (ofN3 !== undefined) report(world, 'n3', ofN3);
  configure(world, serviceOn('db', 'n3'));
  world.run(3000);
  return world;
}

test.each([false, undefined])('a node whose sbd is %s is given no resource until it runs', (ofN3) => {
  const world = cluster(ofN3);
  expect(world.where('db')).toHaveLength(1);
  expect(world.where('db')).not.toContain('n3');
  report(world, 'n3', true);
  expect(world.run(3000, () => world.where('db').join() === 'n3')).toBe(true);
});

test('a poison pill releases the resources of a node that runs sbd', () => {
  const world = cluster(true);
  world.kill('n3', true);
  expect(world.run(30_000, () => world.where('db').length > 0)).toBe(true);
});

test('a node whose sbd has ended keeps its resources, and a poison pill does not release them', () => {
  const world = cluster(true);
  report(world, 'n3', false);
  world.run(3000);
  expect(world.where('db')).toEqual(['n3']);
  world.isolate('n3');
  world.run(30_000);
  expect([world.where('db'), world.fenceRuns.filter((run) => / (off|reboot) /.test(run))]).toEqual([
    ['n3'],
    [],
  ]);
});
