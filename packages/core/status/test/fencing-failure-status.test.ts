import { problemsOf, sentenceOf } from '@holdfast/client';
import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { clusterWith, configure, POWER, serviceOn } from '@holdfast/in-memory-cluster';
import { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';

function problems(world: InMemoryWorld): string {
  const status = world.leader()?.node?.status();
  return (status ? problemsOf(status) : []).map((each) => `${sentenceOf(each)}: ${each.cause}`).join('\n');
}

test('the status keeps the cause of a failed fencing while the next attempt runs', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n3'));
  world.fenceWorks = false;
  world.fenceProblem = 'wrong password';
  world.kill('n3', false);
  const isRetrying = () => {
    const fencing = world.leader()?.node?.status()?.fencing;
    return fencing?.history[0]?.state === 'failed' && fencing.pending.length > 0;
  };
  expect(world.run(20_000, isRetrying)).toBe(true);
  expect(problems(world)).toContain('n3 is lost and not fenced: fencing failed: wrong password');
});

test.each([
  ['the device works', (world: InMemoryWorld) => Object.assign(world, { fenceWorks: true })],
  ['fencing is disabled', (world: InMemoryWorld) => configure(world, 'property fencing-enabled=false')],
])('the status shows a failed unfencing until %s', (_, repair) => {
  const world = clusterWith(3);
  world.fenceWorks = false;
  world.fenceProblem = 'no such disk';
  configure(
    world,
    'primitive disk stonith:fence_scsi params pcmk_host_list="n1 n2 n3"',
    serviceOn('db', 'n3'),
  );
  world.run(3000);
  expect(problems(world)).toContain('n1, n2, n3 could not be unfenced: no such disk');
  repair(world);
  expect(world.run(60_000, () => !problems(world).includes('unfenced'))).toBe(true);
});

test.each([
  ['online', false],
  ['lost', true],
])('a failed fencing of a node that is %s suggests a confirmation: %s', (_, isLost) => {
  const world = clusterWith(3, POWER);
  const leader = world.leader()?.name ?? '';
  const node = leader === 'n3' ? 'n2' : 'n3';
  world.fenceWorks = false;
  if (isLost) world.kill(node, true);
  world.run(10_000);
  const request = world.request(leader, { kind: 'fence', node, action: 'reboot', origin: 'test' });
  world.run(120_000, () => world.answers.has(request));
  const answer = world.answers.get(request);
  if (answer?.ok !== false) throw new Error('the fencing has not failed');
  const { action } = new HoldfastError('FENCING_FAILED', answer.error.details);
  expect(action.includes('node confirm')).toBe(isLost);
});
