import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Constraint, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

function address(at: string): Primitive {
  return {
    ...primitive('ip'),
    params: [{ id: 'ip-p', rules: [], pairs: [{ id: 'at', name: 'at', value: at }] }],
  };
}

function place(world: InMemoryWorld, node: string, at = '10.0.0.1'): void {
  const prefers: Constraint = {
    kind: 'location',
    id: 'l',
    resource: 'ip',
    node,
    score: '100',
    sets: [],
    rules: [],
  };
  world.configure('n1', { resources: [address(at), fenceDevice()], constraints: [prefers] });
  world.run(3000);
}

/** Returns a cluster with `ip` on n3, and the `CRM_meta_previous_node` of every start of `ip`. */
function running(startCode = 0): { world: InMemoryWorld; previous: (string | undefined)[] } {
  const world = new InMemoryWorld();
  const previous: (string | undefined)[] = [];
  world.onRun = (_host, { operation, attributes }) => {
    if (operation === 'start') previous.push(attributes.CRM_meta_previous_node);
  };
  bootCluster(world, ['n1', 'n2', 'n3']);
  if (startCode !== 0) world.faults.set('n3 start ip', startCode);
  place(world, 'n3');
  return { world, previous };
}

describe('a start names the previous node', () => {
  test('in a move, but not at the first start', () => {
    const { world, previous } = running();
    place(world, 'n2');
    expect(previous).toEqual([undefined, 'n3']);
  });

  test('after that node was powered off by a fence device', () => {
    const { world, previous } = running();
    world.kill('n3', true);
    world.run(5000);
    expect(previous).toEqual([undefined, 'n3']);
  });
});

describe('a start names no previous node', () => {
  test('if the parameters changed together with the node', () => {
    const { world, previous } = running();
    place(world, 'n2', '10.0.0.2');
    expect(previous).toEqual([undefined, undefined]);
  });

  test('if the parameters changed while the lost node could not be fenced', () => {
    const { world, previous } = running();
    world.fenceWorks = false;
    world.kill('n3', true);
    world.run(3000);
    place(world, 'n2', '10.0.0.2');
    world.fenceWorks = true;
    world.run(30_000);
    expect(previous).toEqual([undefined, undefined]);
  });

  test('if the resource was stopped by the operator, however briefly', () => {
    const { world, previous } = running();
    const role = (value: string) => [
      { id: 'm', rules: [], pairs: [{ id: 'r', name: 'target-role', value }] },
    ];
    world.configure('n1', { resources: [{ ...address('10.0.0.1'), meta: role('Stopped') }] });
    world.run(1000);
    place(world, 'n2');
    expect(previous).toEqual([undefined, undefined]);
  });

  test('if the start failed on the previous node', () => {
    expect(running(1).previous).toEqual([undefined, undefined]);
  });

  test('if an operator confirmed that the node is off, while its fence device was still trying', () => {
    const { world, previous } = running();
    world.fenceMs = { power: 30_000, answer: 0 };
    world.kill('n3', true);
    world.run(3000);
    world.request('n1', { kind: 'confirmFenced', node: 'n3', operator: 'root', reason: 'looked' });
    world.run(3000);
    expect(previous).toEqual([undefined, undefined]);
  });
});
