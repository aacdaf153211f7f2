// @module-tag system

import type { ConfigurationDraft } from '@holdfast/formats';
import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const UNFENCED = 'property fencing-enabled=false';
const ON_N3 = (id: string) => `location on-n3 ${id} 100: n3`;
const PROMOTABLE = `clone top db meta promotable=true notify=true
  \nlocation on-n3 top rule role=Promoted 100: #uname eq n3`;

/** Each form in which an absent node can own `db`. In all of them it runs, or is promoted, on n3. */
const FORMS = {
  primitive: `${service('db')}\n${ON_N3('db')}`,
  'primitive with numeric parameters': `primitive db ocf:test:Dummy params port=5432\n${ON_N3('db')}`,
  group: `${service('db')}\ngroup top db\n${ON_N3('top')}`,
  'anonymous clone': `${service('db')}\nclone top db meta clone-max=1\n${ON_N3('top')}`,
  'cloned group': `${service('db')}\ngroup g db\nclone top g meta clone-max=1\n${ON_N3('top')}`,
  'unique clone': `${service('db')}\nclone top db meta clone-max=1 globally-unique=true\n${ON_N3('top')}`,
  'promotable clone': `${service('db')}\n${PROMOTABLE}`,
};

const activations = (cluster: CrmCluster) =>
  cluster.takeOperations().filter((line) => / (start|promote) (?!power)/.test(line));

function leftInMaintenance(text: string): CrmCluster {
  const cluster = new CrmCluster(text);
  cluster.maintenance(true);
  cluster.stopDaemon('n3');
  cluster.takeOperations();
  return cluster;
}

describe.each([FENCING, UNFENCED])('a daemon that is restarted in node maintenance (%s)', (fencing) => {
  test.each(Object.entries(FORMS))('disturbs neither a %s nor its dependents', (form, text) => {
    const isPromotable = form === 'promotable clone';
    const first = form.startsWith('primitive') ? 'db' : isPromotable ? 'top:promote' : 'top';
    const cluster = new CrmCluster(
      `${fencing}\n${text}\n${service('web')}\nlocation on-n2 web 100: n2\norder o Mandatory: ${first} web:start`,
    );
    expect(cluster.where('web')).toEqual(['n2']);
    cluster.load('node n3 attributes maintenance=true');
    cluster.takeOperations();
    cluster.stopDaemon('n3');
    // After the restarts, the new leader knows only the replicated state.
    cluster.restartFromSnapshot(['n1', 'n2']);
    expect(cluster.resource('db')?.copies).toContainEqual(
      expect.objectContaining({ node: 'n3', role: isPromotable ? 'Promoted' : 'Started', unmanaged: true }),
    );
    expect(cluster.resource('db')).toMatchObject({ blocked: false, failed: false });
    expect(cluster.resource('web')).toMatchObject({ nodes: ['n2'], managed: true });
    for (const id of ['db', 'db:0']) cluster.slow.set(`n3 monitor ${id}`, 500);
    if (isPromotable) {
      cluster.slow.clear();
      cluster.faults.set('n3 monitor db', 8);
    }
    cluster.boot('n3');
    cluster.run(4000);
    cluster.load('node n3 attributes maintenance=false');
    expect(cluster.takeOperations().filter((line) => !/power|notify/.test(line))).toEqual([]);
    expect(cluster.fenceRuns).toEqual([]);
  });

  test('leaves the other clone instances managed, and owns its instance only once when it returns', () => {
    const cluster = new CrmCluster(`${fencing}\n${service('db', 'op monitor interval=1s')}\nclone top db`);
    cluster.load('node n3 attributes maintenance=true');
    cluster.stopDaemon('n3');
    cluster.host('n2').active.delete('db');
    cluster.run(3000);
    expect(cluster.where('db')).toEqual(['n1', 'n2', 'n3']);
    cluster.boot('n3');
    cluster.run(4000);
    expect(cluster.ownershipRecords()).toEqual(['db@n1', 'db@n2', 'db@n3']);
  });
});

describe('a service that is renamed while the daemon of its node is stopped', () => {
  const rename = (from: string, to: string) => (draft: ConfigurationDraft) => draft.rename(from, to);

  describe.each(Object.entries(FORMS))('as a %s', (_form, text) => {
    test.each([
      ['once', [rename('db', 'pg')]],
      ['twice', [rename('db', 'pg'), rename('pg', 'sql')]],
      ['and renamed back', [rename('db', 'pg'), rename('pg', 'db')]],
    ])('%s does not run twice, even after a restart from a snapshot', (_how, edits) => {
      const cluster = leftInMaintenance(`${FENCING}\n${text}`);
      for (const edit of edits) cluster.edit(edit);
      cluster.restartFromSnapshot(['n1', 'n2']);
      cluster.maintenance(false);
      cluster.run(3000);
      expect(activations(cluster)).toEqual([]);
      cluster.kill('n3', true);
      cluster.submit({ kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'it has no power' });
      cluster.load('node n3 attributes standby=true');
      if (!text.includes('promotable')) expect(activations(cluster)).toHaveLength(1);
      expect(cluster.ownershipRecords().filter((each) => each.endsWith('@n3'))).toEqual([]);
    });
  });

  test('is not reported as stopped if it is a clone that runs on no other node', () => {
    const cluster = leftInMaintenance(`${FENCING}\n${service('db')}\nclone dbs db`);
    cluster.edit(rename('db', 'pg'));
    cluster.load('location nowhere dbs rule -inf: #uname ne n3');
    cluster.maintenance(false);
    cluster.run(3000);
    expect(cluster.resource('pg')).toMatchObject({ nodes: [], mayRunOn: ['n3'] });
    cluster.boot('n3');
    cluster.run(5000);
    expect(cluster.resource('pg')?.nodes).toEqual(['n3']);
    expect(cluster.resource('pg')?.mayRunOn).toBeUndefined();
  });

  test('is not mistaken for a new clone that only has the same agent', () => {
    const cluster = leftInMaintenance(`${FENCING}\n${FORMS.primitive}`);
    cluster.edit(rename('db', 'pg'));
    cluster.load(`${service('cache')}\nclone caches cache meta target-role=Stopped`);
    cluster.maintenance(false);
    cluster.run(3000);
    expect(cluster.resource('cache')).toMatchObject({ role: 'Stopped' });
    expect(cluster.resource('cache')?.mayRunOn).toBeUndefined();
  });

  test('is reported under both names, and is restarted under the new one when the daemon returns', () => {
    const cluster = leftInMaintenance(`${FENCING}\n${FORMS.primitive}`);
    cluster.edit(rename('db', 'pg'));
    cluster.maintenance(false);
    expect(cluster.resource('db')).toMatchObject({ removed: true, nodes: ['n3'] });
    expect(cluster.resource('pg')).toMatchObject({
      blocked: true,
      reason: 'it may still be active on n3 as db',
    });
    cluster.boot('n3');
    cluster.run(5000);
    expect(cluster.takeOperations().filter((line) => !line.includes('power'))).toEqual([
      'n3 stop db',
      'n3 start pg',
    ]);
  });

  test('does not run twice when its old name is given to another service', () => {
    const cluster = leftInMaintenance(`${FENCING}\n${FORMS.primitive}`);
    cluster.edit(rename('db', 'pg'));
    cluster.load('primitive db ocf:test:Dummy params at=/srv/other');
    cluster.maintenance(false);
    expect(activations(cluster)).toEqual([]);
  });

  test('does not run twice as a bundle', () => {
    const cluster = leftInMaintenance(`${FENCING}\nbundle box podman image=example/db\n${ON_N3('box')}`);
    expect(cluster.where('box-podman-0')).toEqual(['n3']);
    cluster.edit(rename('box', 'crate'));
    cluster.maintenance(false);
    expect(activations(cluster)).toEqual([]);
    cluster.boot('n3');
    cluster.run(5000);
    expect([cluster.where('box-podman-0'), cluster.where('crate-podman-0')]).toEqual([[], ['n3']]);
    expect(cluster.logged('start-refused')).toEqual([]);
  });

  test('does not run twice after hundreds of other deletions', () => {
    const cluster = leftInMaintenance(`${FENCING}\n${FORMS.primitive}`);
    cluster.edit(rename('db', 'pg'));
    const ids = Array.from({ length: 510 }, (_, at) => `r${at}`);
    cluster.policyMs = 500;
    cluster.load(ids.map((id) => service(id)).join('\n'), 0);
    cluster.edit((draft) => draft.delete(ids));
    cluster.maintenance(false);
    cluster.run(5000);
    expect(activations(cluster)).toEqual([]);
  });
});

describe('the ownership record of a resource that was deleted while its node was shut down', () => {
  /** Converts the stored snapshot to the format of version 0.9.0, which has no deleted definitions. */
  function withoutDefinitions(cluster: CrmCluster, name: string): void {
    const { records } = cluster.host(name);
    for (const [key, value] of records)
      records.set(key, JSON.parse(JSON.stringify(value).replace('\\"retired\\":', '\\"ignored\\":')));
  }

  test.each([
    ['primitive', false],
    ['primitive', true],
    ['promotable clone', true],
    ['unique clone', true],
  ] as const)('is released once the node has rebooted (%s, snapshot of 0.9.0: %s)', (form, isOld) => {
    const cluster = leftInMaintenance(`${FENCING}\n${FORMS[form]}`);
    cluster.kill('n3', true);
    cluster.edit((draft) => draft.delete(form === 'primitive' ? ['on-n3', 'db'] : ['on-n3', 'top', 'db']));
    cluster.restartFromSnapshot(['n1', 'n2'], (name) => isOld && withoutDefinitions(cluster, name));
    cluster.boot('n3');
    cluster.run(4000);
    cluster.maintenance(false);
    expect(cluster.ownershipRecords()).toEqual([]);
    cluster.stopDaemon('n3');
    expect(cluster.fenceRuns).toEqual([]);
  });

  test('is kept until the instance is stopped if the node has not rebooted', () => {
    const cluster = leftInMaintenance(`${FENCING}\n${FORMS.primitive}`);
    cluster.edit((draft) => draft.delete(['on-n3', 'db']));
    cluster.restartFromSnapshot(['n1', 'n2'], (name) => withoutDefinitions(cluster, name));
    cluster.slow.set('n3 monitor db', 2000);
    cluster.boot('n3');
    expect(cluster.run(8000, () => cluster.ownershipRecords().length === 0)).toBe(false);
    cluster.maintenance(false);
    expect([cluster.where('db'), cluster.ownershipRecords()]).toEqual([[], []]);
  });

  test.each([true, false])(
    'is released for an instance above a lowered clone-max (rebooted: %s)',
    (booted) => {
      const clone = (most: number) => `clone top db meta globally-unique=true clone-max=${most}`;
      const cluster = leftInMaintenance(
        `${FENCING}\n${service('db')}\n${clone(2)} clone-node-max=2\n${ON_N3('top')}`,
      );
      expect(cluster.ownershipRecords()).toContain('db:1@n3');
      cluster.kill('n3', booted);
      cluster.load(clone(1));
      cluster.boot('n3');
      cluster.run(4000);
      cluster.maintenance(false);
      expect([cluster.where('db:1'), cluster.ownershipRecords()]).toEqual([[], ['db:0@n3']]);
    },
  );
});

test.each([
  ['deleted and created as a primitive', undefined],
  ['made globally unique', 'clone top db meta globally-unique=true clone-max=3'],
])('a clone that may be running on a lost node does not start elsewhere when it is %s', (_how, text) => {
  const cluster = new CrmCluster(`${UNFENCED}\n${service('db')}\nclone top db`);
  cluster.isolate('n3');
  cluster.run(5000);
  cluster.takeOperations();
  if (text === undefined) cluster.edit((draft) => draft.delete(['top', 'db']));
  cluster.load(text ?? service('db'));
  expect(activations(cluster)).toEqual([]);
});

test('instances of a deleted clone that are reported before they stop are not taken for a split brain', () => {
  const cluster = new CrmCluster(`${FENCING}\n${service('db')}\nclone top db`);
  cluster.maintenance(true);
  cluster.edit((draft) => draft.delete(['top', 'db']));
  for (const name of ['n2', 'n3']) {
    cluster.kill(name, false);
    cluster.boot(name);
    cluster.run(3000);
  }
  cluster.maintenance(false);
  expect([cluster.where('db'), cluster.ownershipRecords(), cluster.logged('running-twice')]).toEqual([
    [],
    [],
    [],
  ]);
});

test('rule 20: an instance keeps its start parameters if the daemon exits before probing it', () => {
  const cluster = new CrmCluster(FENCING);
  cluster.byParameter = true;
  cluster.load(FORMS.primitive);
  cluster.maintenance(true);
  cluster.load('primitive db ocf:test:Dummy params at=/srv/new');
  cluster.stopDaemon('n3');
  cluster.isolate('n3');
  cluster.boot('n3');
  cluster.run(1000);
  cluster.feed(cluster.host('n3'), { kind: 'shutdown', timeoutMs: 5000 });
  expect(cluster.run(60_000, () => cluster.host('n3').node === null)).toBe(true);
  cluster.cuts.clear();
  cluster.boot('n3');
  cluster.run(4000);
  cluster.maintenance(false);
  expect([cluster.where('Dummy /srv/db'), cluster.where('Dummy /srv/new')]).toEqual([[], ['n3']]);
});

describe('with an agent that identifies the service by its parameters', () => {
  const active = (cluster: CrmCluster) => NODES.flatMap((name) => [...cluster.host(name).active]).sort();
  const clusterOf = (text: string) => {
    const cluster = new CrmCluster(FENCING);
    cluster.byParameter = true;
    cluster.load(text, 4000);
    return cluster;
  };

  test('a resource that was renamed and changed in maintenance is started after its old name is stopped', () => {
    const cluster = clusterOf(FORMS.primitive);
    cluster.load('node n3 attributes maintenance=true');
    cluster.stopDaemon('n3');
    cluster.edit((draft) => draft.rename('db', 'pg'));
    cluster.load('primitive pg ocf:test:Dummy params at=/srv/db note=hello');
    cluster.boot('n3');
    cluster.run(5000);
    cluster.load('node n3 attributes maintenance=false', 5000);
    expect(cluster.takeOperations()).toContain('n3 stop db');
    expect(active(cluster)).toEqual(['Dummy /srv/db']);
  });

  test('the instances of a unique clone are stopped with the clone variables of their start', () => {
    const cluster = clusterOf(`${service('db')}\nclone top db meta clone-max=2 globally-unique=true`);
    expect(active(cluster)).toEqual(['Dummy /srv/db-0', 'Dummy /srv/db-1']);
    cluster.edit((draft) => draft.rename('db', 'pg'), 5000);
    expect(active(cluster)).toEqual(['Dummy /srv/db-0', 'Dummy /srv/db-1']);
    expect(cluster.takeOperations().filter((line) => line.includes('start pg'))).toHaveLength(2);
    cluster.load('clone top pg meta clone-max=1 globally-unique=false target-role=Stopped', 5000);
    expect(active(cluster)).toEqual([]);
  });

  test('the instance above a lowered clone-max is stopped with its number', () => {
    const cluster = clusterOf(`${service('db')}\nclone top db meta clone-max=2 globally-unique=true`);
    cluster.load('clone top db meta clone-max=1 globally-unique=true', 5000);
    expect(active(cluster)).toEqual(['Dummy /srv/db-0']);
  });

  test('a unique clone that becomes anonymous while it runs can still be stopped', () => {
    const cluster = clusterOf(
      `${service('db', 'op monitor interval=1s')}\nclone top db meta clone-max=2 globally-unique=true`,
    );
    cluster.load('clone top db meta clone-max=2 globally-unique=false', 10_000);
    expect(active(cluster)).toHaveLength(2);
    cluster.load('clone top db meta clone-max=2 globally-unique=false target-role=Stopped', 10_000);
    expect(active(cluster)).toEqual([]);
    expect(cluster.resource('db')?.nodes).toEqual([]);
    expect(cluster.fenceRuns).toEqual([]);
  });
});

describe('a refresh of a resource without a monitor', () => {
  const text = `${FENCING}\n${FORMS.primitive}\n${service('web')}\nlocation on-n2 web 100: n2\norder o Mandatory: db web`;

  test('disturbs neither the resource nor its dependents', () => {
    const cluster = new CrmCluster(text);
    cluster.takeOperations();
    cluster.slow.set('n3 monitor db', 700);
    cluster.submit({ kind: 'cleanup', refresh: true, origin: 'test' });
    cluster.run(5000);
    expect(cluster.takeOperations().filter((line) => !line.includes('power'))).toEqual([]);
  });

  test('detects that the resource was stopped manually', () => {
    const cluster = new CrmCluster(text);
    cluster.host('n3').active.delete('db');
    cluster.submit({ kind: 'cleanup', resource: 'db', refresh: true, origin: 'test' });
    cluster.run(5000);
    expect(cluster.where('db')).toEqual(['n3']);
  });

  test('accepts a manual move during maintenance, while the monitor is cancelled', () => {
    const cluster = new CrmCluster(
      `${FENCING}\n${service('db', 'op monitor interval=1s meta resource-stickiness=100')}`,
    );
    const [from = ''] = cluster.where('db');
    const to = NODES.find((name) => name !== from) ?? '';
    cluster.maintenance(true);
    cluster.host(from).active.delete('db');
    cluster.host(to).active.add('db');
    cluster.submit({ kind: 'cleanup', resource: 'db', refresh: true, origin: 'test' });
    cluster.run(3000);
    expect(cluster.resource('db')?.nodes).toEqual([to]);
    cluster.takeOperations();
    cluster.maintenance(false);
    expect([cluster.takeOperations(), cluster.ownershipRecords()]).toEqual([[], [`db@${to}`]]);
    expect(cluster.status().warnings.join()).not.toContain('active on more than one node');
  });
});

test('each time that a second instance is found on a node gives a warning with its own key', () => {
  const cluster = new CrmCluster(`${FENCING}\n${FORMS.primitive}`);
  for (let count = 0; count < 2; count++) {
    cluster.host('n2').active.add('db');
    cluster.submit({ kind: 'cleanup', resource: 'db', node: 'n2', refresh: true, origin: 'test' });
    cluster.run(5000);
  }
  const warnings = cluster.status().warningDetails?.filter(({ code }) => code === 'RAN_TWICE') ?? [];
  expect(warnings).toHaveLength(2);
  expect(warnings[0]?.key).not.toBe(warnings[1]?.key);
});

describe('the former parameters of a resource that was changed while its node was away', () => {
  const address = (id: string, ip: string) => `primitive ${id} ocf:test:Address params ip=${ip}`;
  function changedDuringAbsence(): CrmCluster {
    const cluster = new CrmCluster(`${UNFENCED}\n${address('a', '192.0.2.1')}\n${ON_N3('a')}`);
    cluster.isolate('n3');
    cluster.run(15_000);
    cluster.load(address('a', '192.0.2.2'));
    return cluster;
  }

  test('start nowhere while it is away', () => {
    const cluster = changedDuringAbsence();
    cluster.load(address('b', '192.0.2.1'), 3000);
    expect(cluster.where('b')).toEqual([]);
  });

  test('are free once the node has restarted the resource', () => {
    const cluster = changedDuringAbsence();
    cluster.cuts.clear();
    cluster.run(10_000);
    expect(cluster.takeOperations().slice(-2)).toEqual(['n3 stop a', 'n3 start a']);
    cluster.load(address('b', '192.0.2.1'), 3000);
    expect(cluster.where('b')).toHaveLength(1);
  });
});
