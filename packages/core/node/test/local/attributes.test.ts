// @module-tag system

import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import {
  type AttributeBlock,
  type Clone,
  type Configuration,
  changeToJson,
  type LocationConstraint,
  privateAttribute,
} from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import type { StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { policyAnswer } from '../../src/index.ts';

const NAMES = ['n1', 'n2', 'n3'];

const OPTIONS: AttributeBlock = {
  id: 'o',
  rules: [],
  pairs: [{ name: 'fencing-enabled', value: 'false' }],
};

/** Bans `web` from nodes where the attribute `pingd` is undefined or below 1000. */
const PING_RULE: LocationConstraint = {
  kind: 'location',
  id: 'connected',
  resource: 'web',
  sets: [],
  rules: [
    {
      kind: 'rule',
      id: 'r',
      score: '-INFINITY',
      booleanOp: 'or',
      expressions: [
        { kind: 'attribute', attribute: 'pingd', operation: 'not_defined' },
        { kind: 'attribute', attribute: 'pingd', operation: 'lt', value: '1000', type: 'number' },
      ],
    },
  ],
};

function cluster(constraints: Configuration['constraints'] = []): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [primitive('web')], constraints, options: [OPTIONS] });
  world.run(3000);
  return world;
}

/** Sets a transient node attribute, as an agent on that node would. */
function setAttribute(
  world: InMemoryWorld,
  node: string,
  name: string,
  value: string | null,
  dampenMs?: number,
): void {
  const own = { node, name, value, lifetime: 'reboot', origin: 'agent' } as const;
  world.request(node, { kind: 'attribute', ...own, ...(dampenMs === undefined ? {} : { dampenMs }) });
}

const attributeSeenBy = (world: InMemoryWorld, at: string, node: string, name: string) =>
  world.host(at).node?.attributesOf(node)[name];

describe('a transient node attribute', () => {
  test('is logged in the history, unless it is private to agents', () => {
    const world = cluster();
    const notices = () =>
      NAMES.flatMap((name) => world.host(name).logs).filter((line) =>
        line.includes(' attributes attributes of n2 changed'),
      );
    const before = notices().length;
    setAttribute(world, 'n2', privateAttribute('election'), 'secret');
    world.run(1000);
    expect(attributeSeenBy(world, 'n1', 'n2', privateAttribute('election'))).toBe('secret');
    expect(notices()).toHaveLength(before);
    setAttribute(world, 'n2', 'state', 'ready');
    world.run(1000);
    expect(notices()).toHaveLength(before + 1);
  });

  test('reaches all nodes, survives a daemon restart and is cleared by a reboot', () => {
    const world = cluster();
    setAttribute(world, 'n2', 'state', 'ready');
    expect(attributeSeenBy(world, 'n2', 'n2', 'state')).toBe('ready');
    world.run(500);
    expect(NAMES.map((each) => attributeSeenBy(world, each, 'n2', 'state'))).toEqual([
      'ready',
      'ready',
      'ready',
    ]);
    world.run(10_000);
    world.kill('n2', false);
    world.boot('n2');
    world.run(10_000);
    expect(attributeSeenBy(world, 'n3', 'n2', 'state')).toBe('ready');
    world.kill('n2', true);
    world.boot('n2');
    world.run(10_000);
    expect(attributeSeenBy(world, 'n3', 'n2', 'state')).toBeUndefined();
  });

  test('can be set and incremented from another node', () => {
    const world = cluster();
    for (const value of ['5', 'value++', 'value+=10', 'value+=-1']) {
      const order = { node: 'n3', name: 'count', value, lifetime: 'reboot', origin: 'agent' } as const;
      world.request('n1', { kind: 'attribute', ...order });
      world.run(300);
    }
    expect(attributeSeenBy(world, 'n1', 'n3', 'count')).toBe('15');
    const leader = world.leader()?.name ?? '';
    const order = { node: leader, name: 'own', value: '1', lifetime: 'reboot', origin: 'agent' } as const;
    for (const name of NAMES) if (name !== leader) world.request(name, { kind: 'attribute', ...order });
    world.run(300);
    expect(attributeSeenBy(world, leader, leader, 'own')).toBe('1');
  });

  test('moves a resource whose location rule depends on it within 100 ms', () => {
    const world = cluster([PING_RULE]);
    expect(world.where('web')).toEqual([]);
    setAttribute(world, 'n2', 'pingd', '1000');
    expect(world.run(100, () => world.where('web')[0] === 'n2')).toBe(true);
    setAttribute(world, 'n3', 'pingd', '2000');
    world.run(1000);
    expect(world.where('web')).toEqual(['n2']);
    setAttribute(world, 'n2', 'pingd', '0');
    expect(world.run(150, () => world.where('web')[0] === 'n3')).toBe(true);
  });

  test('triggers no transition if nothing depends on it', () => {
    const world = cluster([PING_RULE]);
    // The first permanent attribute creates the node's section in the configuration.
    const place = {
      kind: 'attribute',
      node: 'n1',
      name: 'place',
      lifetime: 'forever',
      origin: 'agent',
    } as const;
    world.request('n1', { ...place, value: 'first' });
    world.run(1000);
    let transitions = 0;
    const { policy } = world;
    world.policy = (input) => {
      transitions++;
      return policy(input);
    };
    for (let count = 0; count < 20; count++) {
      setAttribute(world, 'n2', 'load', String(count));
      world.request('n1', { ...place, value: String(count) });
      const pairs = [{ id: 'r1', name: 'replication-of-db', value: String(count) }];
      const record = { kind: 'options', value: { id: 'replication-of-db', rules: [], pairs } } as const;
      const change = changeToJson({ operations: [{ kind: 'put', entity: record }] });
      world.request('n1', { kind: 'change', change, dryRun: false, origin: 'agent' });
      world.run(200);
    }
    expect(attributeSeenBy(world, 'n1', 'n2', 'load')).toBe('19');
    expect(world.host('n1').node?.configuration()?.configuration.options).toHaveLength(2);
    expect(transitions).toBe(0);
  });

  test('is dampened across all nodes together, so that a dead router moves no resource', () => {
    const world = cluster([PING_RULE]);
    for (const name of NAMES) setAttribute(world, name, 'pingd', '1000', 0);
    world.run(2000);
    const before = world.where('web');
    expect(before).toHaveLength(1);
    for (const [at, name] of NAMES.entries())
      world.after(at * 1000, () => setAttribute(world, name, 'pingd', '3000', 5000));
    world.run(6900);
    expect(attributeSeenBy(world, 'n1', 'n3', 'pingd')).toBe('1000');
    world.run(500);
    expect(attributeSeenBy(world, 'n1', 'n3', 'pingd')).toBe('3000');
    expect(world.where('web')).toEqual(before);
  });

  test('takes effect at once when dampening is turned off, and the pending value is discarded', () => {
    const world = cluster();
    setAttribute(world, 'n2', 'load', '1', 0);
    world.run(1000);
    setAttribute(world, 'n2', 'load', '2', 5000);
    world.run(1000);
    setAttribute(world, 'n2', 'load', '3', 0);
    world.run(1000);
    expect(attributeSeenBy(world, 'n1', 'n2', 'load')).toBe('3');
    world.run(8000);
    expect(attributeSeenBy(world, 'n1', 'n2', 'load')).toBe('3');
  });
});

describe('a promotable resource', () => {
  const CLONE: Clone = {
    kind: 'clone',
    id: 'dbs',
    meta: [{ id: 'm', rules: [], pairs: [{ name: 'promotable', value: 'true' }] }],
    params: [],
    child: primitive('db'),
  };

  function warningsOf(world: InMemoryWorld): string[] {
    const name = world.leader()?.name ?? '';
    const id = world.request(name, { kind: 'status' });
    world.run(100);
    const answer = world.answers.get(id);
    const { warnings } = (answer?.ok ? answer.value : {}) as StatusReport;
    return warnings.filter((each) => each.includes('promot'));
  }

  test('notifies its other instances of a promotion even if the agent changes a score during it', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const meta = {
      id: 'm',
      rules: [],
      pairs: [...(CLONE.meta[0]?.pairs ?? []), { name: 'notify', value: 'true' }],
    };
    world.configure('n1', { resources: [{ ...CLONE, meta: [meta] }], options: [OPTIONS] });
    world.run(3000);
    const notices = new Set<string>();
    world.onRun = (host, { operation, attributes }) => {
      const about = `${attributes.CRM_meta_notify_type} ${attributes.CRM_meta_notify_operation}`;
      if (operation === 'notify' && about === 'post promote') notices.add(host);
      if (operation === 'promote') setAttribute(world, host, 'master-db', '100');
    };
    setAttribute(world, 'n2', 'master-db', '10');
    world.run(3000);
    expect(notices).toEqual(new Set(NAMES));
  });

  test('restarts only once for new parameters, even if its agent changes a score on each promotion', () => {
    const world = new InMemoryWorld();
    world.policy = (input) => policyAnswer(computeTransition(input));
    bootCluster(world, NAMES);
    const withParameter = (value: string): Clone => {
      const pairs = [{ id: 'db-at', name: 'at', value }];
      return { ...CLONE, child: { ...primitive('db'), params: [{ id: 'db-params', rules: [], pairs }] } };
    };
    world.onRun = (host, { operation }) => {
      if (operation === 'promote') setAttribute(world, host, 'master-db', '100');
      if (operation === 'demote') setAttribute(world, host, 'master-db', '10');
    };
    world.configure('n1', { resources: [withParameter('a')], options: [OPTIONS] });
    world.run(3000);
    setAttribute(world, 'n2', 'master-db', '10');
    world.run(3000);
    const before = world.trail.length;
    world.configure('n1', { resources: [withParameter('b')] });
    world.run(20_000);
    const done = world.trail.slice(before).flatMap((line) => / n2 (\w+) db$/.exec(line)?.[1] ?? []);
    expect(done).toEqual(['demote', 'stop', 'start', 'promote']);
  });

  test('reports why no instance is promoted until its agent sets a promotion score', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    world.configure('n1', { resources: [CLONE], options: [OPTIONS] });
    world.run(3000);
    expect(warningsOf(world)).toEqual([
      'No instance of db is promoted: its agent has set no promotion score on any node.',
    ]);
    setAttribute(world, 'n2', 'master-db', '-INFINITY');
    world.run(1000);
    expect(warningsOf(world)).toEqual([
      'No instance of db is promoted: its agent does not allow promotion on any node ' +
        '(promotion scores: -INFINITY on n2).',
    ]);
    setAttribute(world, 'n3', 'master-db', '10');
    expect(world.run(1000, () => world.trail.some((line) => line.endsWith('n3 promote db')))).toBe(true);
    expect(warningsOf(world)).toEqual([]);
  });
});
