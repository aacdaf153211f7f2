import type { Group, Resource } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle, clone, group } from '../collective-resources.ts';
import { location } from '../constraints.ts';
import { attributes, cluster, operation, primitive, type SmallNode, started } from '../small-cluster.ts';

/** Returns the keys of the actions that the action `key` on `node` waits for. */
function inputsOf(key: string, input: ReturnType<typeof cluster>, node?: string): (string | undefined)[] {
  const { synapses } = computeTransition(input).graph;
  const found = synapses.find(({ action }) => action.operationKey === key && action.onNode === node);
  return (found?.inputs ?? []).map(
    (id) => synapses.find(({ action }) => action.id === id)?.action.operationKey,
  );
}

const sticky = {
  ...group('g', 'm1'),
  members: [
    primitive('m1'),
    primitive('m2', { 'resource-stickiness': '5' }, { params: attributes({ a: 'changed' }) }),
  ],
};
const banned = (resource: Resource, nodes: readonly SmallNode[]) =>
  cluster({ nodes, resources: [resource], constraints: [location(resource.id, 'n1', '-100')] });
const unordered: Group = { ...sticky, meta: attributes({ ordered: 'false' }) };

test('the stop of a group member waits for the probes of other members; in a clone, only if ordered=false', () => {
  const active = [{ name: 'n1', histories: { 'm2:1': started('m2:1') } }];
  const plain = [{ name: 'n1', histories: { m2: started('m2') } }];
  expect(inputsOf('m2_stop_0', banned(sticky, plain), 'n1')).toContain('m1_monitor_0');
  const ofClone = (each: Group) => inputsOf('m2:1_stop_0', banned(clone('c', each), active), 'n1');
  expect(ofClone(sticky)).toEqual(['g:0_stop_0']);
  expect(ofClone(unordered)).toContain('m1:0_monitor_0');
});

test('for a multiply active container, one stop and the start wait for the fencing of the lost node', () => {
  const up = { 'web-podman-0': [operation('web-podman-0', 'start', 1)] };
  const { status, ...rest } = cluster({
    nodes: [
      { name: 'n2', histories: up },
      { name: 'n1', online: false, histories: up },
    ],
    resources: [
      bundle('web', primitive('app'), { replicas: '1' }),
      primitive('f', {}, { class: 'stonith', type: 'fence_dummy' }),
    ],
    options: { 'fencing-enabled': 'true' },
  });
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((each) => ({ ...each, provider: 'heartbeat', type: 'podman' })),
  }));
  const input = { ...rest, status: { ...status, nodes } };
  const stops = ['n2', undefined].map((node) => inputsOf('web-podman-0_stop_0', input, node));
  expect(stops.filter((inputs) => inputs.includes('stonith-n1-reboot'))).toHaveLength(1);
  expect(inputsOf('web-podman-0_start_0', input, 'n2')).toContain('stonith-n1-reboot');
});
