import { describe, expect, test } from 'vitest';
import { CrmCluster, FENCING } from './crm-cluster.ts';

/** Returns a cluster in which `db` is promoted on one node, and the notifications that another receives from now on. */
function promotedOn(primary: string, notify: boolean, others = 0) {
  const fillers = Array.from(
    { length: others },
    (_, at) => `primitive r${at} ocf:test:Dummy params at=${at}`,
  );
  const cluster = new CrmCluster(`${FENCING}\n${fillers.join('\n')}
primitive db ocf:test:Dummy
clone top db meta promotable=true notify=${notify}
location primary top rule role=Promoted 100: #uname eq ${primary}
location successor top rule role=Promoted 50: #uname eq n2`);
  cluster.run(5000);
  const notices: string[] = [];
  cluster.onRun = (host, { operation, attributes }) => {
    const meta = (name: string) => attributes[`CRM_meta_notify_${name}`];
    if (host === 'n2' && operation === 'notify')
      notices.push(`${meta('type')}-${meta('operation')} ${meta(`${meta('operation')}_uname`)}`);
  };
  return { cluster, notices };
}

describe('the loss of a node with an instance of a clone', () => {
  test.each(['n1', 'n3'])('notifies the survivors of the demotion and the stop on %s', (primary) => {
    const { cluster, notices } = promotedOn(primary, true);
    cluster.kill(primary, true);
    cluster.run(6000);
    expect(notices).toEqual([
      ...['pre-demote', 'post-demote', 'pre-stop', 'post-stop'].map((each) => `${each} ${primary}`),
      'pre-promote n2',
      'post-promote n2',
    ]);
  });

  test.each([0, 200])('announces nothing as done until it is fenced, beside %i other resources', (others) => {
    const [notified, plain] = [true, false].map((notify) => {
      const { cluster, notices } = promotedOn('n3', notify, others);
      cluster.fenceWorks = false;
      cluster.kill('n3', true);
      cluster.run(8000);
      expect(notices.filter((each) => /^post-|promote/.test(each))).toEqual([]);
      // Each attempt at fencing is announced, and the attempts back off.
      expect(notices.length).toBeLessThan(15);
      return cluster.resource('db');
    });
    expect(notified).toEqual(plain);
  });
});
