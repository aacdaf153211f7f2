import { CrmCluster, FENCING, serviceOn } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

test.each([1, 4])(
  "a node with %i cores runs twice as many actions at once, whatever the leader's cores",
  (cores) => {
    const cluster = new CrmCluster(FENCING);
    cluster.cores.set('n3', cores);
    cluster.kill('n3', false);
    cluster.boot('n3');
    cluster.run(5000);
    const ids = Array.from({ length: 10 }, (_, at) => `r${at}`);
    for (const id of ids) cluster.slow.set(`n3 start ${id}`, 10_000);
    let starts = 0;
    cluster.onRun = (_host, { operation }) => {
      if (operation === 'start') starts++;
    };
    cluster.load(ids.map((id) => serviceOn(id, 'n3')).join('\n'), 3000);
    expect([cluster.leader()?.name, starts]).toEqual(['n1', 2 * cores]);
  },
);
