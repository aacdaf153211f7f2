import { CrmCluster, FENCING, joinNode } from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { expect, test } from 'vitest';

test.each([true, false])(
  'a new host does not inherit the fencing test of its name (removed first: %s)',
  (removes) => {
    const cluster = new CrmCluster(FENCING, ['n1', 'n2']);
    const fenced = () => cluster.status().fencing.history.map(({ target }) => target);
    const untested = () =>
      warningsOf(cluster.status()).flatMap(({ code, nodes }) => (code === 'FENCING_UNTESTED' ? nodes : []));
    cluster.submit({ kind: 'fence', node: 'n2', action: 'reboot', origin: 'test' });
    cluster.run(10_000);
    expect(fenced()).toContain('n2');
    if (removes) cluster.submit({ kind: 'removeMember', node: 'n2', origin: 'test' });
    joinNode(cluster, 'n1', 'n2', ['n1', 'n2'], 'peer-of-the-new-host');
    // Its daemon restarts once, to continue above the incarnation of its predecessor.
    expect(cluster.run(10_000, () => cluster.host('n2').node === null)).toBe(true);
    cluster.boot('n2', 'peer-of-the-new-host');
    cluster.run(30_000);
    expect(cluster.status().nodes).toMatchObject([{ state: 'online' }, { state: 'online' }]);
    expect([fenced(), untested()]).toEqual([[], ['n1', 'n2']]);
  },
);
