import { clusterWith, configure, forecastLoss, serviceOn } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';
import { fenceInput } from '../../../../../adapters/executor/src/fencing/fence-input.ts';

const device = (node: string) =>
  `primitive fence-${node} stonith:fence_test meta provides=power params port=${node}`;

test.each([2, 3])('a lost one of %i nodes is fenced only by the device with its port', (size) => {
  const world = clusterWith(size, serviceOn('db', 'n2'), ...['n1', 'n2', 'n3'].map(device));
  const ports: unknown[] = [];
  world.onFence = (_, { action, parameters }) => void (action === 'reboot' && ports.push(parameters.port));
  world.kill('n2', true);
  expect(world.run(60_000, () => world.where('db').length === 1)).toBe(true);
  expect(ports).toEqual(['n2']);
});

test('a node without a device of its own is not confirmed as fenced', () => {
  const world = clusterWith(3, serviceOn('db', 'n2'), device('n1'));
  world.kill('n2', false);
  world.run(20_000);
  expect(world.fenceRuns).toEqual([]);
  expect(world.where('db')).toEqual(['n2']);
});

test('the status names a device whose port belongs to no node', () => {
  const world = clusterWith(3, device('vm2'));
  expect(world.leader()?.node?.status()?.warnings.join()).toContain('Fence device fence-vm2 is not used');
});

test('the forecast counts a device only for the node with its port', () => {
  const world = clusterWith(3, serviceOn('db', 'n2'));
  world.forecaster = forecastLoss;
  configure(world, device('n1'));
  world.run(10_000);
  const forecast = world.leader()?.node?.status()?.forecast;
  expect(forecast?.filter(({ proof }) => proof).map(({ member }) => member)).toEqual(['n1']);
});

test.each([
  ['pcmk_host_list=n2 plug=shop-vm2', 'plug=shop-vm2'],
  ['pcmk_host_map="n2:Shop\\ 2"', 'port=Shop 2'],
])('a device with %s names the machine to its agent only as %s', (parameters, line) => {
  const world = clusterWith(
    3,
    serviceOn('db', 'n2'),
    `primitive vm stonith:fence_test meta provides=power params ${parameters}`,
  );
  const inputs: unknown[] = [];
  world.onFence = (_, run) => {
    if (run.target !== undefined) inputs.push(fenceInput(run, [run.targetArgument ?? 'port']));
  };
  world.kill('n2', true);
  expect(world.run(60_000, () => inputs.length > 0)).toBe(true);
  expect(String(inputs[0]).match(/^(plug|port)=.*/gm)).toEqual([line]);
});
