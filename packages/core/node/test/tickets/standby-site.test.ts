import { headlineOf, levelOf, problemsOf } from '@holdfast/client';
import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Configuration, Constraint, Resource } from '@holdfast/model';
import { type ApiRequest, type StatusReport, warningsOf } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { explainTickets } from '../../../../libraries/admin/src/status/explain-tickets.ts';

const NODES = ['n1', 'n2', 'n3'];
const NEEDS: Constraint = { kind: 'ticket', id: 'needs', ticket: 'main', resource: 'db', sets: [] };
const WITH: Constraint = {
  kind: 'colocation',
  id: 'c',
  resource: 'vip',
  withResource: 'db',
  score: 'INFINITY',
  sets: [],
};

function submit(world: InMemoryWorld, request: ApiRequest): unknown {
  const id = world.request(world.leader()!.name, request);
  world.run(3000, () => world.answers.has(id));
  const answer = world.answers.get(id);
  if (!answer?.ok) throw new Error(JSON.stringify(answer));
  return answer.value;
}

const statusOf = (world: InMemoryWorld) => submit(world, { kind: 'status' }) as StatusReport;
const codesOf = (world: InMemoryWorld) => warningsOf(statusOf(world)).map(({ code }) => code);
const levelIn = (world: InMemoryWorld) => levelOf(problemsOf(statusOf(world)));

function change(world: InMemoryWorld, attributes: Record<string, string>): void {
  submit(world, { kind: 'siteTicket', id: 'main', change: attributes, origin: 'test' });
  world.run(2000);
}

/** Writes the ticket as booth does, with an expiry 20 s from now. */
function renew(world: InMemoryWorld, granted: boolean, owner = '1'): void {
  const expires = String(1_900_000_000 + Math.ceil(world.nowMs / 1000) + 20);
  change(world, { granted: String(granted), owner, expires, term: '1' });
}

function site(resources: readonly Resource[], constraints: Configuration['constraints']): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NODES);
  world.configure('n1', { resources: [fenceDevice(), ...resources], constraints });
  world.run(3000);
  return world;
}

test('a site without the ticket is healthy, and says that it is on standby', () => {
  const world = site([primitive('db'), primitive('vip'), primitive('mail')], [NEEDS, WITH]);
  expect(levelIn(world)).toBe('well');
  expect(headlineOf(statusOf(world))).toContain(
    'This site is on standby for ticket main: db, vip are stopped here. Everything that should run here is running.',
  );
  expect(explainTickets(statusOf(world), 'vip').join()).toMatch(
    /waits for ticket main.*holdfast ticket grant main/,
  );
  renew(world, false);
  expect(explainTickets(statusOf(world), 'vip').join()).toContain('booth grant main');
});

test('a resource that cannot run under a granted ticket is an outage', () => {
  const world = site([primitive('db'), primitive('vip')], [NEEDS, WITH]);
  for (const node of NODES) world.faults.set(`${node} start db`, 1);
  change(world, { granted: 'true' });
  expect(levelIn(world)).toBe('critical');
  expect(headlineOf(statusOf(world))).not.toContain('standby');
});

test('a site whose resource may still run on a lost node is not on standby', () => {
  const world = site([primitive('db')], [NEEDS]);
  change(world, { granted: 'true' });
  world.fenceWorks = false;
  world.isolate(world.where('db')[0]!);
  world.run(5000);
  change(world, { granted: 'false' });
  expect(headlineOf(statusOf(world))).not.toContain('standby');
});

test('a promotable resource whose promotion needs the ticket is healthy without a promoted instance', () => {
  const meta = [{ id: 'm', rules: [], pairs: [{ id: 'm-p', name: 'promotable', value: 'true' }] }];
  const clone: Resource = {
    kind: 'clone',
    id: 'dbs',
    meta,
    params: [],
    child: primitive('db'),
  };
  const world = site(
    [clone, primitive('vip')],
    [
      { ...NEEDS, resource: 'dbs', role: 'Promoted', lossPolicy: 'demote' },
      { ...WITH, withResource: 'dbs', withRole: 'Promoted' },
    ],
  );
  expect([levelIn(world), codesOf(world)]).toEqual(['well', []]);
  expect(headlineOf(statusOf(world))).toContain('ticket main: vip is stopped and db is not promoted here.');
  change(world, { granted: 'true' });
  expect([levelIn(world), codesOf(world)]).toEqual(['critical', ['NO_PROMOTION_SCORE']]);
});

test('a ticket is in use until its dependents have stopped, and an unmanaged one is critical', () => {
  const meta = [{ id: 'm', rules: [], pairs: [{ id: 'm-p', name: 'is-managed', value: 'false' }] }];
  const once: Constraint = {
    kind: 'order',
    id: 'o',
    first: 'db',
    then: 'app',
    symmetrical: 'false',
    sets: [],
  };
  const world = site([primitive('db'), primitive('vip'), primitive('app')], [NEEDS, WITH, once]);
  change(world, { granted: 'true' });
  world.configure('n1', { resources: [{ ...primitive('vip'), meta }] });
  world.run(1000);
  change(world, { granted: 'false' });
  expect(world.where('app')).toHaveLength(1);
  expect(statusOf(world).tickets).toMatchObject([{ usedBy: ['vip'] }]);
  expect([levelIn(world), codesOf(world)]).toEqual(['critical', ['TICKET_NOT_RELEASED']]);
  expect(headlineOf(statusOf(world))).toContain('still active at this site without their ticket');
});

test('booth is reported until it has written a ticket', () => {
  const world = site(
    [primitive('db'), { ...primitive('booth'), provider: 'pacemaker', type: 'booth-site' }],
    [NEEDS],
  );
  expect(codesOf(world)).toEqual(['BOOTH_SILENT']);
  renew(world, false);
  expect(codesOf(world)).toEqual([]);
});

test('a renewal causes neither a transition nor an audit record, unlike a change of the owner', () => {
  const world = site([primitive('db')], [NEEDS]);
  const counts = () => [world.leader()!.causes.length, world.leader()!.node!.audits().length];
  renew(world, true);
  const [transitions = 0, records = 0] = counts();
  for (let count = 0; count < 15; count++) renew(world, true);
  expect([world.where('db').length, ...counts()]).toEqual([1, transitions, records]);
  renew(world, false, '2');
  expect([world.where('db').length, counts()[1]]).toEqual([0, records + 1]);
});

test.each(['0', '10min'])(
  'without quorum, resources stop when the ticket expires (no-quorum-delay=%s)',
  (delay) => {
    const world = site([primitive('db')], [NEEDS]);
    const pairs = [{ name: 'no-quorum-delay', value: delay }];
    world.configure('n1', { options: [{ id: 'delay', rules: [], pairs }] });
    world.run(500);
    renew(world, true);
    const holders = world.where('db');
    for (const name of NODES) if (name !== holders[0]) world.kill(name, true);
    world.run(15_000);
    expect(world.where('db')).toEqual(holders);
    world.run(5000);
    expect(world.where('db')).toEqual([]);
  },
);
