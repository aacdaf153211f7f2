import {
  bootCluster,
  CrmCluster,
  FENCING,
  fenceDevice,
  InMemoryWorld,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import { EMPTY_CONFIGURATION, type Primitive } from '@holdfast/model';
import { policyAnswer } from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import { describe, expect, test } from 'vitest';

/** Returns a primitive whose monitor has `on-fail=ignore`. */
function tolerant(id: string): Primitive {
  const plain = primitive(id);
  const operations = plain.operations.map((each) => ({
    ...each,
    attributes: { ...each.attributes, 'on-fail': 'ignore' },
  }));
  return { ...plain, operations };
}

describe('a transition that cannot be completed', () => {
  // Regression test (simulator seed 747): 3,000 transitions were computed in half a minute.
  test('is recomputed with a backoff, even if it cancels a monitor each time', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const pairs = [{ id: 'fe', name: 'fencing-enabled', value: 'true' }];
    const base = {
      ...EMPTY_CONFIGURATION,
      resources: [tolerant('web'), primitive('other'), fenceDevice()],
      options: [{ id: 'o', rules: [], pairs }],
    };
    world.configure('n1', base);
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
    const [home = ''] = world.where('web');
    world.faults.set(`${home} monitor web`, 1);
    world.run(3000);
    // Node maintenance cancels the monitor, so that only the record of its failure remains.
    const maintenance = [{ id: 'm', name: 'maintenance', value: 'true' }];
    const nodes = [
      {
        id: home,
        name: home,
        attributes: [{ id: 'nodes-home', rules: [], pairs: maintenance }],
        utilization: [],
      },
    ];
    world.configure('n1', { ...base, nodes });
    world.run(3000);
    let transitions = 0;
    let cancellations = 0;
    world.policy = (input) => {
      const answer = policyAnswer(computeTransition(input));
      transitions++;
      if (answer.graph.synapses.some(({ action }) => action.operation === 'cancel')) cancellations++;
      return answer;
    };
    world.fenceWorks = false;
    const victim = ['n3', 'n2'].find((name) => name !== home) ?? '';
    world.kill(victim, true);
    world.run(6000);
    expect(cancellations).toBeGreaterThan(1);
    expect(transitions).toBeLessThan(30);
  });

  test('is recomputed with a backoff, even if it shuts down a node each time', () => {
    const cluster = new CrmCluster(`${FENCING}\n${service('web')}\nlocation home web inf: n2`);
    // An inconclusive probe does not release the grant, so n2 cannot leave.
    cluster.faults.set('n2 monitor web', 2);
    cluster.kill('n2', false);
    cluster.boot('n2');
    cluster.run(4000);
    cluster.load(service('web', 'meta target-role=Stopped'));
    cluster.fenceWorks = false;
    cluster.kill('n3', true);
    cluster.run(3000);
    const { policy } = cluster;
    let shutdowns = 0;
    cluster.policy = (input) => {
      const answer = policy(input);
      if (answer.graph.synapses.some(({ action }) => action.operation === 'do_shutdown')) shutdowns++;
      return answer;
    };
    cluster.feed(cluster.host('n2'), { kind: 'shutdown', timeoutMs: 60_000 });
    cluster.run(10_000, () => shutdowns >= 30);
    expect(shutdowns).toBeGreaterThan(1);
    expect(shutdowns).toBeLessThan(30);
  });
});
