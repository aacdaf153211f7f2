import { bootCluster, fenceDevice, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

test.each(['off', 'OFF', 'PowerOff'])('stonith-action=%s powers a lost node off', (value) => {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const pairs = [{ id: 'action', name: 'stonith-action', value }];
  world.configure('n1', { resources: [fenceDevice()], options: [{ id: 'o', rules: [], pairs }] });
  world.run(2000);
  const target = NAMES.find((name) => name !== world.leader()?.name) ?? '';
  world.isolate(target);
  const fencing = () => world.fenceRuns.find((run) => / (off|reboot) /.test(run));
  world.run(10_000, () => fencing() !== undefined);
  expect(fencing()).toMatch(new RegExp(` off ${target}$`));
});
