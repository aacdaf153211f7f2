// @module-tag system

import { NODES, PowerCluster, powerDevice, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** Returns a cluster whose leader is n1, with one service on the given node. */
function serving(node: string, settings = '', nodes = ['n1', 'n2']): PowerCluster {
  const cluster = new PowerCluster(
    `${powerDevice(settings)}\n${service('web')}\nlocation home web 50: ${node}`,
    nodes,
  );
  expect([cluster.leader()?.name, ...cluster.where('web')]).toEqual(['n1', node]);
  return cluster;
}

const other = (node: string) => (node === 'n1' ? 'n2' : 'n1');
const resets = (cluster: PowerCluster) =>
  [...cluster.hosts.values()].filter(({ boots }) => boots > 1).map(({ name }) => name);

/** Starts a stream of configuration changes on the leader, and returns in the middle of one. */
function beginWrites(cluster: PowerCluster, forMs: number): void {
  for (let count = 0; count < 500; count++) {
    const pairs = [{ id: 'counter-value', name: 'counter', value: String(count) }];
    const entity = { kind: 'resource-defaults', value: { id: 'counter', rules: [], pairs } };
    const request = {
      kind: 'change',
      change: { operations: [{ kind: 'put', entity }] },
      origin: 'test',
    } as const;
    cluster.after(count, () => cluster.host('n1').node && cluster.request('n1', request));
  }
  cluster.run(forMs);
}

/** Returns the time from the failure of a node until its service runs elsewhere. */
function failoverMs(cluster: PowerCluster, node: string, failure: 'losePower' | 'hang'): number {
  beginWrites(cluster, 100);
  const sinceMs = cluster.nowMs;
  cluster[failure](node);
  expect(cluster.run(300_000, () => cluster.where('web').some((each) => each !== node))).toBe(true);
  return cluster.nowMs - sinceMs;
}

describe.each(['n1', 'n2'])('with the service on %s', (node) => {
  test.each(['losePower', 'hang'] as const)('two nodes fail over about as fast as three: %s', (failure) => {
    const threeMs = failoverMs(serving(node, '', NODES), node, failure);
    expect(failoverMs(serving(node), node, failure)).toBeLessThan(threeMs + 500);
  });

  test.each([100, 101, 102, 103, 104])(
    'a link cut %i ms into a stream of changes resets the idle node',
    (atMs) => {
      const cluster = serving(node);
      cluster.offMs = 90_000;
      beginWrites(cluster, atMs);
      cluster.cut('n1', 'n2');
      cluster.run(400_000);
      expect(resets(cluster)).toEqual([other(node)]);
    },
  );

  test('one fast fencing does not shorten the turn', () => {
    const cluster = serving(node);
    cluster.losePower(other(node));
    cluster.run(30_000);
    cluster.offMs = 40_000;
    cluster.cut('n1', 'n2');
    cluster.run(300_000);
    expect(resets(cluster)).toEqual([other(node)]);
  });

  test("the idle node waits for the operator's delay, and then fences a peer that cannot fence", () => {
    const cluster = serving(node, `pcmk_delay_base=${node}:300s`);
    cluster.refused.add(other(node));
    cluster.cut('n1', 'n2');
    cluster.run(300_000);
    expect(resets(cluster)).toEqual([]);
    cluster.run(5000);
    expect(cluster.where('web')).toEqual([other(node)]);
  });

  test('the turn begins again when the devices come back into reach', () => {
    for (const outageMs of [85_000, 365_000, 372_000]) {
      const cluster = serving(node);
      cluster.offMs = 20_000;
      cluster.unplugged.add('n1').add('n2');
      cluster.cut('n1', 'n2');
      cluster.run(outageMs);
      cluster.unplugged.clear();
      cluster.run(500_000);
      expect(resets(cluster), `after ${outageMs} ms`).toEqual([other(node)]);
    }
  });

  test.each([1200, 3000, 8000])(
    'a node that was silent for %i ms does not fence a peer that may be fencing it',
    (ms) => {
      const cluster = serving(node);
      cluster.offMs = 10_000;
      cluster.unplugged.add(node);
      cluster.cut('n1', 'n2');
      cluster.run(ms);
      cluster.unplugged.clear();
      cluster.run(600_000);
      expect(resets(cluster)).toEqual([node]);
    },
  );

  test('a node that has sent its order is not fenced when it then falls silent', () => {
    const cluster = serving(node);
    cluster.offMs = 30_000;
    cluster.cut('n1', 'n2');
    cluster.run(2000);
    cluster.unplugged.add(node);
    cluster.run(100_000);
    expect(resets(cluster)).toEqual([other(node)]);
  });

  test('a node whose port is the last to come back after an outage of the switch is not reset', () => {
    const cluster = serving(node);
    cluster.unplugged.add('n1').add('n2');
    cluster.cut('n1', 'n2');
    cluster.run(15_500);
    cluster.unplugged.delete(other(node));
    cluster.run(3000);
    cluster.unplugged.clear();
    cluster.cuts.clear();
    cluster.run(200_000);
    expect(resets(cluster)).toEqual([]);
  });

  test('a node that is stopping its resources for standby does not reset the one that can take them', () => {
    const cluster = serving(node);
    cluster.slow.set(`${node} stop web`, 15_000);
    cluster.load(`node ${node} attributes standby=on`);
    cluster.cut('n1', 'n2');
    cluster.run(300_000);
    expect([resets(cluster), cluster.where('web')]).toEqual([[node], [other(node)]]);
  });

  test('a node in standby fences one that serves only once that is down', () => {
    const cluster = serving(node);
    cluster.load(`node ${other(node)} attributes standby=on`);
    cluster.refused.add(other(node));
    cluster.cut('n1', 'n2');
    cluster.run(900_000);
    expect(resets(cluster)).toEqual([]);
    expect(cluster.host(other(node)).node?.status()?.warnings.join()).toContain('could not take over');
    cluster.losePower(node);
    expect(cluster.run(15_000, () => cluster.leader() !== undefined)).toBe(true);
  });
});

test('a leader that runs no instance of a clone loses the tie', () => {
  const cluster = new PowerCluster(
    `${powerDevice()}\n${service('web')}\nclone webs web\nlocation not webs -inf: n1`,
  );
  cluster.cut('n1', 'n2');
  cluster.run(300_000);
  expect(resets(cluster)).toEqual(['n1']);
});

test('a non-voter that is lost together with the other voter does not block the tie', () => {
  const cluster = serving('n2', '', NODES);
  cluster.submit({ kind: 'memberVote', node: 'n3', voter: false, origin: 'ann' });
  cluster.run(5000);
  cluster.losePower('n2');
  cluster.losePower('n3');
  expect(cluster.run(15_000, () => cluster.where('web').includes('n1'))).toBe(true);
});

test('no operator can confirm that the other voter is off while a non-voter reaches it', () => {
  const cluster = serving('n2', '', NODES);
  cluster.submit({ kind: 'memberVote', node: 'n3', voter: false, origin: 'ann' });
  cluster.run(5000);
  cluster.cut('n1', 'n2');
  cluster.run(15_000);
  const request = cluster.request('n1', {
    kind: 'confirmFenced',
    node: 'n2',
    operator: 'ann',
    reason: 'off',
  });
  cluster.run(30_000);
  expect(cluster.answers.get(request)).toMatchObject({ ok: false, error: { code: 'FENCING_REFUSED' } });
  expect(cluster.host('n1').node?.inspect().voters).toEqual(['n1', 'n2']);
  expect(resets(cluster)).toEqual([]);
  expect(cluster.where('web')).toEqual(['n2']);
});

describe("an operator's fencing in a tie", () => {
  function fence(cluster: PowerCluster, from: string) {
    const request = cluster.request(from, {
      kind: 'fence',
      node: other(from),
      action: 'reboot',
      origin: 'ann',
    });
    cluster.run(10_000, () => cluster.answers.has(request));
    return cluster.answers.get(request);
  }

  test('works in maintenance, reports a failure, and does not wait for a turn', () => {
    const cluster = serving('n1');
    cluster.maintenance(true);
    cluster.hang('n1');
    cluster.run(200_000);
    expect(cluster.orders).toEqual([]);
    cluster.refused.add('n1');
    expect(fence(cluster, 'n2')).toMatchObject({ error: { code: 'FENCING_FAILED' } });
    cluster.refused.clear();
    cluster.run(60_000);
    expect(cluster.orders).toEqual([]);
    expect(fence(cluster, 'n2')).toMatchObject({ ok: true });
    expect(cluster.leader()?.name).toBe('n2');
    cluster.run(20_000);
    expect(cluster.orders).toEqual(['n2 off n1', 'n2 on n1']);
  });

  test.each(['n1', 'n2'])('works on %s at any time after the cut', (from) => {
    for (let afterMs = 100; afterMs < 1500; afterMs += 100) {
      const cluster = serving('n1');
      cluster.maintenance(true);
      cluster.cut('n1', 'n2');
      cluster.run(afterMs);
      // Until its lease ends, a follower sends the request to the leader, which it cannot reach.
      if (from === 'n2' && cluster.host(from).node?.inspect().authority) continue;
      expect(fence(cluster, from), `after ${afterMs} ms`).toMatchObject({ ok: true });
    }
  });

  test('is refused on a node that has restarted since, because its peer may have newer data', () => {
    const cluster = serving('n1');
    cluster.maintenance(true);
    cluster.cut('n1', 'n2');
    cluster.kill('n2', false);
    cluster.boot('n2');
    cluster.run(5000);
    expect(fence(cluster, 'n2')).toMatchObject({ error: { code: 'GO_ON_REFUSED' } });
    expect(cluster.orders).toEqual([]);
  });
});

describe('a slow fence device', () => {
  function slow(statusMs: number, nodes?: string[]): PowerCluster {
    const cluster = serving('n2', '', nodes);
    cluster.submit({ kind: 'timing', toleranceMs: 5000, origin: 'test' });
    cluster.run(2000);
    cluster.statusMs = statusMs;
    return cluster;
  }

  test('is not asked again if the response would come after the tolerance', () => {
    const cluster = slow(2500, NODES);
    failoverMs(cluster, 'n2', 'hang');
    expect(cluster.queries).toEqual(['n1']);
  });

  test('does not pass for an outage of the network when it has been as slow during the tolerance', () => {
    const threeMs = failoverMs(slow(3300, NODES), 'n2', 'hang');
    expect(failoverMs(slow(3300), 'n2', 'hang')).toBeLessThan(threeMs + 3500);
  });

  test('leaves the port of the peer its time to return if only one response was late', () => {
    const cluster = slow(150);
    cluster.unplugged.add('n2');
    cluster.cut('n1', 'n2');
    cluster.run(5000);
    cluster.statusMs = 3300;
    cluster.run(7000);
    expect(cluster.orders).toEqual([]);
    cluster.run(3000);
    expect(cluster.orders).toContain('n1 off n2');
  });
});
