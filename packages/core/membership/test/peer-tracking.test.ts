import { describe, expect, it } from 'vitest';
import { World } from './support/world.ts';

describe('the list of monitored peers', () => {
  it('can change at any time, and known peers keep their state', () => {
    const world = new World(['a', 'b', 'c'], ['l1']);
    world.advance(1000);
    const a = world.running('a');
    a.setPeers([{ name: 'c', links: ['l1', 'l2'] }], world.nowMs);
    expect(a.peer('b')).toBeUndefined();
    expect(a.peer('c')?.state).toBe('alive');
    expect(a.peer('c')?.links.map(({ link, up }) => `${link} ${up}`)).toEqual(['l1 true', 'l2 false']);
    a.setPeers([], world.nowMs);
    world.advance(3000);
    expect(world.events('peer-lost').filter((pair) => pair.startsWith('a:'))).toEqual([]);
  });

  it('filters out messages from unknown peers and over unknown links', () => {
    const world = new World(['a', 'b'], ['l1']);
    const a = world.running('a');
    const goodbye = { type: 'goodbye', incarnation: 9 } as const;
    a.receive('x', 'l1', goodbye, 1);
    a.receive('b', 'l9', goodbye, 1);
    expect(a.peer('b')?.state).toBe('waiting');
  });
});

describe('the caller', () => {
  it('sees a peer that never responded reported as lost after the timeout', () => {
    const world = new World(['a', 'b'], ['l1']);
    world.crash(world.machine('b'));
    world.advance(1001);
    const lost = world.seen.find(({ event }) => event.type === 'peer-lost')?.event;
    expect(lost).toMatchObject({ peer: 'b', incarnation: undefined });
  });
});

describe('a node that loses contact with many peers at once', () => {
  const NAMES = ['a', 'b', 'c', 'd', 'e'];

  /** Cuts off the `silent` peers and returns the milliseconds until `a` declares each of them lost. */
  function lostAfter(silent: readonly string[]): number[] {
    const world = new World(NAMES, ['l1']);
    world.advance(5000);
    for (const name of silent) for (const other of NAMES) if (other !== name) world.cut(name, other);
    world.advance(5000);
    const lost = world.seen.filter(({ by, event }) => by === 'a' && event.type === 'peer-lost');
    return lost.map(({ atMs }) => atMs - 5000);
  }

  it('suspects its own network and doubles the timeout if most peers are affected', () => {
    const after = lostAfter(['b', 'c', 'd']);
    expect(after).toHaveLength(3);
    for (const ms of after) expect(ms).toBeGreaterThan(1500);
  });

  it('keeps the normal timeout if only half of its peers are affected', () => {
    const after = lostAfter(['b', 'c']);
    expect(after).toHaveLength(2);
    for (const ms of after) expect(ms).toBeLessThanOrEqual(1001);
  });
});

describe('the duration of uninterrupted contact with a peer', () => {
  it('restarts when a lost peer returns, but not after a short gap', () => {
    const world = new World(['a', 'b'], ['l1']);
    const a = world.running('a');
    const silence = (ms: number) => {
      world.cut('a', 'b');
      world.cut('b', 'a');
      world.advance(ms);
      const during = a.steadySinceMs('b');
      world.cuts.clear();
      world.advance(1000);
      return during;
    };
    world.advance(2000);
    const first = a.steadySinceMs('b');
    expect(first).toBeLessThan(1000);
    expect(silence(500)).toBe(first);
    expect(a.steadySinceMs('b')).toBe(first);
    const healedMs = world.nowMs + 3000;
    expect(silence(3000)).toBe(Number.POSITIVE_INFINITY);
    expect(a.steadySinceMs('b')).toBeGreaterThanOrEqual(healedMs);
  });
});
