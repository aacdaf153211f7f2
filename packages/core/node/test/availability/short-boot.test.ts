import { FENCING } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { AVAILABLE, FloatingCluster, VIP } from './floating-cluster.ts';

describe('a fenced node that boots and is switched off again before its admission', () => {
  const standingsAfter = (boots: boolean) => {
    const world = new FloatingCluster(`${FENCING}\n${VIP} ${AVAILABLE}`, ['n1', 'n2', 'n3']);
    const name = ['n3', 'n2'].find((each) => each !== world.leader()?.name) as string;
    world.kill(name, true);
    world.run(15_000);
    if (boots) {
      // Only its heartbeats get through.
      world.encode = (from, envelope) =>
        from.name === name
          ? { ...envelope, parts: envelope.parts.filter(({ kind }) => kind === 'membership') }
          : envelope;
      world.boot(name);
      world.run(1000);
      world.kill(name, true);
    }
    world.run(60_000);
    const id = world.request(world.leader()?.name ?? '', {
      kind: 'fence',
      node: name,
      action: 'off',
      origin: 'test',
    });
    world.run(15_000);
    expect(world.answers.get(id)).toMatchObject({ ok: true });
    let acting = 0;
    world.encode = (_from, envelope) => {
      acting += envelope.parts.filter((part) => part.kind === 'standings' && part.mode === 'acting').length;
      return envelope;
    };
    world.run(1000);
    return acting;
  };

  test('without that boot, the leader manages the resource again', () => {
    expect(standingsAfter(false)).toBe(0);
  });

  test('the leader manages the resource again once an operator has fenced the node', () => {
    expect(standingsAfter(true)).toBe(0);
  });
});
