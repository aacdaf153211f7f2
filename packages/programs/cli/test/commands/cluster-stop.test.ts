import { afterEach, beforeEach, expect, test } from 'vitest';
import { ClusterStop } from '../../src/commands/cluster/stop.ts';
import { NodeFence } from '../../src/commands/node/fence.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

let server: FakeControlServer;
beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});
afterEach(() => server.close());

test.each([
  [[], ''],
  [['n2'], 'warning: until n1 rejoins, a failure of n2 would leave the cluster without quorum\n'],
  [
    ['n2', 'n3'],
    'warning: until n1 rejoins, a failure of any other node would leave the cluster without quorum\n',
  ],
])(
  "stopping a node warns that %j can no longer be lost, according to the cluster's forecast",
  async (left, warning) => {
    const loss = { quorum: true, proof: true, stops: [] };
    server.forecast = ['n1', 'n2', 'n3'].map((member) => ({
      ...loss,
      member,
      ...(member === 'n1' ? { binds: { left, fenced: [] } } : {}),
    }));
    expect((await runAt(server.socket, ClusterStop, [])).err).toBe(warning);
    expect((await runAt(server.socket, NodeFence, ['n1', '--dry-run'])).err).toBe('');
  },
);
