import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { assess, headlineOf, lossOf } from '@holdfast/health';
import { CrmCluster, FENCING, forecastLoss, NODES, service } from '@holdfast/in-memory-cluster';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { type ApiRequest, isHarmful, type StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const PAIR = ['n1', 'n2'];
const VIP = service('vip', 'meta guarantee=availability');
const ON_N1 = 'location vip-n1 vip 100: n1';
const MIXED = `${VIP}\n${ON_N1}\n${service('db')}\nlocation db-n1 db 100: n1`;

function changeOf(cluster: CrmCluster, text: string) {
  const before = cluster.draft.configuration();
  const draft = new ConfigurationDraft(before);
  draft.update(parseStatements(text));
  return changeToJson(diffConfigurations(before, draft.configuration())) as { operations: unknown[] };
}

function send(cluster: CrmCluster, request: ApiRequest): string {
  const id = cluster.request(cluster.leader()?.name ?? '', request);
  cluster.run(3000, () => cluster.answers.has(id));
  const answer = cluster.answers.get(id);
  return answer?.ok ? 'ok' : JSON.stringify(answer?.error);
}

function propose(cluster: CrmCluster, text: string, dryRun = false): string {
  return send(cluster, { kind: 'change', change: changeOf(cluster, text), origin: 'test', dryRun });
}

function forecasting(text: string, nodes = PAIR): CrmCluster {
  const cluster = new CrmCluster('', nodes);
  cluster.forecaster = forecastLoss;
  cluster.load(text);
  expect(cluster.run(9000, () => cluster.status().forecast !== undefined)).toBe(true);
  return cluster;
}

function survivorStatus(text: string, lost: string): StatusReport {
  const cluster = new CrmCluster(text, PAIR);
  cluster.kill(lost, true);
  cluster.run(15_000);
  const status = cluster.host(lost === 'n1' ? 'n2' : 'n1').node?.status();
  if (!status) throw new Error('the survivor has no status');
  return status;
}

describe('the leader', () => {
  test('refuses a later change that ties the resource to an exclusive one, however it is sent', () => {
    const cluster = new CrmCluster(MIXED);
    const tie = 'colocation x inf: vip db';
    expect(propose(cluster, tie)).toContain('tied to db');
    expect(propose(cluster, tie, true)).toContain('tied to db');
    expect(send(cluster, { kind: 'stage', id: 'a', part: 0, ...changeOf(cluster, tie) })).toBe('ok');
    expect(send(cluster, { kind: 'changeStaged', id: 'a', parts: 1, origin: 'test' })).toContain(
      'tied to db',
    );
  });

  test('refuses the first use of the attribute in a change that is sent in parts', () => {
    const cluster = new CrmCluster('');
    const change = changeOf(cluster, 'primitive fs Filesystem meta guarantee=availability');
    expect(send(cluster, { kind: 'stage', id: 'a', part: 0, ...change })).toBe('ok');
    expect(send(cluster, { kind: 'changeStaged', id: 'a', parts: 1, origin: 'test' })).toContain('storage');
  });

  test('refuses an edit that turns the template of the resource into a database', () => {
    const cluster = new CrmCluster(
      'rsc_template t ocf:test:Dummy\nprimitive a @t meta guarantee=availability',
    );
    expect(propose(cluster, 'rsc_template t systemd:mariadb')).toContain('database');
  });

  test('lets the attribute be removed only while all nodes are online', () => {
    const cluster = new CrmCluster(`${FENCING}\n${VIP}`);
    cluster.stopDaemon('n3');
    expect(propose(cluster, service('vip'))).toContain('because n3 may run the resource');
    expect(propose(cluster, service('other'))).toBe('ok');
    cluster.boot('n3');
    cluster.run(8000);
    expect(propose(cluster, service('vip'))).toBe('ok');
  });

  test('refuses a deleted resource as an exclusive one until every node has stored its deletion', () => {
    const cluster = new CrmCluster(`${FENCING}\n${VIP}`);
    cluster.stopDaemon('n3');
    cluster.edit((draft) => draft.delete(['vip']));
    cluster.restartFromSnapshot(['n1', 'n2']);
    expect(propose(cluster, service('vip'))).toContain('because n3 may run the resource');
    cluster.boot('n3');
    cluster.run(8000);
    cluster.stopDaemon('n3');
    expect(propose(cluster, service('vip'))).toBe('ok');
  });
});

describe('the status of a cluster without fencing', () => {
  test('has no warning if all resources prefer availability', () => {
    const status = forecasting(VIP).status();
    expect(status.resources).toMatchObject([{ id: 'vip', guarantee: 'availability' }]);
    expect(status.warnings).toEqual([]);
    expect(status.forecast?.filter(isHarmful)).toEqual([]);
    expect(headlineOf(status)).toContain('can survive the failure of any 1 of 2 nodes');
  });

  test('forecasts an outage if no other node may run the resource', () => {
    const status = forecasting(`${VIP}\nlocation ban vip -inf: n2`).status();
    expect(headlineOf(status)).toMatch(/A failure of n1 would stop vip.*ban/);
  });

  test('does not blame fencing for such an outage in a mixed cluster', () => {
    const text = `${VIP}\n${service('db')}\nlocation db-n2 db 100: n2\nlocation ban vip rule -inf: #uname ne n1`;
    const loss = forecasting(text, NODES)
      .status()
      .forecast?.find(({ member }) => member === 'n1');
    expect(loss && lossOf(loss)).toMatch(/would stop vip.*ban/);
  });

  test.each([[PAIR], [NODES]])('forecasts and warns only about the exclusive resources on %j', (nodes) => {
    const status = forecasting(MIXED, nodes).status();
    const stops = status.forecast?.find(({ member }) => member === 'n1')?.stops;
    expect(stops?.map(({ resource }) => resource)).toEqual(['db']);
    expect(status.resources.map(({ guarantee }) => guarantee)).toEqual(['availability', 'exclusivity']);
    expect(status.warnings.join()).toMatch(/exclusive resources \(db\) are not recovered.*To fail over, set/);
    expect(status.warnings.join()).not.toContain('Join a third host');
  });

  test('says on the lone survivor that the resource runs and needs no confirmation', () => {
    const status = survivorStatus(`${VIP}\n${ON_N1}`, 'n2');
    expect(headlineOf(status)).toBe('NO QUORUM: n1 runs vip without quorum (guarantee=availability).');
    expect(status.warningDetails?.map(({ code }) => code)).toEqual(['NO_QUORUM']);
    expect(status.warnings[0]).toMatch(/no contact with n2.*do not need holdfast node confirm/);
  });

  test('names on the lone survivor the exclusive resources that are down', () => {
    expect(headlineOf(survivorStatus(MIXED, 'n1'))).toContain(
      'If n1 has failed, db is down and does not fail over.',
    );
  });

  test('shows a lost node without asking for a confirmation if the others keep quorum', () => {
    const cluster = new CrmCluster(`${VIP}\n${ON_N1}`);
    cluster.kill('n3', true);
    cluster.run(15_000);
    const about = assess(cluster.status()).problems.filter(({ subjects }) => subjects.includes('n3'));
    expect(about).toMatchObject([{ code: 'NODE_DOWN', text: 'is lost' }]);
    expect(about[0]?.remedy).toBeUndefined();
  });

  test('is not well while the resource is active on two nodes', () => {
    const cluster = new CrmCluster(service('vip', 'meta guarantee=availability is-managed=false'), PAIR);
    for (const name of PAIR) cluster.host(name).active.add('vip');
    cluster.submit({ kind: 'cleanup', resource: 'vip', refresh: true, origin: 'test' });
    cluster.run(3000);
    const { isWell, problems } = assess(cluster.status());
    expect(isWell).toBe(false);
    expect(problems.map(({ text }) => text)).toContain('is active more than once, on n1, n2');
  });
});
