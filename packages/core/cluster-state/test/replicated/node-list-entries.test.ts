// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, joinNode, primitive } from '@holdfast/in-memory-cluster';
import { changeToJson } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function running(names = NAMES): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, names);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(5000, () => world.where('web').length === 1);
  world.run(1000);
  return world;
}

describe('nodes joining and leaving', () => {
  test('rule 13: stopping the whole cluster keeps the voter list, and the cluster restarts unaided', () => {
    const world = running();
    const request = world.request('n2', { kind: 'stopAll', origin: 'test' });
    expect(world.run(20_000, () => NAMES.every((name) => world.host(name).node === null))).toBe(true);
    expect(world.answers.get(request)?.ok).toBe(true);
    expect(world.where('web')).toEqual([]);
    expect(NAMES.map((name) => world.host(name).exit?.clean)).toEqual([true, true, true]);
    for (const name of NAMES) world.boot(name);
    expect(world.run(10_000, () => world.where('web').length === 1)).toBe(true);
    expect(world.host('n1').node?.inspect().voters).toEqual(NAMES);
  });

  test('a configured node that never joined is neither fenced nor waited for, and the status names it', () => {
    const world = new InMemoryWorld();
    bootCluster(world, NAMES);
    const stranger = { id: '9', name: 'n9', attributes: [], utilization: [] };
    world.configure('n1', { nodes: [stranger], resources: [fenceDevice(), primitive('web')] });
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
    const request = world.request('n1', { kind: 'status' });
    world.run(1000);
    const answer = world.answers.get(request);
    expect(answer).toMatchObject({
      ok: true,
      value: {
        fencing: { pending: [], history: [] },
        warnings: [
          'n9 is configured as a node but has never joined: join it, or delete it from the configuration.',
        ],
      },
    });
  });

  test('a removed node is not reported as never joined', () => {
    const world = running();
    world.configure('n1', { nodes: [{ id: 'n3', name: 'n3', attributes: [], utilization: [] }] });
    for (let attempt = 0; attempt < 2; attempt++) {
      world.request('n1', { kind: 'removeMember', node: 'n3', origin: 'test' });
      world.run(8000);
    }
    const status = world.leader()?.node?.status();
    expect(status?.nodes.map(({ name }) => name)).toEqual(['n1', 'n2']);
    expect(status?.warnings.join()).not.toContain('never joined');
  });

  test.each(['cleanup', 'explain'] as const)('%s reports an unknown resource', (kind) => {
    const world = running();
    const requests = ['web', 'wbe'].map((resource) =>
      world.request('n2', { kind, resource, origin: 'test' }),
    );
    world.run(1000);
    expect(requests.map((each) => world.answers.get(each))).toMatchObject([
      { ok: true },
      { error: { code: 'NO_SUCH_OBJECT' } },
    ]);
  });

  test('a node that left regains its vote when it returns', () => {
    const world = running();
    world.request('n3', { kind: 'leave', timeoutMs: 20_000 });
    expect(world.run(20_000, () => world.host('n3').node === null)).toBe(true);
    expect(world.host('n1').node?.inspect().voters).toEqual(['n1', 'n2']);
    world.boot('n3');
    expect(world.run(10_000, () => world.host('n3').node?.inspect().voters.length === 3)).toBe(true);
    expect(world.run(5000, () => world.host('n3').node?.inspect().authority === true)).toBe(true);
  });

  test('a node that joins after log compaction receives the snapshot', () => {
    const world = running();
    const entity = (text: string) => {
      const pairs = [{ id: 'cn', name: 'cluster-name', value: text }];
      return { kind: 'options' as const, value: { id: 'extra', rules: [], pairs } };
    };
    for (let count = 0; count < 5600; count++) {
      const change = changeToJson({ operations: [{ kind: 'put', entity: entity(`v${count}`) }] });
      const request = world.request('n1', { kind: 'change', change, origin: 'test' });
      if (count % 50 === 0) world.run(100, () => world.answers.has(request));
    }
    world.run(2000);
    expect(world.host('n1').records.has('consensus/snapshot')).toBe(true);
    expect(world.host('n1').entries.length).toBeLessThan(5000);
    joinNode(world, 'n1', 'n4', [...NAMES, 'n4']);
    expect(world.run(5000, () => world.host('n4').node?.inspect().voters.length === 4)).toBe(true);
    world.run(500);
    const views = ['n1', 'n4'].map((name) => world.host(name).node?.inspect());
    expect(views[1]?.stateHash).toBe(views[0]?.stateHash);
    world.kill('n1', true);
    world.boot('n1');
    expect(world.run(20_000, () => world.host('n1').node?.inspect().authority === true)).toBe(true);
  });

  test('rule 16: a host with a new disk rejoins under the same name with a new identity', () => {
    const world = running();
    world.kill('n3', true);
    world.run(3000);
    world.kill('n3', true);
    world.hosts.delete('n3');
    joinNode(world, 'n1', 'n3', NAMES, 'peer-n3-new');
    const isBack = () => world.host('n3').node?.inspect().authority === true;
    expect(world.run(5000, isBack)).toBe(false);
    // The node has learned that its name had earlier incarnations, and restarts with a higher one.
    expect(world.host('n3').exit?.reason).toBe(
      'a previous node of this name had a higher incarnation number',
    );
    world.boot('n3', 'peer-n3-new');
    expect(world.run(10_000, isBack)).toBe(true);
  });

  // Regression test: the other nodes ignored the new node, waiting for an incarnation above the old node's last.
  test('rule 16: a replacement node is accepted even if the old node had a high incarnation', () => {
    const world = running();
    for (let restart = 0; restart < 4; restart++) {
      world.kill('n3', false);
      world.boot('n3');
      world.run(10_000, () => world.host('n3').node?.inspect().authority === true);
    }
    world.kill('n3', true);
    world.run(3000);
    world.kill('n3', true);
    world.hosts.delete('n3');
    joinNode(world, 'n1', 'n3', NAMES, 'peer-n3-new');
    expect(world.run(10_000, () => world.host('n3').exit !== undefined)).toBe(true);
    world.boot('n3', 'peer-n3-new');
    const isBack = () => world.host('n3').node?.inspect().authority === true;
    expect(world.run(10_000, isBack)).toBe(true);
  });

  test('rule 16: a hello from the previous host of a name does not admit its successor', () => {
    const world = running();
    const dropFromN3 = (kind: string) => {
      world.encode = ({ name }, envelope) =>
        name === 'n3'
          ? { ...envelope, parts: envelope.parts.filter((part) => part.kind !== kind) }
          : envelope;
    };
    const admissions = () => world.host('n1').logs.filter((line) => line.includes('member-admitted n3'));
    world.kill('n3', true);
    world.run(3000);
    // Without heartbeats, the leader keeps the hello of the new incarnation for later.
    dropFromN3('membership');
    world.boot('n3');
    world.run(2000);
    world.kill('n3', true);
    world.run(2000);
    world.hosts.delete('n3');
    dropFromN3('hello');
    joinNode(world, 'n1', 'n3', NAMES, 'peer-n3-new');
    world.run(10_000, () => world.host('n3').exit !== undefined);
    world.boot('n3', 'peer-n3-new');
    world.run(5000);
    expect(admissions()).toHaveLength(1);
    world.encode = (_, envelope) => envelope;
    expect(world.run(10_000, () => admissions().length === 2)).toBe(true);
  });
});
