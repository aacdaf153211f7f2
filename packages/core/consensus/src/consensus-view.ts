import type { Core } from './core.ts';
import { isDiskHung, writeStalledSinceMs } from './hung-disk.ts';
import { previousVoters } from './joint-quorum.ts';
import { hasCommittedOwnTerm, quorumContactMs } from './leadership.ts';
import { isReachable } from './membership-change.ts';
import type { Role } from './outputs.ts';
import { findRollback, type Pledge, pledgeOf, type StartPosition } from './pledge.ts';
import { countVoters } from './quorum/quorum.ts';
import type { Members } from './quorum/voters.ts';
import { type SoleVoterNeeds, soleVoterNeeds } from './sole-voter.ts';

/** The leader's view of another member's replication progress. */
export interface MemberProgress {
  readonly name: string;
  /** Highest log index known to be on that member's disk. */
  readonly matchIndex: number;
  readonly mode: 'probe' | 'replicate' | 'snapshot';
  /** Whether the member has replied within the election timeout. */
  readonly reachable: boolean;
  /** Send time of the latest acknowledged heartbeat, on the leader's clock; undefined if none. */
  readonly ackedSentAtMs: number | undefined;
}

/** Read-only view of one member's Raft state. */
export class ConsensusView {
  protected readonly core: Core;
  readonly #start: StartPosition;

  protected constructor(core: Core, start: StartPosition) {
    this.core = core;
    this.#start = start;
  }

  get self(): string {
    return this.core.options.self;
  }

  get role(): Role {
    return this.core.role;
  }

  get term(): number {
    return this.core.term;
  }

  /** The leader of the current term, if known. On the leader this is its own name. */
  get leader(): string | undefined {
    return this.core.leader;
  }

  get commitIndex(): number {
    return this.core.commitIndex;
  }

  get lastIndex(): number {
    return this.core.log.lastIndex;
  }

  get lastTerm(): number {
    return this.core.log.lastTerm;
  }

  /** The first log index that has not been compacted. */
  get firstIndex(): number {
    return this.core.log.firstIndex;
  }

  /** The active member list (appended, but possibly uncommitted) and the index of its entry. */
  get members(): { readonly index: number; readonly members: Members } {
    return this.core.log.members;
  }

  /** The latest committed member list and the index of its entry. */
  get committedMembers(): { readonly index: number; readonly members: Members } {
    return this.core.log.membersAt(this.core.commitIndex);
  }

  /** The voters whose majority is needed too, while a change of the member list is not known to be committed. */
  get previousVoters(): Members['voters'] | undefined {
    return previousVoters(this.core);
  }

  /**
   * Whether no quorum can form without this member. That holds if every member list that may be active gives this
   * member at least half of the votes and has no witness object, which another member could have claimed (rule 19). No
   * newer list can exist without this member's knowledge, as it would have needed this member's vote. Rules 9 and 10
   * still let the others continue, but they require more than votes.
   */
  get isIndispensable(): boolean {
    const { log, commitIndex, options } = this.core;
    const isNeeded = ({ voters, object }: Members) =>
      object === undefined &&
      voters.length > 0 &&
      countVoters(voters, (name) => name === options.self) * 2 >= voters.length;
    return log.listsFrom(commitIndex).every(({ members }) => isNeeded(members));
  }

  /** What this member of a two-voter cluster needs to become sole voter; undefined if it is ineligible. */
  get soleVoterNeeds(): SoleVoterNeeds | undefined {
    const needs = soleVoterNeeds(this.core);
    return 'ok' in needs ? undefined : needs;
  }

  /**
   * Leader only: whether this member may have been elected before the previous leader's leases expired (after a
   * leadership transfer, or because that leader was known to have exited). If false, every member that voted had been
   * out of contact with the previous leader for an election timeout. Since any two majorities overlap, that leader's
   * leases are then all based on contact at least one election timeout before this election.
   */
  get electedEarly(): boolean {
    return this.core.electedEarly;
  }

  /** The time until which this member neither campaigns nor votes, because it has heard from a leader. */
  get leaderLeaseUntilMs(): number {
    return this.core.leaderLeaseUntilMs;
  }

  /** Time of the last message from a leader, on this member's clock; undefined if none since startup. */
  get lastLeaderContactMs(): number | undefined {
    return this.core.lastLeaderContactMs;
  }

  /** Leader only: whether an entry of its term is committed, as membership changes and reads require. */
  get hasCommittedOwnTerm(): boolean {
    return this.core.role === 'leader' && hasCommittedOwnTerm(this.core);
  }

  /**
   * Leader only: returns the latest time at which a majority was known to follow this leader, based on the *send* times
   * of acknowledged heartbeats; undefined if there is none yet. No other member can be elected within
   * `leaderLeaseMs` of that time (on the followers' clocks), so a lease must expire earlier, allowing for clock
   * drift (Raft thesis §6.4.1). For a sole voter it is always the current time.
   */
  quorumContactMs(): number | undefined {
    if (this.core.role !== 'leader') return undefined;
    const contactMs = quorumContactMs(this.core);
    return contactMs === Number.NEGATIVE_INFINITY ? undefined : contactMs;
  }

  /** Leader only: returns whether `member` has voted for or replied to this leader within the election timeout. */
  isActiveFollower(member: string): boolean {
    return this.core.role === 'leader' && isReachable(this.core, member);
  }

  /** Time since which no leader has been known, on this member's clock; undefined if one is known. */
  get leaderlessSinceMs(): number | undefined {
    return this.core.leaderlessSinceMs;
  }

  /** Whether this member's disk has completed no write for so long that it could not record a decision. */
  get isDiskHung(): boolean {
    return isDiskHung(this.core);
  }

  /** Leader only: time since which pending entries have waited for the commit index to advance. */
  get commitStalledSinceMs(): number | undefined {
    return this.core.role === 'leader' ? this.core.commitStalledSinceMs : undefined;
  }

  /**
   * Returns the time since which `member` has made no progress in persisting the log, on this member's clock. Only the
   * leader knows this for other members. Undefined if `member` is up to date.
   */
  writeStalledSinceMs(member: string): number | undefined {
    return writeStalledSinceMs(this.core, member);
  }

  /** Leader only: returns whether `member` says that its disk keeps up. If it stalls anyway, the path is at fault. */
  isDiskReady(member: string): boolean {
    return this.core.peers.get(member)?.isDiskReady === true;
  }

  /** Returns the replication progress of every other member; empty unless this member is the leader. */
  progress(): MemberProgress[] {
    return [...this.core.peers.values()].map(({ name, matchIndex, mode, ackedSentAtMs }) => ({
      name,
      matchIndex,
      mode,
      reachable: isReachable(this.core, name),
      ackedSentAtMs: ackedSentAtMs === Number.NEGATIVE_INFINITY ? undefined : ackedSentAtMs,
    }));
  }

  /** Returns the durable state that peers may rely on; undefined while term or vote is not yet on disk. */
  pledge(): Pledge | undefined {
    return pledgeOf(this.core);
  }

  /** Describes how the store at startup fell short of an earlier incarnation's pledge, if it did (rule 16). */
  describeRollback(pledge: Pledge): string | undefined {
    return findRollback(this.#start, pledge);
  }

  /** Returns the term of the entry at `index`, or undefined if the log does not contain it. */
  termAt(index: number): number | undefined {
    return this.core.log.termAt(index);
  }
}
