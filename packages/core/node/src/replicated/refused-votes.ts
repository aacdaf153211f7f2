import type { ConsensusEvent } from '@holdfast/consensus';
import type { Outbox } from '../outbox.ts';

type Refusal = Extract<ConsensusEvent, { type: 'vote-refused' }>;

const REASONS: Readonly<Record<Refusal['reason'], string>> = {
  'stale-term': 'that term has already begun',
  'leader-lease': 'the lease of the present leader has not ended',
  voted: 'another node has the vote or the leadership in that term',
  'older-log': 'its log is older than that of this node',
  witness: 'it is a witness, and this node has the same log',
};

/**
 * Logs why this node refused a vote. A candidate repeats its request for as long as it is cut off from the leader.
 * @param logged the last message about each candidate, which is not repeated
 */
export function logRefusedVote(outbox: Outbox, logged: Map<string, string>, refusal: Refusal): void {
  const { type, candidate, term, reason, candidateLog, ownLog } = refusal;
  const message = `refused to vote for ${candidate} in term ${term}, because ${REASONS[reason]}`;
  if (logged.get(candidate) === message) return;
  logged.set(candidate, message);
  outbox.log('info', type, message, { candidate, reason, candidateLog, ownLog });
}
