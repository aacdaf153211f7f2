import { expect, test } from 'vitest';
import { majorityContactMs, majoritySinceMs } from '../../src/authority/majority-contact.ts';
import type { NodeContext } from '../../src/node-context.ts';

const VOTERS = ['n1', 'n2', 'n3', 'n4'].map((name) => ({ name, weight: 1, witness: false }));

/** Returns a context for n1 with the given last contact time per peer and the given Raft leader. */
function contextOf(
  lastContactMs: Readonly<Record<string, number>>,
  leader?: string,
  lastLeaderContactMs?: number,
): NodeContext {
  const consensus = { self: 'n1', members: { members: { voters: VOTERS } }, leader, lastLeaderContactMs };
  const membership = { contactMs: (name: string) => lastContactMs[name] ?? Number.NEGATIVE_INFINITY };
  return { nowMs: 9000, replica: { consensus }, membership } as unknown as NodeContext;
}

// Regression test (simulator seed 540136): a new leader's first entries set a policy that stopped services at once,
// before its first heartbeat had restored this node's authority.
test('contact with a leader counts as contact with a majority, even if most links have not yet recovered', () => {
  const contacts = { n2: 3000, n3: 8900, n4: 4000 };
  expect(majorityContactMs(contextOf(contacts))).toBe(4000);
  expect(majorityContactMs(contextOf(contacts, 'n4', 8990))).toBe(8990);
  // Contact with a leader that this node no longer follows does not count.
  expect(majorityContactMs(contextOf(contacts, undefined, 8990))).toBe(4000);
});

test('contact with a majority dates from the return of the last node needed for it', () => {
  const sinceOf = (steadyMs: Readonly<Record<string, number>>) => {
    const { replica } = contextOf({});
    const membership = { steadySinceMs: (name: string) => steadyMs[name] ?? Number.POSITIVE_INFINITY };
    return majoritySinceMs({ replica, membership } as unknown as NodeContext);
  };
  expect(sinceOf({ n2: 100, n3: 7000, n4: 8000 })).toBe(7000);
  expect(sinceOf({ n2: 100, n4: 8000 })).toBe(8000);
  expect(sinceOf({ n2: 100 })).toBe(Number.POSITIVE_INFINITY);
});
