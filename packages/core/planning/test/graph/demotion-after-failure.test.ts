import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const prefer = (node: string) => `location primary top rule role=Promoted 100: #uname eq ${node}`;

test.each(['restart', 'demote'])(
  'a failure that was recovered with on-fail=%s does not restart the instance after a later demotion',
  (onFail) => {
    const monitor = `op monitor interval=60s role=Promoted on-fail=${onFail}`;
    const cluster = new CrmCluster(
      `${FENCING}\nprimitive db ocf:test:Dummy ${monitor} op monitor interval=70s`,
    );
    // The simulated agent has no roles, so an injected exit code 8 stands in for "running promoted".
    cluster.onRun = (host, { operation, resource }) => {
      if (resource === 'db' && operation === 'promote') cluster.faults.set(`${host} monitor db`, 8);
      if (resource === 'db' && operation === 'demote') cluster.faults.delete(`${host} monitor db`);
    };
    cluster.load(`clone top db meta promotable=true\n${prefer('n3')}`);
    cluster.faults.set('n3 monitor db', 1);
    cluster.run(65_000);
    expect(cluster.status().failures).toMatchObject([{ node: 'n3', operation: 'monitor' }]);
    expect(cluster.takeOperations().at(-1)).toBe('n3 promote db');
    cluster.load(prefer('n2'), 3000);
    cluster.load('rsc_defaults resource-stickiness=1');
    expect(cluster.takeOperations()).toEqual(['n3 demote db', 'n2 promote db']);
    // A new failure is still recovered.
    cluster.faults.set('n3 monitor db', 1);
    expect(cluster.run(75_000, () => cluster.takeOperations().includes('n3 stop db'))).toBe(true);
  },
);
