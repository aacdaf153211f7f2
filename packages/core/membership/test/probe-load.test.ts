import { expect, test } from 'vitest';
import { Membership } from '../src/index.ts';

function start(): Membership {
  return new Membership({ self: 'a', incarnation: 1 }, [{ name: 'b', links: ['l1'] }], () => 0.5, 0);
}

function sent(member: Membership, type: string): number {
  return member.takeOutputs().messages.filter(({ message }) => message.type === type).length;
}

test('a probe is answered once, also if it is from a new incarnation with an earlier clock', () => {
  const member = start();
  const replies = (incarnation: number, sentAtMs: number) => {
    member.receive('b', 'l1', { type: 'probe', incarnation, sentAtMs }, 10);
    return sent(member, 'probe-reply');
  };
  expect([replies(1, 500), replies(1, 500), replies(1, 550), replies(2, 5)]).toEqual([1, 0, 1, 1]);
});

test('a node that is late probes a suspected peer once per interval', () => {
  const member = start();
  const heartbeat = { incarnation: 1, sequence: 1, sentAtMs: 0, echoMs: 0, health: 'good' } as const;
  member.receive('b', 'l1', { type: 'heartbeat', ...heartbeat }, 1);
  member.tick(500);
  expect(member.ownHealth).toBe('late');
  let nowMs = 500;
  while (member.stateOf('b') !== 'suspected') member.tick(++nowMs);
  for (const endMs = nowMs + 399; nowMs < endMs;) member.tick(++nowMs);
  expect(sent(member, 'probe')).toBe(2);
});
