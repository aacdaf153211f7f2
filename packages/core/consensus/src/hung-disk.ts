import { appendEntry, becomeFollower, type Core, emit } from './core.ts';
import { smallEntryBytes } from './entry.ts';
import { findVoter } from './quorum/voters.ts';

/**
 * Number of election timeouts without a completed write after which the disk is considered hung. A lower value lets a
 * merely slow disk cause an election; a higher one stalls the cluster for longer if the leader's disk hangs.
 */
const HUNG_AFTER_TIMEOUTS = 5;

/** Records that a disk write is in flight. */
export function noteWriting(core: Core): void {
  core.writingSinceMs ??= core.nowMs;
}

/** Records a completed write, and restarts the hung-disk timer for any writes still in flight. */
export function noteWritten(core: Core): void {
  core.writingSinceMs = core.persist.isIdle ? undefined : core.nowMs;
  core.handoverIndex = undefined;
}

/** Returns whether the disk has completed no write for so long that this member cannot vote or apply. */
export function isDiskHung({ writingSinceMs, nowMs, options }: Core): boolean {
  return (
    writingSinceMs !== undefined &&
    nowMs - writingSinceMs >= HUNG_AFTER_TIMEOUTS * options.electionTimeoutMinMs
  );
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
