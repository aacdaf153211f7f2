import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Group } from '@holdfast/model';
import type { Envelope } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const site: Group = {
  kind: 'group',
  id: 'site',
  params: [],
  meta: [],
  members: [primitive('data'), primitive('web')],
};

/** Returns the envelope without its Raft append messages, as if they had been lost. */
function withoutEntries(envelope: Envelope): Envelope {
  const isAppend = (part: Envelope['parts'][number]) =>
    part.kind === 'consensus' && (part.body as { readonly type: string }).type === 'append';
  return { ...envelope, parts: envelope.parts.filter((part) => !isAppend(part)) };
}

describe('an aborted transition', () => {
  // Regression test for simulator seed 90051.
  test('S7: does not send a start whose grant commits after its dependency was reported as failed', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const needsData: boolean[] = [];
    let isHeldUp = false;
    world.onActive = (service) => {
      // Delay the grant for `web`, so that `data` fails before the grant is committed.
      if (service === 'data' && !isHeldUp) {
        isHeldUp = true;
        world.encode = (_, envelope) => withoutEntries(envelope);
      }
      if (service === 'web') needsData.push(world.where('data').length === 1);
    };
    world.configure('n1', { resources: [site] });
    expect(world.run(10_000, () => world.where('data').length === 1)).toBe(true);
    world.run(100);
    const [home = ''] = world.where('data');
    world.host(home).active.delete('data');
    const failures = () => world.leader()?.logs.filter((line) => line.includes('transition-aborted')) ?? [];
    const before = failures().length;
    expect(world.run(3000, () => failures().length > before)).toBe(true);
    expect(world.where('web')).toEqual([]);
    world.encode = (_, envelope) => envelope;
    expect(world.run(10_000, () => world.where('web').length === 1)).toBe(true);
    expect(needsData).toEqual([true]);
  });
});
