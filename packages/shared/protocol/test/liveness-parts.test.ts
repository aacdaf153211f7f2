import { expect, test } from 'vitest';
import { type Envelope, livenessPartsOf, type PeerMessage } from '../src/index.ts';

const envelopeOf = (parts: PeerMessage[]): Envelope => ({ cluster: 'U', incarnation: 3, life: 'L', parts });
const raft = (type: string): PeerMessage => ({ kind: 'consensus', body: { type } });
const membership = (type: string): PeerMessage => ({ kind: 'membership', body: { type } });
const ORDERED = [raft('append'), raft('snapshot-part'), raft('timeout-now'), membership('goodbye')];

test('the liveness parts keep their order and the incarnation of their sender', () => {
  const kept: PeerMessage[] = [
    membership('heartbeat'),
    { kind: 'leaseAsk', incarnation: 3, sentAtMs: 1 },
    raft('heartbeat-reply'),
    raft('vote'),
  ];
  const mixed = kept.flatMap((part, at) => [ORDERED[at]!, part]);
  expect(livenessPartsOf(envelopeOf(mixed))).toEqual(envelopeOf(kept));
});

test('an envelope without liveness parts has no copy', () => {
  expect(livenessPartsOf(envelopeOf(ORDERED))).toBeUndefined();
});
