import { appendEntry, becomeFollower, type Core, emit } from './core.ts';
import { smallEntryBytes } from './entry.ts';
import { findVoter } from './quorum/voters.ts';

/**
 * Number of election timeouts without a completed write after which the disk is considered hung. A lower value lets a
 * merely slow disk cause an election; a higher one stalls the cluster for longer if the leader's disk hangs.
 */
export const STALLED_AFTER_TIMEOUTS = 5;

/** Records that a disk write is in flight. */
export function noteWriting(core: Core): void {
  core.writingSinceMs ??= core.nowMs;
}

/** Records a completed write, and restarts the hung-disk timer for any writes still in flight. */
export function noteWritten(core: Core): void {
  core.writingSinceMs = core.persist.isIdle ? undefined : core.nowMs;
  core.handoverIndex = undefined;
}

/** Returns since when a member has stored none of the entries that it lacks. Only the leader knows that of others. */
export function writeStalledSinceMs(core: Core, member: string): number | undefined {
  if (member === core.options.self) return core.writingSinceMs;
  const progress = core.peers.get(member);
  if (!progress || progress.matchIndex >= core.log.lastIndex) return undefined;
  return Math.max(progress.storedMs, core.leaderSinceMs);
}

export function hasStalled(core: Core, member: string): boolean {
  const sinceMs = writeStalledSinceMs(core, member) ?? core.nowMs;
  return core.nowMs - sinceMs >= STALLED_AFTER_TIMEOUTS * core.options.electionTimeoutMinMs;
}

/** Returns whether the disk has completed no write for so long that this member cannot vote or apply. */
export function isDiskHung(core: Core): boolean {
  return hasStalled(core, core.options.self);
}

/**
 * Steps down if the leader's hung disk is all that stalls the cluster: a leader applies only entries on its own disk
 * (rule 3), even when a majority has more. Leadership passes to a voter that has every committed entry. Returns whether
 * this member is still the leader.
 */
export function stepDownIfDiskHung(core: Core): boolean {
  if (core.commitIndex <= core.log.stableIndex || !isDiskHung(core)) return true;
  const { term, commitIndex, nowMs, options, log } = core;
  // Disks often fail together. Unless the others can still commit, they could not elect a successor either.
  if (core.handoverIndex === undefined) {
    core.handoverIndex = log.lastIndex + 1;
    appendEntry(core, {
      index: core.handoverIndex,
      term,
      kind: 'noop',
      payload: null,
      bytes: smallEntryBytes,
    });
    core.replicationDue = true;
  }
  if (commitIndex < core.handoverIndex) return true;
  const successor = [...core.peers.values()].find(
    ({ name, matchIndex, lastReplyMs }) =>
      matchIndex >= commitIndex &&
      nowMs - lastReplyMs < options.electionTimeoutMinMs &&
      findVoter(log.members.members, name)?.witness === false,
  );
  core.outEvents.push({ type: 'disk-hung', term });
  if (successor) emit(core, successor.name, { type: 'timeout-now', term });
  // As in any leadership transfer, stepping down revokes the lease before another member can be elected.
  becomeFollower(core, term, undefined);
  return false;
}
