import { bootCluster, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Constraint } from '@holdfast/model';
import type { Envelope } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const ON_N3: Constraint = {
  kind: 'location',
  id: 'there',
  resource: 'web',
  node: 'n3',
  score: '100',
  sets: [],
  rules: [],
};

function only(envelope: Envelope, kind: string): Envelope {
  return { ...envelope, parts: envelope.parts.filter((part) => part.kind === kind) };
}

function without(envelope: Envelope, kind: string): Envelope {
  return { ...envelope, parts: envelope.parts.filter((part) => part.kind !== kind) };
}

describe('an acknowledgement of a report', () => {
  test('addressed to an earlier incarnation does not acknowledge a current report with the same number', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const late: Envelope[] = [];
    let holdsReports = false;
    world.decode = (to, envelope) => {
      if (to.name === 'n3' && to.generation === 1) late.push(only(envelope, 'reportReceived'));
      return holdsReports && to.name === 'n1' ? without(envelope, 'report') : envelope;
    };
    const neverMoves = { id: 'd', rules: [], pairs: [{ name: 'migration-threshold', value: '0' }] };
    world.configure('n1', {
      resources: [primitive('web')],
      constraints: [ON_N3],
      resourceDefaults: [neverMoves],
    });
    world.run(5000, () => world.where('web').length === 1);
    // Each failure and recovery produces reports, whose acknowledgements are captured for replay.
    for (let round = 0; round < 4; round++) {
      world.run(3000);
      world.host('n3').active.delete('web');
    }
    world.run(4000);
    world.kill('n3', false);
    world.boot('n3');
    world.run(6000);
    expect(world.where('web')).toEqual(['n3']);
    holdsReports = true;
    world.host('n3').active.delete('web');
    world.run(1500);
    for (const message of late.filter(({ parts }) => parts.length > 0))
      world.feed(world.host('n3'), { kind: 'message', from: 'n1', link: 0, message });
    holdsReports = false;
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  });
});
