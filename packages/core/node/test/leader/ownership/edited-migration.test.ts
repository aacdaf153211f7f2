import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const METADATA = `<resource-agent name="vm"><parameters>
<parameter name="disk"><content type="string"/></parameter>
<parameter name="level" reloadable="1"><content type="string"/></parameter>
</parameters><actions><action name="reload-agent" timeout="20"/></actions></resource-agent>`;

const guest = (parameters: string) =>
  `primitive vm ocf:test:vm params ${parameters} op monitor interval=1s meta allow-migrate=true`;
const on = (node: string) => `location place vm 100: ${node}`;

function runningGuest(): CrmCluster {
  const cluster = new CrmCluster(FENCING);
  cluster.metadata = METADATA;
  cluster.load(`${guest('disk=a level=1')}\n${on('n3')}`, 3000);
  cluster.takeOperations();
  return cluster;
}

const operations = (cluster: CrmCluster) => cluster.takeOperations().filter((line) => line.endsWith(' vm'));

test('a guest that must be restarted for a new parameter is not live-migrated', () => {
  const cluster = runningGuest();
  cluster.load(`${guest('disk=b level=1')}\n${on('n2')}`, 5000);
  expect(operations(cluster)).toEqual(['n3 stop vm', 'n2 start vm']);
});

test('a guest that is due for a reload is live-migrated, and then reloaded', () => {
  const cluster = runningGuest();
  cluster.load(`${guest('disk=a level=2')}\n${on('n2')}`, 5000);
  expect(operations(cluster)).toEqual([
    'n3 migrate_to vm',
    'n2 migrate_from vm',
    'n3 stop vm',
    'n2 reload-agent vm',
  ]);
});

test.each([
  ['disk=b level=1', false],
  ['disk=a level=2', false],
  ['disk=b level=1', true],
  ['disk=a level=2', true],
])('a change to %s during the transfer is applied (new leader: %s)', (parameters, changesLeader) => {
  const cluster = runningGuest();
  expect(cluster.leader()?.name).toBe('n1');
  const applied: string[] = [];
  cluster.onRun = (_, { operation, attributes: { disk, level } }) => {
    if (operation === 'start' || operation === 'reload-agent') applied.push(`disk=${disk} level=${level}`);
  };
  cluster.slow.set('n3 migrate_to vm', 3000);
  cluster.load(on('n2'), 500);
  cluster.load(guest(parameters), 100);
  if (changesLeader) cluster.kill('n1', true);
  cluster.run(30_000);
  expect([applied, cluster.where('vm')]).toEqual([[parameters], ['n2']]);
});
