import type { PeerMessage } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { Outbox } from '../src/outbox.ts';

const part = (sequence: number): PeerMessage => ({
  kind: 'reportReceived',
  term: 1,
  incarnation: 1,
  sequence,
});

function sent(outbox: Outbox): unknown[] {
  return outbox.take().map((output) => {
    if (output.kind !== 'send') throw new Error(`unexpected ${output.kind}`);
    const { parts } = output.message as { parts: readonly { sequence: number }[] };
    return [output.to, ...parts.map(({ sequence }) => sequence)];
  });
}

describe('outbox', () => {
  test('drops the orders of a node that Raft has deposed, and nothing else', () => {
    const outbox = new Outbox('n1', 'uuid');
    const barrier = { kind: 'barrier', term: 2, transition: 7 } as const;
    outbox.isLeader = () => true;
    outbox.send('n2', barrier);
    outbox.isLeader = () => false;
    outbox.send('n3', barrier);
    outbox.send('n1', barrier);
    outbox.send('n4', part(1));
    expect(sent(outbox)).toEqual([
      ['n2', undefined],
      ['n4', 1],
    ]);
    expect(outbox.loopback).toEqual([]);
  });

  test('a piggybacked message waits for the next message to the same node and precedes it', () => {
    const outbox = new Outbox('n1', 'uuid');
    outbox.piggyback('n2', part(1));
    expect(sent(outbox)).toEqual([]);
    outbox.send('n3', part(2));
    expect(sent(outbox)).toEqual([['n3', 2]]);
    outbox.send('n2', part(3));
    outbox.send('n2', part(4));
    expect(sent(outbox)).toEqual([['n2', 1, 3, 4]]);
    outbox.send('n2', part(5));
    expect(sent(outbox)).toEqual([['n2', 5]]);
  });

  test('a piggybacked message is replaced by a newer one, and can be dropped', () => {
    const outbox = new Outbox('n1', 'uuid');
    outbox.piggyback('n2', part(1));
    outbox.piggyback('n2', part(2));
    outbox.piggyback('n3', part(3));
    outbox.send('n2', part(4));
    expect(sent(outbox)).toEqual([['n2', 2, 4]]);
    outbox.dropPiggyback();
    outbox.send('n3', part(5));
    expect(sent(outbox)).toEqual([['n3', 5]]);
  });
});
