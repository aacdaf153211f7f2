import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

test('a changed parameter restarts a resource although another one contains asterisks', () => {
  const withValue = (value: string) => service('web', `banner="******** start" database=${value}`);
  const cluster = new CrmCluster(`${FENCING}\n${withValue('old')}`);
  cluster.takeOperations();
  cluster.load(withValue('new'));
  expect(cluster.takeOperations().map((each) => each.slice(3))).toEqual(['stop web', 'start web']);
});
