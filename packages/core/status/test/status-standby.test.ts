import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function nodeOf(world: InMemoryWorld, name: string): StatusReport['nodes'][number] | undefined {
  const answer = world.answers.get(world.request(world.leader()?.name ?? '', { kind: 'status' }));
  const status = (answer?.ok ? answer.value : undefined) as StatusReport;
  return status.nodes.find((each) => each.name === name);
}

describe('the status shows a node as in standby', () => {
  test('when the standby attribute lasts only until its next reboot', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const lifetime = 'reboot';
    world.request('n1', {
      kind: 'attribute',
      node: 'n2',
      name: 'standby',
      value: 'on',
      lifetime,
      origin: 'test',
    });
    world.run(2000);
    expect(nodeOf(world, 'n2')).toMatchObject({ standby: true });
    expect(nodeOf(world, 'n3')).toMatchObject({ standby: false });
  });

  test('when a failure with on-fail=standby occurred on it', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const web = primitive('web');
    const operations = web.operations.map((each) => ({
      ...each,
      attributes: { ...each.attributes, 'on-fail': 'standby' },
    }));
    world.configure('n1', { resources: [{ ...web, operations }] });
    world.run(5000, () => world.where('web').length === 1);
    const [node = ''] = world.where('web');
    world.run(2000);
    world.host(node).active.delete('web');
    expect(world.run(8000, () => world.where('web').some((each) => each !== node))).toBe(true);
    expect(nodeOf(world, node)).toMatchObject({ standby: false, standbyOnFail: true });
  });
});
