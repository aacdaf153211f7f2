// @module-tag system

import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

let world: InMemoryWorld;
beforeEach(() => {
  world = new InMemoryWorld();
  bootRecordedCluster(world);
});

function call(node: string, line: string, environment = {}) {
  const [program = '', ...args] = line.split(' ');
  return runProgram({ program, args, environment }, viewOf(world, node));
}

/** Returns the starts and stops of `d1` on n1, from trail index `since` onwards. */
function operations(since: number): string[] {
  const lines = world.trail.slice(since).filter((line) => / n1 (stop|start) d1$/.test(line));
  return lines.map((line) => line.split(' ').at(-2) ?? '');
}

test.each([
  ['by an operator on any node', 'n2', '--fail --resource d1 --node n1', {}],
  ['by an agent such as linbit:drbd-attr', 'n1', '--fail --resource d1', { OCF_RESOURCE_INSTANCE: 'd1' }],
])('a call %s recovers the resource, and crm_mon shows the failure', async (_, node, args, environment) => {
  const since = world.trail.length;
  expect(await call(node, `crm_resource ${args}`, environment)).toEqual({ code: 0, stdout: '', stderr: '' });
  world.run(3000);
  expect(operations(since)).toEqual(['stop', 'start']);
  const { stdout } = await call(node, 'crm_mon -1f');
  expect(stdout).toMatch(/\* d1 asyncmon on n1 returned 'error' \(Simulated failure\) at /);
  expect(stdout).toMatch(/\* d1: .*fail-count=1/);
});

test.each([
  ['--fail --resource d1', 64, 'Must supply a node name with -N'],
  ['--fail --node n1', 64, 'Must supply a resource id with -r'],
  ['--fail --resource db-clone --node n1', 70, 'We can only process primitive resources, not db-clone'],
  ['--fail --resource d1 --node n9', 105, "Node 'n9' not found"],
  ['--fail --resource d1 --node n2', 1, 'running instance of d1 on n2 not found'],
])('%s is refused', async (args, code, message) => {
  const answer = await call('n1', `crm_resource ${args}`);
  expect(answer).toMatchObject({ code, stdout: '' });
  expect(answer.stderr).toContain(message);
});
