// @module-tag system

import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, describe, expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

describe('crm_resource without a node', () => {
  let world: InMemoryWorld;

  beforeEach(() => {
    world = new InMemoryWorld();
    bootRecordedCluster(world);
  });

  /** Runs `crm_resource` on one node and returns the result with the resulting `cli-` constraints. */
  async function call(member: string, ...args: string[]) {
    const cluster = viewOf(world, member);
    const { code, stderr } = await runProgram({ program: 'crm_resource', args, environment: {} }, cluster);
    const made = cluster
      .configuration()
      .configuration.constraints.flatMap((each) =>
        each.kind === 'location' && each.id.startsWith('cli-')
          ? [`${each.id} ${each.node} ${each.score}`]
          : [],
      );
    return { code, stderr, made };
  }

  test.each(['n1', 'n2'])('bans the node where the resource runs when called on %s', async (member) => {
    const made = ['cli-ban-d1-on-n1 n1 -INFINITY'];
    expect(await call(member, '-M', '-r', 'd1')).toEqual({ code: 0, stderr: '', made });
    await call(member, '-U', '-r', 'd1');
    world.run(3000);
    const [node] =
      (await viewOf(world, member).status()).resources.find(({ id }) => id === 'd1')?.nodes ?? [];
    const again = [`cli-ban-d1-on-${node} ${node} -INFINITY`];
    expect(await call(member, '-B', '-r', 'd1')).toEqual({ code: 0, stderr: '', made: again });
  });

  test.each(['-M', '-B'])('%s bans the node of the promoted instance', async (command) => {
    const made = ['cli-ban-db-clone-on-n3 n3 -INFINITY'];
    expect(await call('n1', command, '-r', 'db-clone')).toEqual({ code: 0, stderr: '', made });
  });

  test('is refused if the resource is active on no node or on several', async () => {
    const stopped = await call('n1', '-B', '-r', 'off');
    expect(stopped).toMatchObject({ code: 64, made: [] });
    expect(stopped.stderr).toContain("Resource 'off' not moved: active in 0 locations");
    world.request('n1', {
      kind: 'attribute',
      node: 'n3',
      name: 'master-db',
      value: null,
      lifetime: 'reboot',
      origin: 'agent',
    });
    const isDemoted = () => world.trail.some((line) => line.endsWith('n3 demote db'));
    expect(world.run(5000, isDemoted)).toBe(true);
    world.faults.delete('n3 monitor db');
    world.run(1000);
    expect(await call('n1', '-M', '-r', 'db-clone')).toMatchObject({ code: 64, made: [] });
  });
});
