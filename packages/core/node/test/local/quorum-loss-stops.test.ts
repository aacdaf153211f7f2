import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { AttributeBlock, Constraint, Group } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const MEMBERS = [primitive('data'), primitive('web')];
const SITE: Group = { kind: 'group', id: 'site', params: [], meta: [], members: MEMBERS };
const THERE: Constraint = {
  kind: 'location',
  id: 'there',
  resource: 'site',
  node: 'n3',
  score: '100',
  sets: [],
  rules: [],
};

const STOPS: AttributeBlock = {
  id: 'cib-bootstrap-options',
  rules: [],
  pairs: [{ id: 'nqp', name: 'no-quorum-policy', value: 'stop' }],
};

const SLOW_STOPS: AttributeBlock = {
  id: 'op-options',
  rules: [],
  pairs: [{ id: 'op-options-timeout', name: 'timeout', value: '300s' }],
};

describe('the stops that a node initiates on quorum loss (rule 15)', () => {
  // Regression test (simulator seed 200186, wide): the leader considered the resource active until the stop finished.
  test('are seen as in progress by the leader after the node rejoins, so no dependent is started', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    world.configure('n1', { resources: [SITE], constraints: [THERE], options: [STOPS] });
    world.run(5000, () => world.where('web').length === 1);
    world.run(2000);
    expect(world.where('web')).toEqual(['n3']);
    world.slow.set('n3 stop data', 8000);
    world.isolate('n3');
    expect(world.run(5000, () => world.where('web').length === 0)).toBe(true);
    world.run(200);
    world.cuts.clear();
    let without = 0;
    for (let round = 0; round < 600; round++) {
      world.run(25);
      if (world.where('web').length > world.where('data').length) without++;
    }
    expect(without).toBe(0);
    expect(world.where('web')).toEqual(['n3']);
  });

  test('use the current default timeout, even if the instance was started with a shorter one', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const configured = { resources: [SITE], constraints: [THERE], options: [STOPS] };
    world.configure('n1', configured);
    world.run(5000, () => world.where('web').length === 1);
    world.configure('n1', { ...configured, operationDefaults: [SLOW_STOPS] });
    world.run(2000);
    const stops: string[] = [];
    world.onRun = (host, { operation, resource, timeoutMs }) => {
      if (operation === 'stop') stops.push(`${host} ${resource} ${timeoutMs}`);
    };
    world.isolate('n3');
    expect(world.run(8000, () => world.where('data').length === 0)).toBe(true);
    expect(stops).toEqual(['n3 web 300000', 'n3 data 300000']);
  });
});
