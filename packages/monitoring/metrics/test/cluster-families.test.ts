import { setImmediate } from 'node:timers/promises';
import { statusWarning, warningFields } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { DaemonMetrics } from '../../../programs/daemon/src/lifecycle/daemon-metrics.ts';
import { OPEN } from '../../alerts/test/incident-fixtures.ts';
import { memberOf, metricsText, node, resource, SETTINGS, statusOf } from './cluster-fixtures.ts';

const linesOf = (text: string, name: string) =>
  text.split('\n').filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `));

test('nodes have one sample per status, as in ha_cluster_exporter', async () => {
  const nodes = [node('n1'), node('n2', { state: 'unclean', standby: true }), node('w', { witness: true })];
  const text = await metricsText({ status: statusOf({ nodes }) });
  const lines = linesOf(text, 'ha_cluster_pacemaker_nodes');
  expect(lines).toHaveLength(18);
  const set = lines
    .filter((line) => line.endsWith(' 1'))
    .map((line) => /node="(\w+)".*status="(\w+)"/.exec(line));
  expect(set.map((match) => match?.slice(1).join(' '))).toEqual([
    'n1 online',
    'n1 expected_up',
    'n1 dc',
    'n2 standby',
    'n2 unclean',
  ]);
});

test('resources are exported per instance, with their group and clone', async () => {
  const configuration = `
    primitive web ocf:heartbeat:Dummy meta migration-threshold=3
    primitive ip ocf:heartbeat:Dummy
    primitive db ocf:pacemaker:Stateful
    primitive off ocf:heartbeat:Dummy
    group site ip web
    clone dbs db meta promotable=true
    location here web 100: n1
    location never web -inf: n2`;
  const instances = [
    { node: 'n1', role: 'Promoted' as const },
    { node: 'n2', role: 'Unpromoted' as const, failed: true },
  ];
  const status = statusOf({
    resources: [
      resource('web', [{ node: 'n1' }], { parents: ['site'] }),
      resource('db', instances, { parents: ['dbs'], agent: 'ocf:pacemaker:Stateful' }),
      resource('off', [], { disabled: true }),
    ],
    failures: [
      {
        resource: 'web',
        node: 'n2',
        operation: 'start',
        rcCode: 1,
        exitReason: null,
        failCount: 1e6,
        atMs: 1,
      },
    ],
  });
  const text = await metricsText({ status, configuration });
  const active = linesOf(text, 'ha_cluster_pacemaker_resources').filter((line) => line.includes('"active"'));
  expect(active.map((line) => line.replace('ha_cluster_pacemaker_resources', ''))).toEqual([
    '{node="n1",resource="web",role="started",managed="true",status="active",agent="ocf:heartbeat:Dummy",group="site",clone=""} 1',
    '{node="n1",resource="db",role="promoted",managed="true",status="active",agent="ocf:pacemaker:Stateful",group="",clone="dbs"} 1',
    '{node="n2",resource="db",role="unpromoted",managed="true",status="active",agent="ocf:pacemaker:Stateful",group="",clone="dbs"} 1',
    '{node="",resource="off",role="stopped",managed="true",status="active",agent="ocf:heartbeat:Dummy",group="",clone=""} 0',
  ]);
  expect(text).toContain('ha_cluster_pacemaker_fail_count{node="n2",resource="web"} +Inf\n');
  expect(text).toContain('ha_cluster_pacemaker_fail_count{node="n1",resource="web"} 0\n');
  expect(text).toContain('ha_cluster_pacemaker_migration_threshold{node="n1",resource="web"} 3\n');
  expect(text).toContain('_location_constraints{constraint="here",node="n1",resource="web",role=""} 100\n');
  expect(text).toContain('_location_constraints{constraint="never",node="n2",resource="web",role=""} -Inf\n');
  expect(text).toContain('ha_cluster_pacemaker_config_last_change 1700000000\n');
  expect(linesOf(text, 'holdfast_resource_up')).toEqual([
    'holdfast_resource_up{resource="web"} 1',
    'holdfast_resource_up{resource="db"} 1',
  ]);
});

test("node attributes are exported, except passwords and the cluster's internal attributes", async () => {
  const attributes = { 'pgsql-status': 'PRI', 'repl-password': 's3cret', 'fail-count-web#start_0': '1' };
  const lines = linesOf(
    await metricsText({ status: statusOf({}), attributes }),
    'ha_cluster_pacemaker_node_attributes',
  );
  expect(lines).toEqual([
    'ha_cluster_pacemaker_node_attributes{node="n1",name="pgsql-status",value="PRI"} 1',
  ]);
});

test('a node without a report from a leader exports no resource metrics', async () => {
  const status = statusOf({ ageMs: null, quorate: false, leader: null, resources: [] });
  const text = await metricsText({ status });
  expect(text).toContain('ha_cluster_scrape_success{collector="pacemaker"} 0\n');
  expect(text).toContain('ha_cluster_corosync_quorate 0\n');
  expect(text).not.toContain('holdfast_status_age_seconds');
});

test('the tolerable node losses match the status forecast', async () => {
  const harmless = { member: 'n1', quorum: true, proof: true, stops: [] };
  const harmful = { member: 'n2', quorum: true, proof: true, stops: [{ resource: 'web' }] };
  const good = await metricsText({ status: statusOf({ forecast: [harmless] }) });
  const bad = await metricsText({ status: statusOf({ forecast: [harmless, harmful] }) });
  expect(good).toContain('holdfast_tolerable_member_losses 1\n');
  expect(bad).toContain('holdfast_tolerable_member_losses 0\n');
  expect(bad).toContain('holdfast_member_loss_stops_services{member="n2"} 1\n');
});

test('open incidents and warnings are counted by code, and each series occurs once', async () => {
  const incidents = [OPEN, { ...OPEN, id: 'i000002', resources: ['db'] }];
  const warnings = warningFields([statusWarning('EARLY_WARNING', 'a'), statusWarning('EARLY_WARNING', 'b')]);
  const resources = [resource('app', []), resource('web', [{}], { maintenance: true })];
  const text = await metricsText({ status: statusOf({ incidents, resources, ...warnings }) });
  const names = ['incidents_open', 'incident_nodes', 'incident_resources', 'warning', 'resource_maintenance'];
  expect([...names, 'node_info'].flatMap((name) => linesOf(text, `holdfast_${name}`))).toEqual([
    'holdfast_incidents_open{code="RESOURCE_DOWN",severity="critical"} 2',
    'holdfast_incident_nodes{code="RESOURCE_DOWN",node="n1"} 2',
    'holdfast_incident_resources{code="RESOURCE_DOWN",resource="app"} 1',
    'holdfast_incident_resources{code="RESOURCE_DOWN",resource="db"} 1',
    'holdfast_warning{code="EARLY_WARNING",level="warning"} 2',
    'holdfast_resource_maintenance{resource="web"} 1',
    'holdfast_node_info{node="n1"} 1',
  ]);
  expect(await metricsText({ status: statusOf({}) })).not.toContain('holdfast_incident');
});

test('expired leases are counted', async () => {
  const metrics = new DaemonMetrics({ configuration: SETTINGS, version: '1.2.3' });
  for (const to of ['member', 'lostQuorum', 'leader', 'lostQuorum'])
    metrics.onRecord({ level: 'info', event: 'lifecycle', message: '', fields: { to } });
  expect(await metrics.text(undefined)).toContain('holdfast_leases_expired_total 2\n');
});

test('a host that belongs to no cluster exports only daemon metrics', async () => {
  const text = await new DaemonMetrics({ configuration: SETTINGS, version: '1.2.3' }).text(undefined);
  expect(text).toContain('holdfast_build_info{version="1.2.3"} 1\n');
  expect(text).not.toContain('ha_cluster_');
});

test('exports a thousand resources without blocking the event loop for 20 ms', async () => {
  const names = Array.from({ length: 1000 }, (_, index) => `r${index}`);
  const configuration = names.map((name) => `primitive ${name} ocf:heartbeat:Dummy`).join('\n');
  const instances = [{ node: 'n1' }, { node: 'n2' }, { node: 'n3' }];
  const status = statusOf({ resources: names.map((name) => resource(name, instances)) });
  const member = memberOf({ status, configuration });
  const metrics = new DaemonMetrics({ configuration: SETTINGS, version: '1' });
  // Measure the CPU time of this thread, because other processes on a busy build host inflate wall-clock time.
  const runs: number[][] = [];
  let text = '';
  for (let run = 0; run < 6; run += 1) {
    const turnsMs: number[] = [];
    let isDone = false;
    const rendering = metrics.text(member).finally(() => {
      isDone = true;
    });
    while (!isDone) {
      const before = process.threadCpuUsage();
      await setImmediate();
      const { user, system } = process.threadCpuUsage(before);
      turnsMs.push((user + system) / 1000);
    }
    runs.push(turnsMs);
    text = await rendering;
  }
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  expect(lines.length).toBeGreaterThan(20_000);
  expect(new Set(lines.map((line) => line.slice(0, line.lastIndexOf(' ')))).size).toBe(lines.length);
  // Use the best run, because JIT compilation and garbage collection slow down some of them.
  expect(Math.min(...runs.map((turnsMs) => Math.max(...turnsMs)))).toBeLessThan(20);
});

test('a site on standby exports its tickets, and no resource that is down', async () => {
  const tickets = [
    { id: 'main', granted: false, standby: false, usedBy: [] },
    { id: 'mail', granted: true, standby: false, expiresAtMs: 5000, usedBy: [] },
  ];
  const status = statusOf({ tickets, resources: [resource('db', [], { awaitsTicket: 'main' })] });
  const text = await metricsText({ status });
  expect(linesOf(text, 'holdfast_resource_up')).toEqual([]);
  for (const line of [
    'granted{ticket="main"} 0',
    'granted{ticket="mail"} 1',
    'waiting_resources{ticket="main"} 1',
  ])
    expect(text).toContain(`holdfast_ticket_${line}\n`);
  expect(text).toContain('holdfast_ticket_expiry_timestamp_seconds{ticket="mail"} 5\n');
  expect(await metricsText({ status: { ...status, quorate: false } })).not.toContain('ticket="');
});
