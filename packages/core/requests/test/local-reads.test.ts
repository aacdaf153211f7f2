// @module-tag system

import { refusal } from '@holdfast/cluster-state';
import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import { StreamableConfiguration } from '@holdfast/model';
import { type Envelope, encodeEnvelope, type PeerMessage } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function running(resources: number): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const many = Array.from({ length: resources }, (_, at) => primitive(`web-${at}`));
  world.configure('n1', { resources: [fenceDevice(), ...many] });
  world.run(3000);
  return world;
}

function resourcesRead(world: InMemoryWorld, read: number): readonly string[] | undefined {
  const answer = world.answers.get(read);
  return answer?.ok && answer.value instanceof StreamableConfiguration
    ? answer.value.state.configuration.resources.map(({ id }) => id)
    : undefined;
}

function followers(world: InMemoryWorld): string[] {
  const leader = world.leader()?.name;
  return NAMES.filter((name) => name !== leader);
}

/** Returns a function that keeps only the parts of an envelope that satisfy `wanted`. */
function without(wanted: (part: PeerMessage) => boolean) {
  return (envelope: Envelope): Envelope => ({ ...envelope, parts: envelope.parts.filter(wanted) });
}

describe('a read of the configuration', () => {
  test('is served by the node that received it, without sending the configuration between nodes', () => {
    const world = running(300);
    let maxBytes = 0;
    world.encode = (_from, envelope) => {
      maxBytes = Math.max(maxBytes, encodeEnvelope(envelope).length);
      return envelope;
    };
    const reads = NAMES.map((name) => world.request(name, { kind: 'configuration' }));
    world.run(2000, () => reads.every((read) => world.answers.has(read)));
    for (const read of reads) expect(resourcesRead(world, read)).toHaveLength(301);
    expect(maxBytes).toBeLessThan(4000);
  });

  test("S4: waits until a lagging node has reached the leader's read index", () => {
    const world = running(1);
    const [behind] = followers(world) as [string];
    const isAppend = (part: PeerMessage) =>
      part.kind === 'consensus' && (part.body as { type?: unknown }).type === 'append';
    world.decode = (to, envelope) =>
      to.name === behind ? without((part) => !isAppend(part))(envelope) : envelope;
    const write = world.configure('n1', { resources: [primitive('late')] });
    expect(world.run(2000, () => world.answers.has(write))).toBe(true);
    const read = world.request(behind, { kind: 'configuration' });
    world.run(1000);
    expect(world.answers.has(read)).toBe(false);
    world.decode = (_to, envelope) => envelope;
    world.run(3000, () => world.answers.has(read));
    expect(resourcesRead(world, read)).toContain('late');
  });

  test('fails with TIMEOUT and suggests another node if the node cannot catch up', () => {
    const world = running(1);
    const [behind] = followers(world) as [string];
    world.decode = (to, envelope) =>
      to.name === behind
        ? without((part) => part.kind !== 'consensus' || (part.body as { type?: unknown }).type !== 'append')(
            envelope,
          )
        : envelope;
    const write = world.configure('n1', { resources: [primitive('late')] });
    world.run(2000, () => world.answers.has(write));
    const read = world.request(behind, { kind: 'configuration' });
    world.run(25_000, () => world.answers.has(read));
    expect(world.answers.get(read)).toMatchObject({ ok: false, error: { code: 'TIMEOUT' } });
    expect(JSON.stringify(world.answers.get(read))).toContain('try another node');
  });

  test('is repeated with the next leader if the leader is lost before it responds', () => {
    const world = running(1);
    const [asked] = followers(world) as [string];
    world.kill(world.leader()?.name ?? '', true);
    const read = world.request(asked, { kind: 'configuration' });
    world.run(25_000, () => world.answers.has(read));
    expect(resourcesRead(world, read), JSON.stringify(world.answers.get(read))).toContain('web-0');
  });

  test('is repeated with the next leader if a deposed leader refuses it', () => {
    const world = running(1);
    const [asked] = followers(world) as [string];
    const deposed = world.leader()?.name ?? '';
    let refusals = 0;
    world.encode = (from, envelope) => ({
      ...envelope,
      parts: envelope.parts.map((part) => {
        if (part.kind !== 'response' || from.name !== deposed) return part;
        refusals++;
        return { ...part, response: refusal('NO_LEADER') };
      }),
    });
    const read = world.request(asked, { kind: 'configuration' });
    world.run(100);
    world.kill(deposed, true);
    world.run(25_000, () => world.answers.has(read));
    expect(refusals).toBe(1);
    expect(resourcesRead(world, read), JSON.stringify(world.answers.get(read))).toContain('web-0');
  });

  test("is refused if the leader's response is malformed", () => {
    for (const value of [null, 7, { index: 'x' }, { index: 1e300 }]) {
      const world = running(1);
      const [asked] = followers(world) as [string];
      world.encode = (_from, envelope) => ({
        ...envelope,
        parts: envelope.parts.map((part) =>
          part.kind === 'response' ? { ...part, response: { ok: true, value } } : part,
        ),
      });
      const read = world.request(asked, { kind: 'configuration' });
      world.run(2000, () => world.answers.has(read));
      expect(world.answers.get(read)).toMatchObject({ ok: false, error: { code: 'NO_LEADER' } });
    }
  });
});
