import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** Returns two nodes with `web` on one of them. Its monitor is hourly, so it detects no failure in a test. */
function cluster(): { world: InMemoryWorld; node: string; other: string } {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  const web = primitive('web');
  const operations = web.operations.map((each) => ({ ...each, attributes: { interval: '1h' } }));
  const options = [{ id: 'o', rules: [], pairs: [{ name: 'stonith-enabled', value: 'false' }] }];
  world.configure('n1', { resources: [{ ...web, operations }], options });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(2000);
  const [node = ''] = world.where('web');
  return { world, node, other: node === 'n1' ? 'n2' : 'n1' };
}

function fail(world: InMemoryWorld, through: string, node: string, origin = 'ann@n1') {
  const id = world.request(through, { kind: 'fail', resource: 'web', node, origin });
  world.run(3000);
  return world.answers.get(id);
}

describe('a resource marked as failed by a fail request', () => {
  test.each(['itself', 'another member'])(
    'is recovered on its node when the request is sent to %s',
    (where) => {
      const { world, node, other } = cluster();
      const before = world.trail.length;
      expect(fail(world, where === 'itself' ? node : other, node)).toEqual({ ok: true, value: null });
      const done = world.trail.slice(before).filter((line) => / (start|stop) web$/.test(line));
      expect(done.map((line) => line.split(' ').slice(-3).join(' '))).toEqual([
        `${node} stop web`,
        `${node} start web`,
      ]);
      expect(world.host(node).node?.attributesOf(node)['fail-count-web#asyncmon_0']).toBe('1');
      // The failure stays on record, but must not trigger a second recovery.
      const after = world.trail.length;
      world.run(10_000);
      expect(world.trail.slice(after).filter((line) => line.includes('stop'))).toEqual([]);
    },
  );

  test.each([
    ['itself', 'ann@n1', 'ann@n1'],
    ['another member', 'ann@n1', 'ann@n1'],
    ['itself', 'agent', 'crm_resource --fail'],
    ['another member', 'agent', 'crm_resource --fail'],
  ])('through %s by %s is named as the cause of the recovery transition', (where, origin, who) => {
    const { world, node, other } = cluster();
    fail(world, where === 'itself' ? node : other, node, origin);
    const causes = [node, other].flatMap((name) => world.host(name).causes).flat();
    expect(causes).toContain(`web on ${node} was declared failed by ${who}`);
  });

  test('is rejected on a node where it is not running', () => {
    const { world, node, other } = cluster();
    for (const through of [node, other])
      expect(fail(world, through, other)).toMatchObject({ ok: false, error: { code: 'NO_SUCH_OBJECT' } });
    expect(world.where('web')).toEqual([node]);
  });
});
