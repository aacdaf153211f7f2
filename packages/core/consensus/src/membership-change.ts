import { appendEntry, type Core } from './core.ts';
import { type MembersChangeNote, smallEntryBytes } from './entry.ts';
import { hasStalled } from './hung-disk.ts';
import { hasCommittedOwnTerm, isTransferringLeadership, syncPeers } from './leadership.ts';
import { isMajority } from './quorum/quorum.ts';
import { findVoter, type Members, makeNodes, voter, type WitnessObject } from './quorum/voters.ts';
import type { Refused } from './refusal.ts';

/** A single-server membership change (rules 4 and 13). `details` is stored in its log entry. */
export type MembershipChange =
  /** Adds a member that receives the log but does not vote (Raft thesis §4.2.1). */
  | { readonly type: 'add-learner'; readonly member: string; readonly details?: unknown }
  | { readonly type: 'remove-learner'; readonly member: string; readonly details?: unknown }
  /** Makes a learner that has caught up a voter. */
  | {
      readonly type: 'promote';
      readonly member: string;
      readonly witness?: boolean;
      readonly details?: unknown;
    }
  /**
   * Makes a voter a learner, after it was fenced or left cleanly, or at an operator's request (rule 13). A
   * majority of the old list must also commit this. To remove the member permanently, follow with `remove-learner`.
   */
  | { readonly type: 'demote'; readonly member: string; readonly details?: unknown }
  /** Sets the witness object that breaks a tie between two equal voters (rule 19); null removes it. */
  | { readonly type: 'object'; readonly object: WitnessObject | null; readonly details?: unknown };

/** The log position of a proposal. It has succeeded once it appears in `committed` with this term. */
export interface Proposed {
  readonly ok: true;
  /** Index of the last proposed entry. */
  readonly index: number;
  readonly firstIndex: number;
  readonly term: number;
}

/** Proposes a membership change. The change is complete when its entry appears in `committed`. */
export function proposeMembershipChange(core: Core, change: MembershipChange): Proposed | Refused {
  if (core.role !== 'leader') return { ok: false, reason: 'not-leader', leader: core.leader };
  if (isTransferringLeadership(core)) return { ok: false, reason: 'transferring' };
  // Allow one change at a time (Raft thesis §4.1), and only after an entry of this term is committed (rule 4).
  // Otherwise leaders of two terms could change the same list into two whose majorities do not overlap.
  if (core.log.members.index > core.commitIndex) return { ok: false, reason: 'change-in-progress' };
  if (!hasCommittedOwnTerm(core)) return { ok: false, reason: 'own-term-not-committed' };
  const next = applyChange(core, change);
  if ('ok' in next) return next;
  const { type: reason, details } = change;
  const member = 'member' in change ? { member: change.member } : {};
  const note: MembersChangeNote = { reason, ...member, ...(details === undefined ? {} : { details }) };
  const index = core.log.lastIndex + 1;
  appendEntry(core, {
    index,
    term: core.term,
    kind: 'voters',
    payload: { members: next, note },
    bytes: smallEntryBytes,
  });
  core.uncommittedBytes += smallEntryBytes;
  syncPeers(core);
  return { ok: true, index, firstIndex: index, term: core.term };
}

function applyChange(core: Core, change: MembershipChange): Members | Refused {
  const { members } = core.log.members;
  const { voters, learners, object } = members;
  if (change.type === 'object') {
    const isTwo = voters.length === 2 && voters.every(({ witness }) => !witness);
    return isTwo
      ? makeNodes(voters, learners, change.object ?? undefined)
      : { ok: false, reason: 'not-half' };
  }
  const current = findVoter(members, change.member);
  const isLearner = learners.includes(change.member);
  const withoutLearner = learners.filter((name) => name !== change.member);
  switch (change.type) {
    case 'add-learner':
      if (current !== undefined || isLearner) return { ok: false, reason: 'already-member' };
      return makeNodes(voters, [...learners, change.member], object);
    case 'remove-learner':
      if (!isLearner) return { ok: false, reason: 'unknown-member' };
      return makeNodes(voters, withoutLearner, object);
    case 'promote': {
      if (current !== undefined) return { ok: false, reason: 'already-member' };
      if (!isLearner) return { ok: false, reason: 'unknown-member' };
      const next = makeNodes([...voters, voter(change.member, change.witness ?? false)], withoutLearner);
      return checkPromotion(core, change.member, next) ?? next;
    }
    case 'demote': {
      if (current === undefined) return { ok: false, reason: 'unknown-member' };
      if (change.member === core.options.self) return { ok: false, reason: 'is-leader' };
      const others = voters.filter(({ name }) => name !== change.member);
      const next = makeNodes(others, [...learners, change.member]);
      return checkMajority(core, next) ?? checkMajority(core, members) ?? next;
    }
  }
}

/**
 * Refuses a list under which nothing could be committed. A member that replies to heartbeats may store nothing, so it
 * counts only once it has every committed entry. Until it is known to have stalled, it may still catch up.
 */
function checkMajority(core: Core, { voters }: Members): Refused | undefined {
  if (isMajority(voters, (name) => isReachable(core, name) && hasCommittedEntries(core, name)))
    return undefined;
  const mayCatchUp = isMajority(voters, (name) => isReachable(core, name) && !hasStalled(core, name));
  return { ok: false, reason: mayCatchUp ? 'not-caught-up' : 'no-majority-after' };
}

function hasCommittedEntries(core: Core, member: string): boolean {
  return member === core.options.self || (core.peers.get(member)?.matchIndex ?? 0) >= core.commitIndex;
}

function checkPromotion(core: Core, member: string, next: Members): Refused | undefined {
  const progress = core.peers.get(member);
  const lag = core.log.lastIndex - (progress?.matchIndex ?? 0);
  // A new voter that lags far behind could stall commits until it has caught up (Raft thesis §4.2.1).
  if (!isReachable(core, member) || hasStalled(core, member) || lag > core.options.promotionLagEntries) {
    return { ok: false, reason: 'not-caught-up' };
  }
  return checkMajority(core, next);
}

/** Returns whether a member has replied within the election timeout. */
export function isReachable(core: Core, member: string): boolean {
  if (member === core.options.self) return true;
  const progress = core.peers.get(member);
  return progress !== undefined && core.nowMs - progress.lastReplyMs <= core.options.electionTimeoutMinMs;
}
