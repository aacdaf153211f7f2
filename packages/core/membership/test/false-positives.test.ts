// @module-tag system

import { describe, expect, it } from 'vitest';
import { World } from './support/world.ts';

const five = ['a', 'b', 'c', 'd', 'e'];
const minuteMs = 60_000;

describe('L3: no healthy node is declared lost', () => {
  it('an hour of 10 % packet loss on all links gets no node declared lost', () => {
    const world = new World(five, ['l1'], 7);
    world.loss = () => 0.1;
    world.advance(60 * minuteMs);
    expect(world.events('peer-lost')).toEqual([]);
    expect(world.events('peer-unreachable')).toEqual([]);
  });

  it('a CPU-starved node declares no peer lost', () => {
    const world = new World(five, ['l1'], 3);
    world.advance(2000);
    // The node is paused 80% of the time: it runs for 200 ms of each second, then for 2 s of every ten.
    for (let turn = 0; turn < 60; turn++) {
      world.machine('c').paused = true;
      world.advance(turn < 30 ? 800 : 8000);
      world.machine('c').paused = false;
      world.advance(turn < 30 ? 200 : 2000);
    }
    expect(world.events('peer-lost').filter((pair) => !pair.endsWith(': c'))).toEqual([]);
    expect(world.events('own-health-changed')).toContain('c');
  });

  it.each([1, 2, 3, 5, 6, 7, 8, 9])(
    'heavy inbound packet loss gets at most the affected node declared lost, once (seed %i)',
    (seed) => {
      const world = new World(five, ['l1'], seed);
      world.advance(5000);
      world.loss = (_from, to) => (to === 'c' ? 0.8 : 0);
      world.advance(10 * minuteMs);
      // A peer that has declared c lost must not declare it alive again while the packet loss continues.
      const returned = world.seen.filter(
        ({ event, atMs }) => atMs > 5000 && event.type === 'peer-alive' && event.before !== 'suspected',
      );
      expect(returned.filter(({ by }) => by !== 'c')).toEqual([]);
      expect(world.events('peer-lost').filter((pair) => !pair.endsWith(': c'))).toEqual([]);
      // Only links to or from c may be reported as reachable through other nodes alone.
      const unreachable = world.events('peer-unreachable');
      expect(unreachable.filter((pair) => !pair.endsWith(': c') && !pair.startsWith('c:'))).toEqual([]);
      expect(world.running('a').peer('c')?.health).toBe('lossy');
    },
  );
});

describe('L2: no flapping', () => {
  it('a node with heavy inbound packet loss stays lost across a restart until the loss stops', () => {
    const world = new World(five, ['l1'], 4);
    world.advance(5000);
    world.loss = (_from, to) => (to === 'c' ? 0.8 : 0);
    world.advance(minuteMs);
    const restartedMs = world.nowMs;
    world.crash(world.machine('c'));
    world.advance(3000);
    world.start(world.machine('c'));
    world.advance(5 * minuteMs);
    const back = () =>
      world.seen.filter(
        ({ event, atMs, by }) =>
          by !== 'c' && atMs > restartedMs && event.type === 'peer-alive' && event.peer === 'c',
      );
    expect(back()).toEqual([]);
    world.loss = () => 0;
    world.advance(20_000);
    expect(back().length).toBe(4);
  });

  it.each([0, 3])(
    'a node fenced after its links returned is alive right after it boots (%i earlier partitions)',
    (earlier) => {
      const world = new World(five, ['l1'], 7);
      const cutOff = (forMs: number) => {
        for (const other of five.filter((name) => name !== 'e')) {
          world.cut('e', other);
          world.cut(other, 'e');
        }
        world.advance(forMs);
        world.cuts.clear();
      };
      world.advance(5000);
      for (let time = 0; time < earlier; time++) {
        cutOff(5000);
        world.advance(20_000);
      }
      cutOff(5000);
      // The fence device is slow, so the node is reset after its links have returned.
      world.advance(2500);
      world.crash(world.machine('e'));
      world.advance(2000);
      const bootedMs = world.nowMs;
      world.start(world.machine('e'));
      world.advance(1000);
      expect(
        world
          .events('peer-alive', bootedMs)
          .filter((each) => each.endsWith(': e'))
          .sort(),
      ).toEqual(['a: e', 'b: e', 'c: e', 'd: e']);
    },
  );

  it('a link cut in one direction causes a single state change on each side', () => {
    const world = new World(five, ['l1'], 5);
    world.advance(5000);
    world.cut('a', 'b');
    world.advance(10 * minuteMs);
    expect(world.events('peer-lost')).toEqual([]);
    expect(world.events('peer-unreachable').sort()).toEqual(['a: b', 'b: a']);
    expect(world.events('peer-alive', 5100)).toEqual([]);
  });

  it('a node whose heartbeats arrive only occasionally is declared lost once', () => {
    const world = new World(['a', 'b'], ['l1'], 11);
    world.advance(5000);
    world.loss = () => 0.8;
    world.advance(10 * minuteMs);
    expect(world.events('peer-lost').sort()).toEqual(['a: b', 'b: a']);
  });
});
