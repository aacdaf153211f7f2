import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** Returns a cluster in which the recovery of `web` waits 5 s for the stop of a dependant, and the node of `web`. */
function cluster(onFail = 'restart') {
  const world = new CrmCluster(`${FENCING}
primitive web ocf:test:Dummy op monitor interval=1s on-fail=${onFail} meta migration-threshold=2
primitive cache ocf:test:Dummy
group site web cache`);
  const [home = ''] = world.where('web');
  world.slow.set(`${home} stop cache`, 5000);
  const failCount = () => world.status().failures.reduce((sum, each) => sum + each.failCount, 0);
  return { world, home, failCount };
}

describe('the fail count', () => {
  test('rises by one if a crash fails two monitors in different ways before the recovery', () => {
    const { world, home, failCount } = cluster();
    world.faults.set(`${home} monitor web`, 1);
    world.run(2000, () => failCount() > 0);
    world.faults.clear();
    world.host(home).active.delete('web');
    world.run(10_000);
    expect(failCount()).toBe(1);
    expect(world.where('web')).toEqual([home]);
  });

  test('rises again for a failure that follows a success', () => {
    const { world, home, failCount } = cluster('block');
    for (const rcCode of [1, 0, 1]) {
      world.faults.set(`${home} monitor web`, rcCode);
      world.run(3000);
    }
    expect(failCount()).toBe(2);
  });
});
