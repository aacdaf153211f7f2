// @module-tag system

import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { type AttributeBlock, type Constraint, changeToJson } from '@holdfast/model';
import type { Envelope } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
const STANDBY = { name: 'standby', value: 'on', lifetime: 'forever', origin: 'test' } as const;

const ON_N3: Constraint = {
  kind: 'location',
  id: 'there',
  resource: 'web',
  node: 'n3',
  score: '100',
  sets: [],
  rules: [],
};

function options(pairs: Record<string, string>): AttributeBlock[] {
  const list = Object.entries(pairs).map(([name, value]) => ({ id: `o-${name}`, name, value }));
  return [{ id: 'cib-bootstrap-options', rules: [], pairs: list }];
}

function running(pairs: Record<string, string>): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [primitive('web')], options: options(pairs) });
  world.run(5000, () => world.where('web').length === 1);
  world.run(2000);
  return world;
}

describe('rule 17: no fencing', () => {
  test('an exclusive resource of a lost node is not recovered, and the status gives the reason', () => {
    const world = running({});
    world.kill('n1', true);
    world.run(10_000);
    expect(world.where('web')).toEqual([]);
    const report = world.leader()?.node?.status();
    expect(report?.resources.find(({ id }) => id === 'web')).toMatchObject({ blocked: true });
    expect(report?.warnings.join(' ')).toContain('not recovered');
    expect(report?.nodes.find(({ name }) => name === 'n1')?.state).toBe('unclean');
  });

  test('S11: a named operator can confirm that a lost node is off', () => {
    const world = running({});
    world.kill('n1', true);
    world.run(5000);
    const early = world.request('n2', { kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'test' });
    const request = world.request('n2', {
      kind: 'confirmFenced',
      node: 'n1',
      operator: 'ann',
      reason: 'unplugged',
    });
    expect(world.run(2000, () => world.where('web').length === 1)).toBe(true);
    expect(world.answers.get(request)?.ok).toBe(true);
    expect(world.answers.get(early)).toMatchObject({ ok: false, error: { code: 'FENCING_REFUSED' } });
  });

  // Regression test (simulator seed 204002, wide): the request was delayed, and the node had returned in the meantime.
  test("S10: an operator's confirmation applies only to the incarnation known when it was given", () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    world.configure('n1', { resources: [primitive('web')], constraints: [ON_N3] });
    world.run(5000, () => world.where('web').length === 1);
    world.run(2000);
    world.kill('n3', true);
    world.run(6000);
    const held: Envelope[] = [];
    world.decode = (to, envelope) => {
      if (to.name !== 'n1' || !envelope.parts.some(({ kind }) => kind === 'request')) return envelope;
      held.push(envelope);
      return undefined;
    };
    world.request('n2', { kind: 'confirmFenced', node: 'n3', operator: 'ann', reason: 'unplugged' });
    world.run(500);
    world.boot('n3');
    expect(world.run(10_000, () => world.where('web').length === 1)).toBe(true);
    world.run(2000);
    world.isolate('n3');
    world.run(6000);
    expect(held).toHaveLength(1);
    for (const message of held)
      world.feed(world.host('n1'), { kind: 'message', from: 'n2', link: 0, message });
    world.run(3000);
    const nodes = world.leader()?.node?.status()?.nodes;
    expect(nodes?.find(({ name }) => name === 'n3')?.state).toBe('unclean');
  });

  test('a resource is also recovered when its node returns and reports it as stopped', () => {
    const world = running({});
    world.kill('n1', true);
    world.run(5000);
    world.boot('n1');
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  });

  test('unsafe-recovery recovers within 1.5 s', () => {
    const world = running({ 'unsafe-recovery': 'true' });
    const killedMs = world.nowMs;
    world.kill('n1', true);
    expect(world.run(3000, () => world.where('web').length === 1)).toBe(true);
    expect(world.nowMs - killedMs).toBeLessThan(1500);
  });

  test('the minority side stops before the majority side starts, whenever the partition occurs', () => {
    for (let offsetMs = 0; offsetMs < 200; offsetMs += 23) {
      const world = running({ 'unsafe-recovery': 'true' });
      world.run(offsetMs);
      let most = 0;
      world.onActive = () => {
        most = Math.max(most, world.where('web').length);
      };
      const cutMs = world.nowMs;
      world.isolate('n1');
      expect(world.run(3000, () => world.where('web').some((name) => name !== 'n1'))).toBe(true);
      expect(most).toBe(1);
      expect(world.nowMs - cutMs).toBeLessThan(1500);
    }
  });

  // Regression test: a node that became reachable while the leader waited out its stop allowance got a new lease and
  // new starts, but was still declared lost, so its services ran twice.
  test('a node that becomes reachable again just before it is declared lost gets no new lease', () => {
    for (let backMs = 1000; backMs < 4000; backMs += 300) {
      const world = running({ 'unsafe-recovery': 'true', 'unsafe-stop-allowance': '3s' });
      const away = world.where('web')[0] === 'n2' ? 'n3' : 'n2';
      world.request(away, { kind: 'attribute', node: world.where('web')[0] ?? '', ...STANDBY });
      world.run(2000);
      let most = 0;
      world.onActive = () => {
        most = Math.max(most, world.where('web').length);
      };
      for (const name of world.where('web')) world.isolate(name);
      world.run(backMs);
      world.cuts.clear();
      expect(world.run(15_000, () => world.where('web').length === 1)).toBe(true);
      world.run(8000);
      expect(most).toBeLessThan(2);
      expect(world.where('web').length).toBe(1);
    }
  });
});

describe('unsafe-recovery that is set while a node is isolated', () => {
  function setUnsafe(world: InMemoryWorld, pairs: Record<string, string>): void {
    const [value] = options(pairs);
    if (!value) return;
    const operations = [{ kind: 'put' as const, entity: { kind: 'options' as const, value } }];
    world.request('n1', { kind: 'change', change: changeToJson({ operations }), origin: 'test' });
  }

  function onN3(pairs: Record<string, string>): { world: InMemoryWorld; seen: { most: number } } {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    world.configure('n1', { resources: [primitive('web')], constraints: [ON_N3], options: options(pairs) });
    expect(world.run(5000, () => world.where('web').join() === 'n3')).toBe(true);
    world.run(2000);
    const seen = { most: 0 };
    world.onActive = () => {
      seen.most = Math.max(seen.most, world.where('web').length);
    };
    return { world, seen };
  }

  // Regression test: the node did not know that it had to stop immediately, and the others did not wait for it.
  test.each([{}, { 'unsafe-recovery': 'true', 'no-quorum-delay': '30s' }])(
    'does not apply to that node (previous options: %o)',
    (before) => {
      const { world, seen } = onN3(before);
      world.isolate('n3');
      setUnsafe(world, { 'unsafe-recovery': 'true' });
      world.run(4000);
      expect(seen.most).toBeLessThan(2);
      expect(world.where('web').filter((name) => name !== 'n3')).toEqual([]);
    },
  );

  test('applies to nodes that are lost after all nodes have acknowledged the setting', () => {
    const { world, seen } = onN3({});
    setUnsafe(world, { 'unsafe-recovery': 'true' });
    world.run(1000);
    // The acknowledgements must survive a leader change.
    world.kill('n1', false);
    world.run(1500);
    world.boot('n1');
    world.run(3000);
    world.isolate('n3');
    expect(world.run(3000, () => world.where('web').some((name) => name !== 'n3'))).toBe(true);
    expect(seen.most).toBe(1);
  });
});

describe('S2: a start command that is delayed until after its grant was released', () => {
  /** Returns a cluster in which `web` is to start on n3, with the start commands intercepted. */
  function held(): { world: InMemoryWorld; orders: Envelope[] } {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const orders: Envelope[] = [];
    world.decode = (to, envelope) => {
      const orderStart = envelope.parts.some(
        (part) => part.kind === 'command' && part.action.operation === 'start',
      );
      if (to.name !== 'n3' || !orderStart) return envelope;
      orders.push(envelope);
      return undefined;
    };
    const unsafe = options({ 'unsafe-recovery': 'true' });
    world.configure('n1', { resources: [primitive('web')], constraints: [ON_N3], options: unsafe });
    expect(world.run(3000, () => orders.length > 0)).toBe(true);
    return { world, orders };
  }

  test('is refused by a node that was declared lost without fencing in the meantime', () => {
    const { world, orders } = held();
    let most = 0;
    world.onActive = () => {
      most = Math.max(most, world.where('web').length);
    };
    world.isolate('n3');
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
    // Prefer the current node, so that n3 receives no newer command when it returns.
    const anywhere = { ...ON_N3, node: world.where('web')[0] ?? '' };
    world.configure('n1', { resources: [primitive('web')], constraints: [anywhere] });
    world.cuts.clear();
    expect(world.run(10_000, () => world.host('n3').node?.inspect().authority === true)).toBe(true);
    for (const message of orders)
      world.feed(world.host('n3'), { kind: 'message', from: 'n1', link: 0, message });
    world.run(5000);
    expect(most).toBe(1);
  });
});

describe('rule 15: a start in progress when authority expires', () => {
  test('is cancelled, so that it cannot outlast the stop allowance', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    world.slow.set('n1 start web', 3000);
    world.configure('n1', { resources: [primitive('web')], options: options({ 'unsafe-recovery': 'true' }) });
    world.run(1000);
    let most = 0;
    world.onActive = () => {
      most = Math.max(most, world.where('web').length);
    };
    world.isolate('n1');
    expect(world.run(10_000, () => world.where('web').length > 0)).toBe(true);
    world.run(5000);
    expect(most).toBe(1);
    expect(world.where('web')).not.toContain('n1');
  });
});

describe('rule 15: a monitor in progress when authority expires', () => {
  test('is cancelled, so that the stop need not wait for it', () => {
    const world = running({ 'unsafe-recovery': 'true' });
    const [home = ''] = world.where('web');
    world.slow.set(`${home} monitor web`, 4000);
    world.run(1500);
    let most = 0;
    world.onActive = () => {
      most = Math.max(most, world.where('web').length);
    };
    world.isolate(home);
    expect(world.run(10_000, () => world.where('web').some((name) => name !== home))).toBe(true);
    expect(most).toBe(1);
  });
});

describe('the promoted role of a clone with one promoted instance', () => {
  function promotable(pairs: Record<string, string>): InMemoryWorld {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const meta = Object.entries({ promotable: 'true', interleave: 'true' }).map(([name, value]) => ({
      name,
      value,
    }));
    world.configure('n1', {
      resources: [
        {
          kind: 'clone',
          id: 'db-clone',
          meta: [{ id: 'db-clone-meta', rules: [], pairs: meta }],
          params: [],
          child: primitive('db'),
        },
      ],
      options: options(pairs),
    });
    world.run(5000, () => world.where('db').length === 3);
    for (const [node, value] of [
      ['n2', '10'],
      ['n3', '5'],
    ] as const) {
      world.request('n1', {
        kind: 'attribute',
        node,
        name: 'master-db',
        value,
        lifetime: 'reboot',
        origin: 'test',
      });
    }
    world.run(3000, () => promotions(world).length > 0);
    world.run(1000);
    return world;
  }

  const promotions = (world: InMemoryWorld) => world.trail.filter((line) => / promote db/.test(line));

  test('is granted in the log before the promotion, like the start of a primitive', () => {
    const world = promotable({});
    expect(promotions(world)).toHaveLength(1);
    expect(world.leader()?.node?.inspect().owners.get('db#promoted')).toEqual([
      { node: 'n2', incarnation: 1 },
    ]);
  });

  test('is not given to another instance while a lost node may hold it', () => {
    const world = promotable({});
    world.kill('n2', true);
    world.run(10_000);
    expect(promotions(world)).toHaveLength(1);
  });

  test('moves to another node once the log records that the old instance has stopped', () => {
    const world = promotable({ 'unsafe-recovery': 'true' });
    world.kill('n2', true);
    world.run(10_000, () => promotions(world).length > 1);
    expect(promotions(world)).toHaveLength(2);
    expect(promotions(world)[1]).toContain('n3');
  });

  test('is given up by a node without quorum, even though the clone itself is not exclusive', () => {
    const world = promotable({ 'unsafe-recovery': 'true' });
    world.isolate('n2');
    world.run(5000);
    expect(world.trail.some((line) => /n2 stop db/.test(line))).toBe(true);
  });

  /** Isolates the node with the promoted instance and returns the demote and stop operations executed there. */
  function cutOff(pairs: Record<string, string>): string[] {
    const world = promotable(pairs);
    const before = world.trail.length;
    world.isolate('n2');
    world.run(5000);
    expect(world.host('n2').node).not.toBeNull();
    const operations = world.trail.slice(before).filter((line) => / n2 (demote|stop) db/.test(line));
    return operations.map((line) => line.split(' ')[2] ?? '');
  }

  test('is demoted on an isolated node with no-quorum-policy=demote, and the instance keeps running', () => {
    expect(cutOff({ 'no-quorum-policy': 'demote' })).toEqual(['demote']);
  });

  test('is kept with no-quorum-policy=freeze, because the others need a fencing confirmation first', () => {
    expect(cutOff({ 'no-quorum-policy': 'freeze' })).toEqual([]);
  });

  test('is stopped despite no-quorum-policy=freeze if the others take over without fencing', () => {
    expect(cutOff({ 'no-quorum-policy': 'freeze', 'unsafe-recovery': 'true' })).toEqual(['stop']);
  });

  test('is stopped if its demotion fails', () => {
    const world = promotable({ 'no-quorum-policy': 'demote' });
    world.faults.set('n2 demote db', 1);
    const before = world.trail.length;
    world.isolate('n2');
    world.run(5000);
    const operations = world.trail.slice(before).filter((line) => / n2 (demote|stop) db/.test(line));
    expect(operations.map((line) => line.split(' ')[2])).toEqual(['demote', 'stop']);
  });
});
