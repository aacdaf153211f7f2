import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, expect, test } from 'vitest';
import { currentState } from '../../../packages/compat/pacemaker-tools/src/last-known-state.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { ControlClient } from '../../../packages/libraries/client/src/index.ts';
import { ClientCluster } from '../../../packages/programs/cli/src/tool/client-cluster.ts';
import { API_REQUESTS } from '../../../packages/programs/daemon/src/control/api-requests.ts';
import { RequestFields } from '../../../packages/programs/daemon/src/control/request-fields.ts';
import {
  HoldfastError,
  revisionedConfigurationToJson,
  StreamableConfiguration,
} from '../../../packages/shared/model/src/index.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

let world: InMemoryWorld;
beforeEach(() => {
  world = new InMemoryWorld();
  bootRecordedCluster(world);
});

/** Runs a command on n1 as `holdfast tool` does, but without the control socket. */
async function tool(line: string) {
  const view = viewOf(world, 'n1');
  const { request } = view;
  const answer = async (route: string, body: unknown) => {
    if (route === 'GET /v1/state') return currentState(view, await view.status());
    const read = API_REQUESTS[route];
    if (!read) throw new HoldfastError('REQUEST_INVALID', { problem: `there is no ${route}` });
    const response = await request(read(new RequestFields(body ?? {})) as Parameters<typeof request>[0]);
    if (!response.ok) throw new HoldfastError(response.error.code, response.error.details);
    const { value } = response;
    return JSON.parse(
      JSON.stringify(
        value instanceof StreamableConfiguration ? revisionedConfigurationToJson(value.state) : value,
      ),
    );
  };
  const [program = '', ...args] = line.split(' ');
  const cluster = await ClientCluster.connect(new ControlClient({ answer }));
  return runProgram({ program, args, environment: {} }, cluster);
}

test('crm_resource --fail marks an instance on the named node as failed, and it is recovered', async () => {
  const since = world.trail.length;
  expect(await tool('crm_resource --fail -r d1 -N n2')).toMatchObject({ code: 1 });
  expect(await tool('crm_resource --fail -r d1 -N n1')).toEqual({ code: 0, stdout: '', stderr: '' });
  const restarted = () => world.trail.slice(since).some((line) => / n1 start d1$/.test(line));
  world.run(10_000, restarted);
  expect(restarted()).toBe(true);
});

test('a user can query, take and release a claim', async () => {
  const claim = 'attrd_updater --claim --name speaker';
  expect(await tool(`${claim} --query`)).toMatchObject({ code: 78 });
  expect(await tool(`${claim} --update x`)).toMatchObject({ code: 0 });
  expect(await tool(`${claim} --query`)).toMatchObject({ stdout: 'name="speaker" host="n1" value="x"\n' });
  expect(await tool(`${claim} --delete`)).toMatchObject({ code: 0 });
  expect(await tool(`${claim} --query`)).toMatchObject({ code: 78 });
});
