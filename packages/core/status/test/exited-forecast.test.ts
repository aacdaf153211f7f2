import { headlineOf } from '@holdfast/health';
import { CrmCluster, FENCING, forecastLoss } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const WEB = 'primitive web ocf:test:Dummy op monitor interval=1s';

/** Returns a cluster in which the process of `web` on n3 has exited during the maintenance of that node. */
function exitedOnN3(statements: string): CrmCluster {
  const world = new CrmCluster(FENCING);
  world.forecaster = forecastLoss;
  world.load(`${WEB}\n${statements}`);
  world.load('node n3 attributes maintenance=true');
  world.takeOperations();
  world.feed(world.host('n3'), { kind: 'processEnded', resource: 'web' });
  world.run(5000);
  expect(world.takeOperations()).toEqual([]);
  return world;
}

const stopsIn = (world: CrmCluster) => world.status().forecast?.map(({ stops }) => stops);

test('an instance that has exited in maintenance does not keep its clone alive in the forecast', () => {
  const world = exitedOnN3('clone webs web\nlocation never webs -inf: n2');
  expect(stopsIn(world)).toEqual([[{ resource: 'web', reason: 'its process has exited on n3' }], [], []]);
});

test('a service that has exited in maintenance is not lost again with its node', () => {
  const world = exitedOnN3('location only web -inf: n1\nlocation also web -inf: n2');
  expect(stopsIn(world)).toEqual([[], [], []]);
  expect(headlineOf(world.status())).not.toContain('cluster can survive');
});
