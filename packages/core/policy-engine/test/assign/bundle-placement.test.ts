import type { Bundle, Primitive } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { bundle } from '../collective-resources.ts';
import { colocation, location } from '../constraints.ts';
import { attributes, cluster, primitive, started } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

/** Builds a bundle in which each replica has its own IP address. */
function web(child: Primitive, container: Record<string, string>): Bundle {
  const attributes = { 'control-port': '3121', 'ip-range-start': '192.0.2.1' };
  return { ...bundle('web', child, container), network: { attributes, portMappings: [] } };
}

function assignedNodes(input: ReturnType<typeof cluster>, ids: readonly string[], options = PACEMAKER) {
  const { allResources } = computeTransition(input, options).state;
  return ids.map((each) => allResources.find(({ id }) => id === each)?.assignedTo?.name);
}

test("keeps the containers on the bundle's preferred node, although an anti-colocated resource prefers it too", () => {
  const containers = ['web-podman-0', 'web-podman-1', 'web-podman-2'];
  const histories = (from: number, to: number) =>
    Object.fromEntries(containers.slice(from, to).map((id) => [id, started(id)]));
  const input = cluster({
    nodes: [
      { name: 'n1', histories: histories(0, 2) },
      { name: 'n2', histories: histories(2, 3) },
    ],
    resources: [web(primitive('app'), { replicas: '3', 'replicas-per-host': '2' }), primitive('a')],
    constraints: [
      colocation('web', 'a', '-INFINITY'),
      location('a', 'n1', '10'),
      location('web', 'n1', '50'),
    ],
  });
  expect(assignedNodes(input, containers)).toEqual(['n1', 'n1', undefined]);
});

test('counts the utilization of a container once by default, and twice in Pacemaker mode', () => {
  const needing = (id: string, cpu: string) => primitive(id, {}, { utilization: attributes({ cpu }) });
  const input = cluster({
    nodes: [
      { name: 'n1', utilization: { cpu: '7' } },
      { name: 'n2', utilization: { cpu: '9' } },
    ],
    resources: [web(needing('app', '2'), { replicas: '1' }), needing('a', '4')],
    constraints: [colocation('a', 'web', 'INFINITY')],
    options: { 'placement-strategy': 'utilization' },
  });
  expect(assignedNodes(input, ['web-podman-0', 'a'], HOLDFAST)).toEqual(['n1', 'n1']);
  expect(assignedNodes(input, ['web-podman-0', 'a'])).toEqual(['n2', 'n2']);
});

test('does not penalize a guest node for a container with container-attribute-target=host', () => {
  const place = (meta: Record<string, string>) => {
    const resources = [
      web(primitive('app', meta), { replicas: '1' }),
      primitive('vm', { 'remote-node': 'g' }),
    ];
    const { state } = computeTransition(cluster({ nodes: [{ name: 'n1' }], resources }));
    const container = state.allResources.find(({ id }) => id === 'web-podman-0');
    return state.nodes.flatMap(({ name, index }) => (name === 'g' ? [container?.allowed.score(index)] : []));
  };
  expect(place({})).toEqual([-10_000]);
  expect(place({ 'container-attribute-target': 'host' })).toEqual([0]);
});

test('node health scores let unrelated resources into a replica only in Pacemaker mode', () => {
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [bundle('web', primitive('app'), { replicas: '1' }), primitive('a')],
    options: { 'node-health-strategy': 'progressive', 'node-health-base': '5' },
  });
  expect(assignedNodes(input, ['a', 'app:0'])).toEqual(['web-0', 'web-0']);
  expect(assignedNodes(input, ['a', 'app:0'], HOLDFAST)).toEqual(['n1', 'web-0']);
});
