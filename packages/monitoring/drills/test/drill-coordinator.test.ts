import type { ProcessRunner } from '@holdfast/ports';
import type { DrillMessage, DrillRecord } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { DrillActions } from '../src/drill-actions.ts';
import { DrillCoordinator } from '../src/drill-coordinator.ts';
import { withRunning } from '../src/drill-records.ts';
import { OutOfBandRunner } from '../src/out-of-band-runner.ts';
import { FakeCluster } from './fake-cluster.ts';

const by = { user: 'alice', host: 'n1', command: 'holdfast drill web' };
const wish = { resource: 'web', kind: 'move', probe: '10.0.0.1:80' } as const;

function coordinatorFor(seen: FakeCluster) {
  const told: DrillMessage[] = [];
  const timeoutsMs: number[] = [];
  const coordinator = new DrillCoordinator({
    seen,
    isLeader: () => true,
    request: async ({ bytes, timeoutMs }) => {
      timeoutsMs.push(timeoutMs);
      told.push(JSON.parse(Buffer.from(bytes).toString()));
      return Buffer.from('{"ok":true,"value":null}');
    },
    monitors: new OutOfBandRunner({} as never),
    runner: {} as ProcessRunner,
    policyWorker: new URL('file:///nowhere'),
    socket: '/nowhere',
    logger: { log: () => undefined },
  });
  return { coordinator, told, timeoutsMs };
}

test('a drill can be scheduled only for a resource, not for the id of one of its operations', async () => {
  const cluster = new FakeCluster('primitive web ocf:heartbeat:Dummy op monitor interval=10s');
  const { coordinator } = coordinatorFor(cluster);
  await expect(coordinator.submit({ ...wish, when: 'daily 03:00' }, by)).resolves.toHaveProperty(
    'planned.name',
    'web-move',
  );
  const part = cluster
    .configuration()
    .configuration.resources.flatMap((each) =>
      each.kind === 'primitive' ? each.operations.map(({ id }) => id) : [],
    );
  expect(part).toHaveLength(1);
  const order = coordinator.submit({ ...wish, resource: part[0] ?? '', when: 'daily 03:00' }, by);
  await expect(order).rejects.toThrow('resource web-monitor-10s not found');
});

test('a drill query reports promptly that the node running the drill is unresponsive', async () => {
  const cluster = new FakeCluster('primitive web ocf:heartbeat:Dummy');
  const { coordinator, timeoutsMs } = coordinatorFor(cluster);
  const record = { ...wish, id: 'web-move-1', by, runner: 'n2', homes: [] } as unknown as DrillRecord;
  await new DrillActions(cluster, by).edit((now) => withRunning(now, record));
  expect((await coordinator.report()).running?.phase).toBe(
    'n2 is not responding: another node will restore the previous state',
  );
  // The timeout must be well below the ten seconds that clients wait.
  expect(timeoutsMs[0]).toBeLessThan(5_000);
});

test('a drill can be stopped from a node that has not yet seen it start', async () => {
  const cluster = new FakeCluster('primitive web ocf:heartbeat:Dummy');
  const { coordinator, told } = coordinatorFor(cluster);
  const before = cluster.configuration();
  const record = { ...wish, id: 'web-move-1', by, runner: 'n2', homes: [] } as unknown as DrillRecord;
  await new DrillActions(cluster, by).edit((now) => withRunning(now, record));
  cluster.setStaleConfiguration(before);
  await coordinator.cancel('web-move-1', by);
  expect(told).toEqual([{ kind: 'stop', id: 'web-move-1' }]);
});

test('stopping an unknown drill points to the list of drills', async () => {
  const { coordinator } = coordinatorFor(new FakeCluster('primitive web ocf:heartbeat:Dummy'));
  await expect(coordinator.cancel('web', by)).rejects.toMatchObject({
    code: 'NO_SUCH_OBJECT',
    action: expect.stringContaining('holdfast drill list'),
  });
});
