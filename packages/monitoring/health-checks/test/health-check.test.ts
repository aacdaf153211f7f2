import type { CopyReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { evaluateHealthCheck, type HealthCheckResult, type Replication } from '../src/health-check.ts';
import { parseHealthCheck } from '../src/health-check-query.ts';

const node = (name: string, more = {}) => ({
  name,
  state: 'online',
  standby: false,
  maintenance: false,
  ...more,
});
const instance = (id: string, on: string, role: CopyReport['role'], more = {}) => ({
  id,
  node: on,
  role,
  failed: false,
  ...more,
});
const resource = (id: string, parents: string[], instances: unknown[], more = {}) => ({
  id,
  agent: 'ocf:heartbeat:Stateful',
  parents,
  managed: true,
  disabled: false,
  nodes: instances.map((each) => (each as CopyReport).node),
  copies: instances,
  ...more,
});
const db = resource(
  'db',
  ['db-clone'],
  [instance('db', 'n1', 'Promoted'), instance('db', 'n2', 'Unpromoted')],
);
const web = resource('web', ['site'], [instance('web', 'n1', 'Started')]);
const disk = resource('disk', ['site'], [instance('disk', 'n1', 'Starting')]);

function check(
  query: string,
  {
    on = 'n1',
    nodes = [node('n1'), node('n2')],
    resources = [db, web, disk] as unknown[],
    behind,
  }: {
    on?: string;
    nodes?: unknown[];
    resources?: unknown[];
    behind?: Replication;
  } = {},
): HealthCheckResult {
  const status = {
    answeredBy: on,
    nodes,
    resources: resources as ResourceReport[],
  } as unknown as StatusReport;
  const parsed = query === '' ? {} : parseHealthCheck(query);
  expect(parsed, query).toBeDefined();
  return evaluateHealthCheck({ status, replicationOf: () => behind }, parsed!);
}
const states = (queries: readonly string[], more = {}) => queries.map((each) => check(each, more).state);

test('the promoted instance passes the check for writes under every name that load balancers use', () => {
  const words = [
    '/',
    '/primary',
    '/master',
    '/leader',
    '/read-write',
    '/db/primary',
    '/db-clone/primary',
    'db/promoted',
  ];
  expect(new Set(states(words))).toEqual(new Set(['up']));
  expect(new Set(states(words, { on: 'n2' }))).toEqual(new Set(['down']));
  expect(states(['/replica', '/read-only'], { on: 'n2' })).toEqual(['up', 'up']);
  expect(states(['/replica', '/read-only'])).toEqual(['down', 'up']);
});

test('a replica whose lag is too high or unknown fails a check with a lag limit', () => {
  const at = (behind?: Replication) =>
    states(['/replica?lag=1MB', '/replica', '/sync', '/async'], { on: 'n2', behind });
  expect(at({ lagBytes: 1024, synchronous: true })).toEqual(['up', 'up', 'up', 'down']);
  expect(at({ lagBytes: 2 ** 21, synchronous: false })).toEqual(['down', 'up', 'down', 'up']);
  expect(at()).toEqual(['down', 'up', 'down', 'down']);
  expect(check('/primary?lag=1MB').state).toBe('up');
});

test.each([
  ['up', { upstream: 'n1' }],
  ['up', { upstream: 'n1', unit: 'transactions', lagMs: 0 }],
  ['down', { upstream: 'n1', unit: 'transactions' }],
  ['down', { upstream: 'n1', role: 'building' }],
  ['down', { upstream: 'n1', stalled: true }],
  ['down', { role: 'stopped' }],
  ['down', {}],
  ['down', undefined],
])('checks for reads are %s if a database reports %j', (state, fields) => {
  const resources = [{ ...db, agent: 'ocf:holdfast:postgres' }];
  const behind = fields && { lagBytes: null, synchronous: false, report: { role: 'replica', ...fields } };
  const paths = ['/replica', '/read-only', '/async', '/readiness', '/db'];
  expect(states(paths, { on: 'n2', resources, behind })).toEqual([state, state, state, state, 'up']);
});

test('liveness checks the daemon, and readiness requires a primary or a streaming replica', () => {
  const replica = (more: object, lagBytes: number | null = null) => ({
    on: 'n2',
    behind: { lagBytes, synchronous: false, report: { node: '', role: 'replica', atMs: 1, ...more } },
  });
  const paths = ['/liveness', '/readiness', '/db/readiness?lag=1kB'];
  expect(states(paths)).toEqual(['up', 'up', 'up']);
  expect(states(paths, replica({ upstream: 'n1' }, 0))).toEqual(['up', 'up', 'up']);
  expect(states(paths, replica({ upstream: 'n1' }, 2000))).toEqual(['up', 'up', 'down']);
  expect(states(paths, replica({}))).toEqual(['up', 'down', 'down']);
  expect(states(paths, replica({ role: 'building', upstream: 'n1' }))).toEqual(['up', 'down', 'down']);
  expect(check('/liveness', { resources: [] }).state).toBe('up');
});

test("/patroni describes the database in Patroni's terms, unless a resource has that name", () => {
  const position = { 77: { at: 4096n, branches: [{ name: '3', from: 0n }] } };
  const report = { node: '', role: 'primary', atMs: 1, position, pendingRestart: ['port=1'] } as const;
  expect(check('/patroni', { behind: { lagBytes: null, synchronous: false, report } }).document).toEqual({
    state: 'running',
    role: 'primary',
    xlog: { location: 4096 },
    timeline: 3,
    database_system_identifier: '77',
    pending_restart: true,
    patroni: { scope: 'db', name: 'n1' },
  });
  const elsewhere = check('/db/patroni', { on: 'n3', nodes: [node('n3')] });
  expect(elsewhere).toMatchObject({ state: 'up', document: { state: 'stopped' } });
  const resources = [db, resource('patroni', [], [instance('patroni', 'n2', 'Started')])];
  expect(check('/patroni', { resources })).toMatchObject({
    state: 'down',
    text: 'patroni is not running on this node',
  });
});

test("Patroni's quorum paths check for a replica that commits wait for", () => {
  const paths = ['/quorum', '/read-only-quorum', '/db/quorum'];
  const replica = (synchronous: boolean) => ({ on: 'n2', behind: { lagBytes: 0, synchronous } });
  expect(states(paths)).toEqual(['down', 'up', 'down']);
  expect(states(paths, replica(true))).toEqual(['up', 'up', 'up']);
  expect(states(paths, replica(false))).toEqual(['down', 'down', 'down']);
});

test("Patroni's paths and filters that have no equivalent are refused with the reason", () => {
  const paths = ['/standby-leader', '/db/standby_leader', '/cluster', '/config', '/history', '/metrics'];
  for (const path of [...paths, '/replica?tag_site=b', '/read-only?replication_state=streaming']) {
    const text = expect.stringContaining('not supported');
    expect(check(path, { on: 'n2' }), path).toEqual({ state: 'unclear', text });
  }
  expect(check('/primary?tag_site=b').state).toBe('up');
});

test.each(['quorum', 'metrics'])('/%s checks a resource that has this name', (name) => {
  const resources = [db, resource(name, [], [instance(name, 'n1', 'Started')])];
  expect(check(`/${name}`, { resources })).toMatchObject({ state: 'up', resource: name });
});

test('a group is up only if all its members are running', () => {
  expect(check('/web').state).toBe('up');
  expect(check('/site')).toMatchObject({ state: 'down', text: 'disk is starting' });
});

test('a resource that is about to stop is drained, unless it is unmanaged', () => {
  const nodes = [node('n1', { standby: true }), node('n2')];
  expect(states(['', '/web', '/primary'], { nodes })).toEqual(['drain', 'drain', 'drain']);
  const kept = [{ ...web, managed: false }];
  expect(check('/web', { nodes, resources: kept }).state).toBe('up');
  const failed = [node('n1', { standbyOnFail: true })];
  expect(states(['', '/web'], { nodes: failed })).toEqual(['drain', 'drain']);
  expect(check('/web', { resources: [{ ...web, disabled: true }] }).state).toBe('drain');
  expect(check('/web', { resources: [{ ...web, removed: true }] }).state).toBe('drain');
  const surplus = resource('web', [], [instance('web', 'n1', 'Started', { removed: true })]);
  expect(check('/web', { resources: [surplus] }).state).toBe('drain');
});

test('a failed instance is down, and an unknown or ambiguous query gets an explanation', () => {
  const failed = resource('web', [], [instance('web', 'n1', 'Started', { failed: true })]);
  expect(check('/web', { resources: [failed] }).state).toBe('down');
  expect(check('/wbe')).toMatchObject({ state: 'unclear', text: 'unknown resource wbe' });
  const cache = { ...db, id: 'cache' };
  expect(check('/primary', { resources: [db, cache] }).text).toBe(
    'specify the resource: /db/primary, /cache/primary',
  );
});

test('sizes are parsed as in Patroni, and malformed queries are rejected', () => {
  const lags = ['10', '16kB', '64MB', '1GB', '1 gb'].map(
    (size) => parseHealthCheck(`/replica?lag=${size}`)?.maxLagBytes,
  );
  expect(lags).toEqual([10, 16_384, 2 ** 26, 2 ** 30, 2 ** 30]);
  for (const text of ['/replica?lag=far', '/a/b/c', '/db/nonsense', '/%', '/db/constructor'])
    expect(parseHealthCheck(text), text).toBeUndefined();
});
