import {
  bootCluster,
  CrmCluster,
  FENCING,
  fenceDevice,
  InMemoryWorld,
  primitive,
  service,
} from '@holdfast/in-memory-cluster';
import {
  changeToJson,
  type Group,
  type LocationConstraint,
  type Primitive,
  type Resource,
} from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { describe, expect, test } from 'vitest';
import { policyAnswer } from '../../../src/index.ts';

/** Returns a virtual IP whose agent identifies it by the parameter `at` alone. */
function address(id: string): Primitive {
  const pairs = [{ id: `${id}-at`, name: 'at', value: 'a' }];
  return { ...primitive(id), params: [{ id: `${id}-params`, rules: [], pairs }] };
}

const ON_N3: LocationConstraint = {
  kind: 'location',
  id: 'on-n3',
  resource: 'old',
  node: 'n3',
  score: '100',
  sets: [],
  rules: [],
};

function cluster(): InMemoryWorld {
  const world = new InMemoryWorld();
  world.byParameter = true;
  world.policy = (input) => policyAnswer(computeTransition(input));
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.configure('n1', { resources: [fenceDevice()] });
  world.run(5000);
  return world;
}

/** Returns a cluster in which `old` is granted to n3, but the start command to n3 was lost. */
function grantedButNotStarted(resource: Resource = address('old')): InMemoryWorld {
  const world = cluster();
  let isOrdered = false;
  world.decode = (to, envelope) => {
    const isStart = envelope.parts.some(
      (part) => part.kind === 'command' && part.action.operation === 'start',
    );
    if (to.name !== 'n3' || !isStart) return envelope;
    isOrdered = true;
    return undefined;
  };
  world.configure('n1', { resources: [resource], constraints: [{ ...ON_N3, resource: resource.id }] });
  expect(world.run(5000, () => isOrdered)).toBe(true);
  world.decode = (_to, envelope) => envelope;
  return world;
}

function rename(world: InMemoryWorld): void {
  const operations = [
    { kind: 'delete' as const, entityKind: 'constraint' as const, id: 'on-n3' },
    { kind: 'delete' as const, entityKind: 'resource' as const, id: 'old' },
    { kind: 'put' as const, entity: { kind: 'resource' as const, value: address('new') } },
  ];
  const request = world.request('n1', {
    kind: 'change',
    change: changeToJson({ operations }),
    origin: 'test',
  });
  expect(world.run(2000, () => world.answers.get(request)?.ok === true)).toBe(true);
}

describe('a service renamed while the daemon of its assigned node is down', () => {
  test('starts even though the start command never reached that node', () => {
    const world = grantedButNotStarted();
    world.kill('n3', false);
    rename(world);
    world.boot('n3');
    expect(world.run(15_000, () => world.where('Dummy a').length === 1)).toBe(true);
  });

  test('runs only once even though that node had not persisted its start', () => {
    const world = cluster();
    let maxActive = 0;
    world.onActive = () => {
      maxActive = Math.max(maxActive, world.where('Dummy a').length);
    };
    world.configure('n1', { resources: [address('old')], constraints: [ON_N3] });
    expect(world.run(5000, () => world.where('Dummy a').length === 1)).toBe(true);
    world.kill('n3', false);
    rename(world);
    world.boot('n3');
    world.run(15_000);
    expect([maxActive, world.where('Dummy a').length]).toEqual([1, 1]);
    const reports = world.leader()?.node?.status()?.resources ?? [];
    expect(reports.map(({ id, nodes }) => [id, nodes])).toEqual([
      ['power', ['n1']],
      ['new', world.where('Dummy a')],
    ]);
  });
});

describe('the primitive of a unique clone, renamed while the daemon of its owner is down', () => {
  const unique = (child: Primitive | Group): Resource => {
    const pairs = Object.entries({ 'globally-unique': 'true', 'clone-max': '1' });
    const meta = [
      { id: 'meta', rules: [], pairs: pairs.map(([name, value]) => ({ id: name, name, value })) },
    ];
    return { kind: 'clone', id: 'pool', meta, params: [], child };
  };
  const inGroup = (member: Primitive): Group => {
    return { kind: 'group', id: 'stack', meta: [], params: [], members: [member] };
  };

  test.each([
    ['as the child of the clone', (id: string) => unique(address(id))],
    ['as a member of a cloned group', (id: string) => unique(inGroup(address(id)))],
  ])('starts %s, though the start command had never reached that node', (_, pool) => {
    const world = grantedButNotStarted(pool('old'));
    world.kill('n3', false);
    const entity = { kind: 'resource' as const, value: pool('new') };
    const change = changeToJson({ operations: [{ kind: 'put', entity }] });
    const request = world.request('n1', { kind: 'change', change, origin: 'test' });
    expect(world.run(2000, () => world.answers.get(request)?.ok === true)).toBe(true);
    world.boot('n3');
    world.run(15_000);
    const reports = world.leader()?.node?.status()?.resources ?? [];
    expect(reports.flatMap(({ id, nodes }) => (id.startsWith('new') ? nodes : []))).toEqual(['n3']);
  });
});

test('the instances of a renamed clone child stop before those with the new name start', () => {
  const cluster = new CrmCluster(
    [
      FENCING,
      service('db'),
      service('vip'),
      'clone top db meta promotable=true',
      'location primary top rule role=Promoted 100: #uname eq n1',
      'colocation with-primary inf: vip top:Promoted',
      'order primary-first inf: top:promote vip:start',
    ].join('\n'),
  );
  cluster.slow.set('n1 stop vip', 1000);
  cluster.slow.set('n1 demote db', 1000);
  const operations: string[] = [];
  cluster.onRun = (host, { operation, resource }) => {
    if (host === 'n1' && /start|stop|demote/.test(operation)) operations.push(`${operation} ${resource}`);
  };
  cluster.edit((draft) => draft.rename('db', 'orders'), 8000);
  expect(operations).toEqual(['stop vip', 'demote db', 'stop db', 'start orders', 'start vip']);
});
