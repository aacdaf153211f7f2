import { Claim } from '@holdfast/agent-sdk';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeAll, expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { NodeAgentContext } from './node-agent-context.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const world = new InMemoryWorld();
beforeAll(() => bootRecordedCluster(world));

const call = (node: string, ...args: string[]) => {
  const environment = { OCF_RESOURCE_INSTANCE: 'db:1' };
  return runProgram({ program: 'attrd_updater', args, environment }, viewOf(world, node));
};

test('only one of two competing instances gets a claim, and the claim reports its owner', async () => {
  const [first, second] = [
    new Claim(new NodeAgentContext(world, 'n1')),
    new Claim(new NodeAgentContext(world, 'n2')),
  ];
  expect(await first.owner()).toBeUndefined();
  expect((await Promise.all([first.take('10.0.0.1:80'), second.take()])).toSorted()).toEqual([false, true]);
  const [winner, loser] = (await first.take('a "b"\nc')) ? [first, second] : [second, first];
  await winner.take('a "b"\nc');
  expect((await loser.owner())?.value).toBe('a "b"\nc');
  expect(await loser.release()).toBe(true);
  expect(await loser.take()).toBe(false);
  expect(await winner.release()).toBe(true);
  expect(await loser.take()).toBe(true);
  expect(await loser.release()).toBe(true);
});

test('attrd_updater --claim reports the result in its exit code and prints the owner', async () => {
  const name = ['--claim', '-n', 'speaker'];
  expect((await call('n1', ...name, '-Q')).code).toBe(78);
  expect(await call('n1', ...name, '-U', 'x')).toEqual({ code: 0, stdout: '', stderr: '' });
  expect(await call('n2', ...name, '-U', 'y')).toEqual({
    code: 108,
    stdout: 'name="speaker" host="n1" value="x"\n',
    stderr: 'attrd_updater: speaker is claimed by db:1 on n1\n',
  });
  expect((await call('n2', ...name, '-Q')).stdout).toBe('name="speaker" host="n1" value="x"\n');
  expect(await call('n1', ...name, '-B', 'x')).toMatchObject({ code: 64 });
  const long = await call('n1', ...name, '-U', 'x'.repeat(1001));
  expect(long).toMatchObject({ code: 1 });
  expect(long.stderr).toContain('limited to 1000 characters');
});
