import { monitored, StackCluster } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const web = (level: number, onFail = 'restart') =>
  monitored('web', `on-fail=${onFail} params level=${level}`);

function running(onFail?: string): StackCluster {
  const cluster = new StackCluster('', ['n1']);
  cluster.metadata =
    '<resource-agent name="web"><parameters><parameter name="level" reloadable="1"/></parameters>' +
    '<actions><action name="reload-agent" timeout="20"/></actions></resource-agent>';
  cluster.load(web(0, onFail));
  cluster.takeOperations();
  return cluster;
}

test.each([
  ['restart', ['n1 stop web', 'n1 start web']],
  ['ignore', ['n1 reload-agent web']],
])(
  'a reload that waits for a failing monitor does not hide the failure (on-fail=%s)',
  (onFail, operations) => {
    const cluster = running(onFail);
    cluster.slow.set('n1 monitor web', 1500);
    cluster.run(1100);
    cluster.crash('n1', 'web');
    cluster.load(web(1, onFail), 0);
    cluster.slow.clear();
    cluster.run(4000);
    expect(cluster.takeOperations()).toEqual(operations);
  },
);

test('a series of requested reloads lets the monitor run', () => {
  const cluster = running();
  cluster.slow.set('n1 reload web', 500);
  const resource = { id: 'web', class: 'ocf', provider: 'test', type: 'web' };
  for (let count = 0; count < 20; count++)
    cluster.request('n1', {
      kind: 'resourceAction',
      action: 'reload',
      resource,
      attributes: {},
      timeoutMs: 5000,
    });
  cluster.faults.set('n1 monitor web', 1);
  cluster.run(2500);
  expect(cluster.logged('operation-failed')).not.toEqual([]);
});

test('a command of the leader does not wait for a series of requested reloads', () => {
  const cluster = running();
  cluster.slow.set('n1 reload web', 500);
  const resource = { id: 'web', class: 'ocf', provider: 'test', type: 'web' };
  const reload = { action: 'reload', resource, attributes: {}, timeoutMs: 5000 } as const;
  for (let count = 0; count < 20; count++) cluster.request('n1', { kind: 'resourceAction', ...reload });
  cluster.load(web(1), 1500);
  expect(cluster.takeOperations()).toContain('n1 reload-agent web');
});
