import { describe, expect, it } from 'vitest';
import { Membership } from '../src/index.ts';
import { World } from './support/world.ts';

describe('membership', () => {
  it('detects all peers as alive promptly', () => {
    const world = new World(['a', 'b', 'c'], ['l1', 'l2']);
    world.advance(500);
    expect(
      world
        .running('a')
        .peers()
        .map(({ name, state }) => `${name} ${state}`),
    ).toEqual(['b alive', 'c alive']);
    expect(world.events('link-up').length).toBe(12);
  });

  it('detects a crash within one detection timeout', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const world = new World(['a', 'b', 'c'], ['l1'], seed);
      world.advance(3000 + seed * 37);
      const atMs = world.nowMs;
      world.crash(world.machine('c'));
      world.advance(1005);
      expect(world.events('peer-lost').sort()).toEqual(['a: c', 'b: c']);
      for (const { event, atMs: lostMs } of world.seen) {
        if (event.type === 'peer-lost') expect(lostMs - atMs).toBeGreaterThanOrEqual(799);
      }
    }
  });

  it('detects a crash as fast when other peers have been down for a while', () => {
    const world = new World(['a', 'b', 'c', 'd'], ['l1']);
    world.advance(3000);
    world.crash(world.machine('d'));
    world.advance(10_000);
    world.crash(world.machine('c'));
    world.advance(1005);
    expect(world.running('a').stateOf('c')).toBe('lost');
  });

  it('keeps a peer alive when one of its two links fails', () => {
    const world = new World(['a', 'b'], ['l1', 'l2']);
    world.advance(2000);
    world.cut('a', 'b', 'l1');
    world.cut('b', 'a', 'l1');
    world.advance(5000);
    expect(world.events('link-down').sort()).toEqual(['a: b', 'b: a']);
    expect(world.events('peer-lost')).toEqual([]);
    expect(world.events('peer-suspected')).toEqual([]);
  });

  it('distinguishes a clean leave from a loss, and a restart from a return', () => {
    const world = new World(['a', 'b', 'c'], ['l1']);
    world.advance(1000);
    world.running('c').leave(world.nowMs);
    world.settle(world.machine('c'));
    world.crash(world.machine('c'));
    world.advance(5000);
    expect(world.events('peer-left').sort()).toEqual(['a: c', 'b: c']);
    expect(world.events('peer-lost')).toEqual([]);
    world.start(world.machine('c'));
    world.advance(300);
    expect(world.events('peer-restarted').sort()).toEqual(['a: c', 'b: c']);
    expect(world.running('a').peer('c')?.state).toBe('alive');
  });

  it('coalesces its heartbeats with the replies to another periodic message', () => {
    const { beatsMs, membership } = alone();
    // The heartbeats start out of phase: they are due 50 ms before each reply.
    for (let nowMs = 1; nowMs <= 4000; nowMs++) {
      if (nowMs % 200 === 50) membership.coalesceHeartbeat(nowMs);
      if (nowMs >= membership.nextDeadlineMs()) membership.tick(nowMs);
      beatsMs(nowMs);
    }
    const sent = beatsMs(4000);
    for (const [at, beatMs] of sent.entries()) {
      if (at > 0) expect(beatMs - (sent[at - 1] ?? 0)).toBeGreaterThanOrEqual(100);
      if (at > 0) expect(beatMs - (sent[at - 1] ?? 0)).toBeLessThanOrEqual(225);
      if (beatMs > 1500) expect(beatMs % 200).toBe(50);
    }
  });

  it('keeps its heartbeat interval when the replies stop or are sent continuously', () => {
    const { beatsMs, membership } = alone();
    for (let nowMs = 1; nowMs <= 4000; nowMs++) {
      if (nowMs > 1000 && nowMs <= 2000) membership.coalesceHeartbeat(nowMs);
      if (nowMs >= membership.nextDeadlineMs()) membership.tick(nowMs);
      beatsMs(nowMs);
    }
    const sent = beatsMs(4000);
    const gapsMs = sent.slice(1).map((beatMs, at) => beatMs - (sent[at] ?? 0));
    expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(100);
    expect(Math.max(...gapsMs)).toBeLessThanOrEqual(225);
    expect(sent.filter((beatMs) => beatMs > 2300).length).toBe(9);
  });
});

/** Returns a node with one peer. `beatsMs` records the heartbeats sent so far and returns their times. */
function alone() {
  const membership = new Membership(
    { self: 'a', incarnation: 1 },
    [{ name: 'b', links: ['l1'] }],
    () => 0.5,
    0,
  );
  const sent: number[] = [];
  const beatsMs = (nowMs: number): readonly number[] => {
    for (const { message } of membership.takeOutputs().messages)
      if (message.type === 'heartbeat') sent.push(nowMs);
    return sent;
  };
  return { beatsMs, membership };
}
