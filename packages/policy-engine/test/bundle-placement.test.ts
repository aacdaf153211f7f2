import type { Bundle, Primitive } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { colocation, location } from './constraints.ts';
import { bundle } from './containers.ts';
import { HOLDFAST, PACEMAKER } from './planned.ts';
import { attributes, cluster, primitive, started } from './small-cluster.ts';

/** A bundle whose replicas have addresses of their own. */
function web(child: Primitive, container: Record<string, string>): Bundle {
  const attributes = { 'control-port': '3121', 'ip-range-start': '192.0.2.1' };
  return { ...bundle('web', child, container), network: { attributes, portMappings: [] } };
}

function places(input: ReturnType<typeof cluster>, ids: readonly string[], options = PACEMAKER) {
  const { allResources } = computeTransition(input, options).state;
  return ids.map((each) => allResources.find(({ id }) => id === each)?.assignedTo?.name);
}

test('a container on the node that its bundle likes best comes first, though what it has to avoid would like that, too', () => {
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
  expect(places(input, containers)).toEqual(['n1', 'n1', undefined]);
});

test('a container takes room once in a running cluster, and once more with its bundle for the reference', () => {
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
  expect(places(input, ['web-podman-0', 'a'], HOLDFAST)).toEqual(['n1', 'n1']);
  expect(places(input, ['web-podman-0', 'a'])).toEqual(['n2', 'n2']);
});

test('a container is where the host of a guest is, if what is inside keeps its attributes there', () => {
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

test('node health brings other resources into a replica, but not in a running cluster', () => {
  const input = cluster({
    nodes: [{ name: 'n1' }],
    resources: [bundle('web', primitive('app'), { replicas: '1' }), primitive('a')],
    options: { 'node-health-strategy': 'progressive', 'node-health-base': '5' },
  });
  expect(places(input, ['a', 'app:0'])).toEqual(['web-0', 'web-0']);
  expect(places(input, ['a', 'app:0'], HOLDFAST)).toEqual(['n1', 'web-0']);
});
