// @module-tag system

import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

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

  test('notifies the survivors once an operator has confirmed that the node is off', () => {
    const { cluster, notices } = promotedOn('n3', true);
    cluster.fenceWorks = false;
    cluster.kill('n3', true);
    cluster.run(8000);
    cluster.submit({ kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'no power' });
    cluster.run(3000);
    expect(notices.filter((each) => each.startsWith('post-'))).toEqual([
      'post-demote n3',
      'post-stop n3',
      'post-promote n2',
    ]);
  });

  test('is not announced after a promotion that has overtaken a slow, unrelated action', () => {
    const { cluster, notices } = promotedOn('n3', true);
    cluster.slow.set('n1 start other', 18_000);
    cluster.load('primitive other ocf:test:Dummy\nlocation pinned other inf: n1');
    cluster.fenceWorks = false;
    cluster.kill('n3', true);
    cluster.run(5000);
    cluster.submit({ kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'no power' });
    cluster.run(30_000);
    expect(notices.slice(notices.indexOf('pre-promote n2'))).toEqual(['pre-promote n2', 'post-promote n2']);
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

describe('the loser of a tie between two nodes', () => {
  const DEPARTURE = ['pre-demote', 'post-demote', 'pre-stop', 'post-stop'];

  function pair(primary: string, survivor: string) {
    const cluster = new CrmCluster(
      `${FENCING}
primitive db ocf:test:Dummy
clone top db meta promotable=true notify=true
location primary top rule role=Promoted 100: #uname eq ${primary}
location successor top rule role=Promoted 50: #uname eq ${survivor}`,
      ['n1', 'n2'],
    );
    cluster.run(5000);
    const notices: string[] = [];
    cluster.onRun = (host, { operation, attributes }) => {
      if (host === survivor && operation === 'notify')
        notices.push(`${attributes.CRM_meta_notify_type}-${attributes.CRM_meta_notify_operation}`);
    };
    return { cluster, notices };
  }

  test.each([
    ['n1', 'n2'],
    ['n2', 'n1'],
  ])('is announced once, and fenced once, if it is %s', (primary, survivor) => {
    const { cluster, notices } = pair(primary, survivor);
    cluster.kill(primary, true);
    cluster.run(120_000, () => notices.includes('post-promote'));
    expect(notices).toEqual([...DEPARTURE, 'pre-promote', 'post-promote']);
    cluster.load('primitive other ocf:test:Dummy');
    expect(notices.slice(6).filter((each) => /demote|stop/.test(each))).toEqual([]);
    expect(cluster.status().fencing.history).toHaveLength(1);
  });

  test.each([...DEPARTURE, 'pre-promote', 'post-promote'])(
    'is announced before the promotion, and never after it, if a change aborts the transition at %s',
    (last) => {
      const { cluster, notices } = pair('n1', 'n2');
      cluster.slow.set('n2 notify db', 500);
      cluster.kill('n1', true);
      expect(cluster.run(120_000, () => notices.includes(last))).toBe(true);
      cluster.load('primitive other ocf:test:Dummy', 10_000);
      const promotion = notices.indexOf('pre-promote');
      expect(notices.slice(promotion - 4, promotion)).toEqual(DEPARTURE);
      expect(notices.slice(promotion).filter((each) => DEPARTURE.includes(each))).toEqual([]);
      expect(cluster.ownershipRecords()).toContain('db#promoted@n2');
      expect(cluster.status().fencing.history).toHaveLength(1);
    },
  );

  test('is announced once an operator has confirmed that it is off', () => {
    const { cluster, notices } = pair('n1', 'n2');
    cluster.fenceWorks = false;
    cluster.kill('n1', true);
    cluster.run(30_000);
    cluster.request('n2', { kind: 'confirmFenced', node: 'n1', operator: 'ann', reason: 'no power' });
    cluster.run(5000);
    const promotion = notices.indexOf('pre-promote');
    expect(notices.slice(promotion - 4)).toEqual([...DEPARTURE, 'pre-promote', 'post-promote']);
  });

  test('is announced only after a slow device has reset it', () => {
    const { cluster, notices } = pair('n1', 'n2');
    cluster.fenceMs = { power: 15_000, answer: 0 };
    cluster.cut('n1', 'n2');
    cluster.kill('n1', true);
    expect(cluster.run(200_000, () => cluster.fenceRuns.length > 0)).toBe(true);
    cluster.run(14_000);
    expect(notices).toEqual([]);
    cluster.run(5000);
    expect(notices).toEqual([...DEPARTURE, 'pre-promote', 'post-promote']);
  });

  test('is replaced after maintenance if an operator fenced it meanwhile', () => {
    const { cluster, notices } = pair('n1', 'n2');
    cluster.maintenance(true);
    cluster.cut('n1', 'n2');
    cluster.run(10_000);
    cluster.request('n2', { kind: 'fence', node: 'n1', action: 'reboot', origin: 'ann' });
    cluster.run(20_000);
    expect(notices).toEqual([]);
    cluster.maintenance(false);
    expect(cluster.ownershipRecords()).toEqual(['db#promoted@n2', 'db@n2']);
    expect(cluster.fenceRuns).toHaveLength(1);
  });

  test('is not announced if it rejoins first', () => {
    const { cluster, notices } = pair('n1', 'n2');
    cluster.slow.set('n2 notify db', 20_000);
    cluster.kill('n1', true);
    expect(cluster.run(120_000, () => notices.length > 0)).toBe(true);
    cluster.slow.clear();
    if (cluster.host('n1').node === null) cluster.boot('n1');
    cluster.run(40_000);
    expect(notices).not.toContain('post-demote');
    expect(cluster.status().fencing.history).toHaveLength(1);
    expect(cluster.status().nodes.map(({ state }) => state)).toEqual(['online', 'online']);
  });
});
