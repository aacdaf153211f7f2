import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { FEATURE_LEVEL } from '@holdfast/protocol';
import { expect, test } from 'vitest';

test('an invitation for three nodes admits three, and a repeated request counts once', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['a', 'b', 'c']);
  const submit = (request: Parameters<InMemoryWorld['request']>[1]): unknown => {
    const asked = world.request('b', request);
    world.run(12_000, () => world.answers.has(asked));
    const answer = world.answers.get(asked);
    return answer?.ok ? 'ok' : answer?.error.code;
  };
  const ticketPeerId = 'ticket';
  const invitation = { voter: false, witness: false, validMs: 60_000, origin: 'test' };
  expect(submit({ kind: 'token', ticketPeerId, machines: 3, ...invitation })).toBe('ok');
  const join = (name: string): unknown =>
    submit({ kind: 'join', ticketPeerId, peerId: `peer-${name}`, name, addresses: [`${name}:1`] });
  expect(['d', 'd', 'e', 'd', 'f', 'g'].map(join)).toEqual(['ok', 'ok', 'ok', 'ok', 'ok', 'TOKEN_INVALID']);
});

test('a node that is too old for the cluster is rejected without consuming the invitation', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['a', 'b', 'c']);
  const ticketPeerId = 'ticket';
  const invitation = { voter: false, witness: false, validMs: 60_000, origin: 'test' };
  const submit = (request: Parameters<InMemoryWorld['request']>[1]) => {
    const asked = world.request('b', request);
    world.run(12_000, () => world.answers.has(asked));
    return world.answers.get(asked);
  };
  submit({ kind: 'token', ticketPeerId, ...invitation });
  const join = { kind: 'join', ticketPeerId, peerId: 'peer-d', name: 'd', addresses: ['d:1'] } as const;
  expect(submit({ ...join, featureLevel: 0 })).toMatchObject({
    error: { code: 'MEMBER_TOO_OLD', details: { node: 'd' } },
  });
  expect(submit({ ...join, featureLevel: FEATURE_LEVEL })).toMatchObject({ ok: true });
});

test('concurrent joins cannot exceed the number of uses of an invitation', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['a', 'b', 'c']);
  const ticketPeerId = 'ticket';
  const invitation = { voter: false, witness: false, validMs: 60_000, origin: 'test' };
  const invited = world.request('b', { kind: 'token', ticketPeerId, machines: 2, ...invitation });
  world.run(12_000, () => world.answers.has(invited));
  const asked = ['d', 'e', 'f', 'g'].map((name) =>
    world.request('b', {
      kind: 'join',
      ticketPeerId,
      peerId: `peer-${name}`,
      name,
      addresses: [`${name}:1`],
    }),
  );
  world.run(12_000, () => asked.every((each) => world.answers.has(each)));
  expect(asked.map((each) => world.answers.get(each)?.ok)).toEqual([true, true, false, false]);
});

test('node names that differ only in case are the same name for a join and a removal', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['a', 'b', 'c']);
  const submit = (request: Parameters<InMemoryWorld['request']>[1]) => {
    const asked = world.request('b', request);
    world.run(12_000, () => world.answers.has(asked));
    return world.answers.get(asked);
  };
  const ticketPeerId = 'ticket';
  submit({ kind: 'token', ticketPeerId, voter: false, witness: false, validMs: 60_000, origin: 'test' });
  const join = submit({ kind: 'join', ticketPeerId, peerId: 'peer-C', name: 'C', addresses: ['C:1'] });
  expect(join).toMatchObject({ error: { code: 'NAME_TAKEN', details: { name: 'c' } } });
  expect(submit({ kind: 'removeMember', node: 'C', origin: 'test' })).toMatchObject({ ok: true });
});
