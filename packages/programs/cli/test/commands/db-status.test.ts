import { ConfigurationDraft, parseCib, setResourceValue } from '@holdfast/formats';
import { replicaReportToText, replicationRecordToText } from '@holdfast/replication';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { withForecast } from '../../../../libraries/admin/src/database/read-databases.ts';
import { DbStatus } from '../../src/commands/db/status.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

let server: FakeControlServer;
beforeEach(() => {
  server = new FakeControlServer();
  return server.listen();
});
afterEach(async () => {
  await server.close();
  process.exitCode = 0;
});

/** Builds a cluster with one cloned resource, a property set, and transient and permanent node attributes. */
function cluster(
  agent: string,
  option: string,
  attributes: Readonly<Record<string, Readonly<Record<string, string>>>>,
  permanent: Readonly<Record<string, string>> = {},
) {
  const pair =
    (id: string) =>
    ([name, value]: [string, string]) =>
      `<nvpair id="${id}-${name.replace(':', '-')}" name="${name}" value="${value}"/>`;
  const nodes = Object.keys(attributes);
  const states = nodes.map(
    (
      node,
    ) => `<node_state id="${node}" uname="${node}"><transient_attributes id="${node}"><instance_attributes
      id="s-${node}">${Object.entries(attributes[node] ?? {})
        .map(pair(node))
        .join('')}</instance_attributes>
      </transient_attributes></node_state>`,
  );
  const configured = nodes.map(
    (node) => `<node id="${node}" uname="${node}"><instance_attributes id="l-${node}"><nvpair id="d-${node}"
      name="pg-data-status" value="${permanent[node] ?? ''}"/></instance_attributes></node>`,
  );
  return parseCib(`<cib validate-with="pacemaker-3.9"><configuration><crm_config>${option}</crm_config>
    <nodes>${configured.join('')}</nodes><resources><clone id="pgs"><primitive id="pg" class="ocf" ${agent}/></clone>
    </resources><constraints/></configuration><status>${states.join('')}</status></cib>`);
}

test('shows a database from the reports of its replicas and its replication record', async () => {
  const position = (at: bigint) => ({ 7: { at, branches: [{ name: '1', from: 0n }] } });
  const atMs = Date.now();
  const report = (text: string) => ({ 'private:replication-of-pg': text });
  const record = replicationRecordToText({
    revision: 4,
    term: 2,
    primary: 'n1',
    acknowledgement: { count: 1, among: ['n2'] },
    promotions: [
      { term: 1, node: 'n2', atMs: atMs - 7_200_000, lost: 4_100_000n, keptIn: 'n1:/srv/lost' },
      { term: 2, node: 'n1', atMs: atMs - 600_000, lost: 0n },
    ],
  });
  const option = `<cluster_property_set id="replication-of-pg"><nvpair id="v" name="replication-of-pg" value="${record}"/>
    </cluster_property_set>`;
  const follows = { role: 'replica', upstream: 'n1', sync: 'waits', lag: 2048n, lagMs: 300 } as const;
  server.information = cluster('provider="holdfast" type="postgres"', option, {
    n1: report(
      replicaReportToText({ node: '', role: 'primary', position: position(9000n), shown: '1:0/2328', atMs }),
    ),
    n2: report(
      replicaReportToText({ node: '', ...follows, position: position(9000n), shown: '1:0/2328', atMs }),
    ),
    n3: report(replicaReportToText({ node: '', role: 'building', upstream: 'n1', atMs: atMs - 600_000 })),
  });
  expect((await runAt(server.socket, DbStatus, [])).out).toBe(
    [
      'pg: commits wait for n2',
      '  n1  primary   1:0/2328',
      '  n2  replica   1:0/2328  2.0 KB, 0.3 s behind  replicating from n1; synchronous',
      '  n3  building  -                               copying data from n1; last reported 10 min ago',
      '  safe to lose: any one of n1, n2, n3',
      '  n2 promoted 2 h ago: 4.1 MB lost, saved in n1:/srv/lost',
      '  n1 promoted 10 min ago: 0 bytes lost',
      '',
    ].join('\n'),
  );
  expect(await runAt(server.socket, DbStatus, ['web'])).toMatchObject({ code: 105 });
});

test('shows a database of the stock pgsql agent from its node attributes', async () => {
  const primary = { 'pg-status': 'PRI', 'pg-master-baseline': '0000000003000148' };
  const states = { n1: primary, n2: { 'pg-status': 'HS:sync' }, n3: { 'pg-status': 'HS:alone' } };
  const permanent = { n1: 'LATEST', n2: 'STREAMING|SYNC', n3: 'DISCONNECT' };
  server.information = cluster('provider="heartbeat" type="pgsql"', '', states, permanent);
  const { out } = await runAt(server.socket, DbStatus, ['pg']);
  expect(out).toContain('n1  primary  0000000003000148');
  expect(out).toMatch(/n2 {2}replica .*synchronous\n/);
  expect(out).toMatch(/n3 {2}replica .*it is not connected to a primary\n/);
  expect(out).toContain('safe to lose: any one of n1, n2, n3');
});

test('a standby with a stale report does not count as a failover target', async () => {
  const atMs = Date.now();
  const position = { 7: { at: 9000n, branches: [{ name: '1', from: 0n }] } };
  const record = replicationRecordToText({
    revision: 4,
    term: 1,
    primary: 'n1',
    acknowledgement: { count: 1, among: ['n2'] },
    promotions: [],
  });
  const option = `<cluster_property_set id="replication-of-pg"><nvpair id="v" name="replication-of-pg" value="${record}"/>
    </cluster_property_set>`;
  const report = (role: 'primary' | 'replica', reportedMs: number) => ({
    'private:replication-of-pg': replicaReportToText({ node: '', role, position, atMs: reportedMs }),
  });
  const statusOutput = async (standbyReportedMs: number) => {
    const reports = { n1: report('primary', atMs), n2: report('replica', standbyReportedMs) };
    server.information = cluster('provider="holdfast" type="postgres"', option, reports);
    return (await runAt(server.socket, DbStatus, [])).out;
  };
  expect(await statusOutput(atMs)).toContain('safe to lose: any one of n1, n2\n');
  const silent = await statusOutput(atMs - 600_000);
  expect(silent).toContain('last reported 10 min ago');
  expect(silent).toContain('safe to lose: n2\n');
});

test('a node is not safe to lose if the cluster would then lack quorum or a promotable replica', () => {
  const database = { id: 'pg', copies: [], safeToLose: ['n1', 'n2', 'n3'] };
  const loss = { quorum: true, proof: true, stops: [] };
  const forecast = [
    { ...loss, member: 'n1', stops: [{ resource: 'pg', unpromoted: true, reason: 'no score' }] },
    { ...loss, member: 'n2', quorum: false },
    { ...loss, member: 'n3', stops: [{ resource: 'web', reason: 'banned' }] },
  ] as const;
  const nodes = [{ state: 'online' }, { state: 'online' }];
  expect(withForecast(database, { forecast, nodes }).safeToLose).toEqual(['n3']);
  expect(withForecast(database, { nodes }).safeToLose).toEqual(database.safeToLose);
  expect(withForecast(database, { nodes: [...nodes, { state: 'fenced' }] }).safeToLose).toEqual([]);
});

test('a strict primary without a replica is shown as blocked, and no node is safe to lose', async () => {
  const record = replicationRecordToText({
    revision: 4,
    term: 2,
    primary: 'n1',
    acknowledgement: { count: 0, among: [] },
    promotions: [],
  });
  const option = `<cluster_property_set id="replication-of-pg"><nvpair id="v" name="replication-of-pg" value="${record}"/>
    </cluster_property_set>`;
  const report = (role: 'primary' | 'building') => ({
    'private:replication-of-pg': replicaReportToText({ node: '', role, atMs: Date.now() }),
  });
  const nodes = { n1: report('primary'), n2: report('building') };
  const { configuration, status, ...rest } = cluster('provider="holdfast" type="postgres"', option, nodes);
  const draft = new ConfigurationDraft(configuration);
  setResourceValue(draft, 'pg', 'params', 'synchronous', 'strict');
  const online = status.nodes.map((node) => ({ ...node, crmd: 'online' as const }));
  server.information = {
    ...rest,
    configuration: draft.configuration(),
    status: { ...status, nodes: online },
  };
  const { out } = await runAt(server.socket, DbStatus, []);
  expect(out).toContain('pg: commits are blocked until more replicas are healthy');
  expect(out).toContain('safe to lose: none');
});
