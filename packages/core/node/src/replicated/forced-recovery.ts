import { forceRecovery, newestMembers } from '@holdfast/consensus';
import { HoldfastError } from '@holdfast/model';
import type { StoredEntry, StoredState, StoreOperation } from '@holdfast/ports';
import { epochOf, raiseEpoch } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { FIRST_RECORD_KEY, type FirstRecord } from '../first-record.ts';
import { readConsensus, VOTE_KEY } from './stored-consensus.ts';

/** An operator's decision to recover by force: who made it, and why. */
export interface RecoveryDecision {
  readonly operator: string;
  readonly reason: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
}

/**
 * Returns the atomic batch that makes a stopped node the only voter under a new epoch (rule 10). The node is then
 * started from its store. The first entry after the new member list records the operator, the reason and the possible
 * loss (S11).
 *
 * @throws HoldfastError RECOVERY_REFUSED if the node is not in the log's member list
 */
export function forcedRecovery(
  stored: StoredState,
  first: FirstRecord,
  decision: RecoveryDecision,
): readonly StoreOperation[] {
  const before = readConsensus(stored);
  const { name: survivor } = first;
  const members = before && newestMembers(before);
  const isListed =
    members?.learners.includes(survivor) || members?.voters.some(({ name }) => name === survivor);
  if (!before || !isListed)
    throw new HoldfastError('RECOVERY_REFUSED', { problem: `${survivor} is not in the node list` });
  const cluster = raiseEpoch(first.clusterUuid);
  const epoch = epochOf(cluster);
  const { operator, reason, atMs } = decision;
  const after = forceRecovery(before, { survivor, epoch, operator, reason });
  const voters = after.entries.at(-1)!;
  const lastIndex = voters.index - 1;
  const command: ReplicatedCommand = { kind: 'recover', survivor, epoch, operator, reason, atMs, lastIndex };
  const record: StoredEntry = {
    index: voters.index + 1,
    term: after.term,
    kind: 'command',
    payload: { commands: [command] },
  };
  const { term, votedFor, commitIndex } = after;
  const renamed: FirstRecord = { ...first, clusterUuid: cluster };
  return [
    { op: 'append', entries: [voters, record] },
    { op: 'put', key: VOTE_KEY, value: { term, votedFor, commitIndex } },
    { op: 'put', key: FIRST_RECORD_KEY, value: renamed },
  ];
}
