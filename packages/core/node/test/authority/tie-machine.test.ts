import type { FenceOutcome } from '@holdfast/fencing';
import { expect, test } from 'vitest';
import { NO_TIE, nextTie, TIE_CHART, type Tie, type TieEvent } from '../../src/tie/tie-machine.ts';

const EVENTS: readonly TieEvent[] = [
  { kind: 'claimBegun', turn: { atMs: 0, reason: '' } },
  { kind: 'storeResponded', response: {} },
  { kind: 'peerLost', peer: 'n2' },
  { kind: 'turnChosen', turnAtMs: 0 },
  { kind: 'orderEnded', outcome: { ok: false, reason: 'no route' } as FenceOutcome, wallMs: 0 },
  { kind: 'orderCancelled', nowMs: 0 },
  { kind: 'decided', victory: { by: 'operator' } },
  ...(
    ['wonBesideStall', 'objectsLost', 'turnVoid', 'requested', 'ordered', 'tieEnded', 'lostAgain'] as const
  ).map((kind) => ({ kind })),
  ...(['failed', 'provedNothing', 'checked', 'calledOff', 'recorded', 'resumed'] as const).map((kind) => ({
    kind,
  })),
];

test('the transition function reaches every state, and accepts exactly the events of the chart', () => {
  const reached = new Map<string, Tie>([['idle', NO_TIE]]);
  for (const tie of reached.values()) {
    const accepted: Record<string, string> = {};
    for (const event of EVENTS) {
      if (!(event.kind in TIE_CHART.states[tie.state].on)) {
        expect(() => nextTie(tie, event)).toThrow('a tie must follow its chart');
        continue;
      }
      const next = nextTie(tie, event);
      accepted[event.kind] = next.state;
      reached.set(next.state, next);
    }
    expect(accepted).toEqual(TIE_CHART.states[tie.state].on);
  }
  expect([...reached.keys()].sort()).toEqual(Object.keys(TIE_CHART.states).sort());
});
