import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import type { Cluster } from '../src/cluster.ts';
import type { CommandCall } from '../src/command-call.ts';
import { stonithAdmin } from '../src/fencing/stonith-admin.ts';

/** Runs the command just after n2 was unfenced, and returns its requests. */
async function requestsOf(...args: string[]): Promise<ApiRequest[]> {
  const requests: ApiRequest[] = [];
  const history = [{ target: 'n2', action: 'on', state: 'done', atMs: Date.now() }];
  const cluster = {
    nodes: () => [{ name: 'n2', online: true }],
    configuration: () => EMPTY_REVISIONED_CONFIGURATION,
    status: async () => ({ fencing: { pending: [], history } }),
    request: async (request: ApiRequest) => ({ ok: true, value: requests.push(request) }),
  };
  await stonithAdmin({ args } as unknown as CommandCall, cluster as unknown as Cluster);
  return requests;
}

test('stonith_admin -U asks the cluster to unfence the node', async () => {
  expect(await requestsOf('-U', 'n2')).toMatchObject([{ kind: 'fence', node: 'n2', action: 'on' }]);
});

test('a recent unfencing does not satisfy --tolerance', async () => {
  expect(await requestsOf('-B', 'n2', '--tolerance', '60')).toMatchObject([{ action: 'reboot' }]);
});
