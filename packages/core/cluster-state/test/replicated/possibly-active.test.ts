// @module-tag system

import { parseStatements } from '@holdfast/formats';
import { headlineOf } from '@holdfast/health';
import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const DB = `${service('db')}\nlocation home db 100: n3`;
const APPS = `${service('app')}\nclone apps app`;

function changeTicket(cluster: CrmCluster, change: Record<string, string>): void {
  cluster.submit({ kind: 'siteTicket', id: 'main', change, origin: 'test' });
  cluster.run(1000);
}

function site(text: string, resource: string, policy = 'stop'): CrmCluster {
  const cluster = new CrmCluster(
    `${FENCING}\n${text}\nrsc_ticket needs main: ${resource} loss-policy=${policy}`,
  );
  changeTicket(cluster, { granted: 'true' });
  return cluster;
}

function expireIn(cluster: CrmCluster, seconds: number): void {
  changeTicket(cluster, { expires: String(1_900_000_000 + seconds + Math.floor(cluster.nowMs / 1000)) });
}

function restartWithoutQuorum(cluster: CrmCluster): void {
  for (const name of NODES) cluster.isolate(name);
  cluster.kill('n3', false);
  cluster.boot('n3');
}

function loseUnfenced(cluster: CrmCluster): void {
  cluster.fenceWorks = false;
  cluster.isolate('n3');
  cluster.run(3000);
}

describe('a daemon that restarts without quorum', () => {
  test.each([
    ['db', DB, 'db', ['n3']],
    ['app', APPS, 'apps', NODES],
  ])('knows of %s, and stops it when its ticket expires', (id, text, top, hosts) => {
    const cluster = site(text, top);
    expireIn(cluster, 20);
    restartWithoutQuorum(cluster);
    cluster.run(15_000);
    expect(cluster.where(id)).toEqual(hosts);
    const report = cluster
      .host('n3')
      .node?.status()
      ?.resources.find((each) => each.id === id);
    cluster.run(5000);
    expect(cluster.where(id)).toEqual([]);
    expect([report?.role, report?.mayRunOn?.toSorted()]).toEqual(['Unknown', hosts]);
  });

  test('finishes the stop for a ticket that was revoked', () => {
    const cluster = site(DB, 'db');
    cluster.slow.set('n3 stop db', 3000);
    changeTicket(cluster, { granted: 'false' });
    restartWithoutQuorum(cluster);
    cluster.run(15_000);
    expect(cluster.where('db')).toEqual([]);
  });

  test('keeps a replica whose promotion would need a ticket that the site lacks', () => {
    const cluster = new CrmCluster(
      `${FENCING}\n${APPS} meta promotable=true\nrsc_ticket t main: apps:Promoted`,
    );
    restartWithoutQuorum(cluster);
    cluster.run(15_000);
    expect(cluster.where('app')).toEqual(NODES);
  });

  test('applies no-quorum-policy in the reverse order of the starts, with their parameters', () => {
    const members = ['b', 'c', 'a'].map((id) => service(id)).join('\n');
    const cluster = new CrmCluster(
      `property no-quorum-policy=stop\n${members}\ngroup g b c a\nlocation l g 100: n3`,
    );
    const runs: string[] = [];
    cluster.onRun = (_, { operation, attributes }) => runs.push(`${operation} ${attributes.at}`);
    restartWithoutQuorum(cluster);
    cluster.run(10_000);
    expect(runs).toEqual(['stop /srv/a', 'stop /srv/c', 'stop /srv/b']);
  });

  test('knows of a service that was started just before the crash', () => {
    const cluster = new CrmCluster('property no-quorum-policy=stop');
    cluster.load(DB, 0);
    expect(cluster.run(1000, () => cluster.where('db').length > 0)).toBe(true);
    restartWithoutQuorum(cluster);
    cluster.run(10_000);
    expect(cluster.where('db')).toEqual([]);
  });

  test.each([
    ['in maintenance', [true], ['n3']],
    ['after maintenance', [true, false], []],
  ])('obeys the last committed change: %s', (_, changes, expected) => {
    const cluster = new CrmCluster(`property no-quorum-policy=stop\n${DB}`);
    for (const isOn of changes) cluster.maintenance(isOn);
    restartWithoutQuorum(cluster);
    cluster.run(10_000);
    expect(cluster.where('db')).toEqual(expected);
  });
});

test('a node with quorum stops the service of an expired ticket while the leader waits for fencing', () => {
  const cluster = site(`${DB}\n${APPS}`, 'db', 'fence');
  cluster.fenceWorks = false;
  expireIn(cluster, 5);
  cluster.run(11_000);
  expect([cluster.where('db'), cluster.where('app')]).toEqual([[], NODES]);
});

test('a deleted resource uses its ticket until it has stopped', () => {
  const cluster = site(DB, 'db');
  cluster.slow.set('n3 stop db', 10_000);
  cluster.edit((draft) => draft.delete(['db']));
  changeTicket(cluster, { granted: 'false' });
  expect(cluster.status().tickets?.[0]?.usedBy).toEqual(['db']);
  cluster.run(10_000);
  expect(cluster.status().tickets?.[0]?.usedBy).toEqual([]);
});

test('an anonymous instance of a limited clone moves by a stop and a start, despite allow-migrate', () => {
  const cluster = new CrmCluster(
    `${FENCING}\n${APPS} meta clone-max=2 allow-migrate=true\nlocation l apps rule 10: #uname ne n3`,
  );
  cluster.takeOperations();
  cluster.load('location ban apps -inf: n1');
  expect(cluster.takeOperations()).toEqual(['n1 stop app', 'n3 start app']);
});

test('no instance of a unique clone is promoted while a lost node may have several promoted ones', () => {
  const cluster = new CrmCluster(`${FENCING}\nrsc_defaults requires=quorum
    ${APPS} meta promotable=true clone-max=6 clone-node-max=2 promoted-max=3 promoted-node-max=2
    location any apps rule $role=Promoted 10: defined #uname\nlocation home apps role=Promoted 100: n3`);
  const promotions = () => cluster.takeOperations().filter((line) => line.includes(' promote '));
  expect(promotions()).toHaveLength(3);
  loseUnfenced(cluster);
  cluster.run(20_000);
  expect(promotions()).toEqual([]);
});

describe('an anonymous instance on a lost node', () => {
  test('uses its revoked ticket until the node is fenced', () => {
    const cluster = site(APPS, 'apps');
    loseUnfenced(cluster);
    changeTicket(cluster, { granted: 'false' });
    cluster.run(6000);
    expect(cluster.status().tickets?.[0]?.usedBy).toEqual(['app']);
    expect(cluster.resource('app')).toMatchObject({ nodes: [], mayRunOn: ['n3'] });
    cluster.fenceWorks = true;
    cluster.run(40_000);
    expect([cluster.status().tickets?.[0]?.usedBy, cluster.where('app')]).toEqual([[], []]);
  });

  test('is not called stopped once the other instances have stopped', () => {
    const cluster = site(APPS, 'apps');
    loseUnfenced(cluster);
    changeTicket(cluster, { granted: 'false' });
    cluster.run(6000);
    expect(headlineOf(cluster.status())).toContain('is unknown: app. It may still be running on n3.');
  });

  test('is not counted as stopped by unsafe-recovery, which does not stop it', () => {
    const cluster = new CrmCluster(`property unsafe-recovery=true\n${APPS}`);
    loseUnfenced(cluster);
    cluster.run(10_000);
    expect(cluster.resource('app')).toMatchObject({ mayRunOn: ['n3'], blocked: false });
  });

  test.each([
    ['without fencing', ''],
    ['even if the policy engine need not wait for fencing', `${FENCING}\nrsc_defaults requires=quorum`],
  ])('counts against clone-max %s', (_, rest) => {
    const cluster = new CrmCluster(`${APPS} meta clone-max=2\nlocation l apps 100: n3\n${rest}`);
    loseUnfenced(cluster);
    cluster.run(10_000);
    expect(cluster.where('app')).toHaveLength(2);
  });

  test.each([2, 3])('does not prevent the recovery of the other instances (clone-max=%i)', (max) => {
    const cluster = new CrmCluster(
      `${service('app', 'op monitor interval=1s')}\nclone apps app meta clone-max=${max}\nlocation l apps rule 10: #uname ne n1`,
    );
    loseUnfenced(cluster);
    cluster.host('n2').active.delete('app');
    cluster.run(3000);
    expect([cluster.where('app'), cluster.logged('start-refused')]).toEqual([NODES.slice(-max), []]);
  });
});

describe('a stop of the whole cluster', () => {
  function stopAll(cluster: CrmCluster): string[] {
    cluster.submit({ kind: 'stopAll', origin: 'test' });
    cluster.run(50_000);
    return cluster.logged('cluster-stopped').map((line) => line.split('cluster-stopped ')[1] ?? '');
  }

  test.each([DB, APPS])('names a lost node that cannot be fenced (%#)', (text) => {
    const cluster = new CrmCluster(`${FENCING}\n${text}`);
    loseUnfenced(cluster);
    expect(stopAll(cluster)).toEqual(Array(2).fill(expect.stringContaining('may still be running on n3')));
  });

  test.each([FENCING, 'property fencing-watchdog-timeout=5s'])('waits for slow fencing (%#)', (fencing) => {
    const cluster = new CrmCluster(`${fencing}\n${DB}`);
    cluster.fenceMs = { power: 15_000, answer: 0 };
    cluster.isolate('n3');
    expect([stopAll(cluster), cluster.where('db')]).toEqual([Array(2).fill('the cluster has stopped'), []]);
  });

  test.each([
    ['true', 'the cluster has stopped'],
    ['false', 'the cluster has stopped, but resources may still be running on n3'],
  ])('names a node that left its resources running, unless maintenance=%s covers them', (value, text) => {
    const cluster = new CrmCluster(`${FENCING}\n${DB}`);
    cluster.load('node n3 attributes maintenance=true');
    cluster.stopDaemon('n3');
    cluster.load(`node n3 attributes maintenance=${value}`);
    expect([stopAll(cluster), cluster.where('db')]).toEqual([Array(2).fill(text), ['n3']]);
  });
});

describe('a resource that is deleted while the daemon of its node is stopped', () => {
  function replacedBy(text: string, others = ''): CrmCluster {
    const cluster = new CrmCluster(`${FENCING}\n${DB}\n${others}`);
    cluster.load('node n3 attributes maintenance=true');
    cluster.stopDaemon('n3');
    cluster.edit((draft) => {
      draft.delete(['db']);
      draft.update(parseStatements(text));
    });
    return cluster;
  }

  test.each([
    ['a template', 'rsc_template base ocf:test:Dummy params at=/srv/db\nprimitive pg @base'],
    ['the parameters of a group', 'primitive pg ocf:test:Dummy\ngroup g pg params at=/srv/db'],
    ['another spelling of a parameter', 'primitive pg ocf:test:Dummy params at=/srv/db/'],
    ['another agent', 'primitive pg ocf:test:Other params directory=/srv/db'],
  ])('blocks a successor with %s until it has stopped', (_, text) => {
    const cluster = replacedBy(text);
    cluster.restartFromSnapshot(['n1', 'n2']);
    expect(cluster.where('pg')).toEqual([]);
    expect(cluster.resource('pg')?.reason).toContain('on n3 as db');
    cluster.boot('n3');
    cluster.load('node n3 attributes maintenance=false', 8000);
    expect([cluster.where('db'), cluster.where('pg').length]).toEqual([[], 1]);
  });

  test('does not block an unrelated resource that the node has probed', () => {
    const web = 'primitive web ocf:test:Other params at=/srv/web';
    expect(replacedBy(web, `${web} meta target-role=Stopped`).where('web')).toHaveLength(1);
  });
});
