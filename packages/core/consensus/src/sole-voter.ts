import { assert } from '@holdfast/ports';
import { appendEntry, type Core, isVoter, isWitness } from './core.ts';
import { becomeCandidate, inLeaderLease } from './election.ts';
import { smallEntryBytes } from './entry.ts';
import { isExactlyHalf } from './quorum/quorum.ts';
import { findVoter, makeNodes, type WitnessObject } from './quorum/voters.ts';
import type { Refused } from './refusal.ts';

/** Evidence, verified by the caller, that lets one of two voters continue alone (rules 9 and 19). */
export interface SoleVoterFacts {
  /** This member's current incarnation. */
  readonly incarnation: number;
  /** With `proof`, the conditions of rule 9. Not needed if witness objects alone break the tie. */
  readonly authority?: Authority;
  /** The fencing confirmation. The log stores it under this name. */
  readonly proof?: PowerConfirmation;
  /** Names of the witness objects that this member has created, in any incarnation. Default: none. */
  readonly claims?: readonly string[];
}

/** Rule 9, condition (i): the state when this member last had authority together with the other voter. */
interface Authority {
  /** This member's incarnation at the time; must equal its current incarnation. */
  readonly incarnation: number;
  /** `committedMembers.index` at the time; must be unchanged. */
  readonly membersIndex: number;
  /** The latest incarnation of the other voter that this member has joined with. */
  readonly peerIncarnation: number;
}

/** Rule 9, condition (ii): confirmation that the other voter was powered off or reset. */
interface PowerConfirmation {
  readonly target: string;
  readonly targetIncarnation: number;
  /** How the target was fenced. Fabric and watchdog fencing never break a tie (rules 11, 18). */
  readonly method: 'off' | 'reset' | 'operator';
  readonly device: string;
  /** Time of the confirmation; for the audit record only. */
  readonly confirmedAt: string;
}

/** What one of two voters needs to continue alone, given every member list that may be active. */
export interface SoleVoterNeeds {
  readonly other: string;
  /** The witness objects, all of which this member must have created (rule 19). */
  readonly objects: readonly WitnessObject[];
  /** Whether the other voter must also be fenced, because one of the lists has no witness object (rule 9). */
  readonly mustFence: boolean;
}

/** Position of the sole-voter entry. The caller may act only once it is in `committed` (rule 9 iii). */
export interface SoleVoterStarted {
  readonly ok: true;
  readonly index: number;
  readonly term: number;
}

/**
 * Determines from the log what one of two voters needs to continue alone. The other voter may be using any member list
 * from the last one known to be committed up to the latest, so all of them count. If only the latest list's witness
 * object had to be claimed, both voters could win.
 */
export function soleVoterNeeds(core: Core): SoleVoterNeeds | Refused {
  const { self } = core.options;
  const { members } = core.log.membersAt(core.commitIndex);
  // This member is already becoming the sole voter and is only waiting for the disk write.
  if (core.log.members.reason === 'sole-voter' && core.log.members.index > core.commitIndex) {
    return { ok: false, reason: 'change-in-progress' };
  }
  if (members.voters.length !== 2 || !isVoter(core) || isWitness(core))
    return { ok: false, reason: 'not-half' };
  if (!isExactlyHalf(members.voters, (name) => name === self)) return { ok: false, reason: 'not-half' };
  // Refuse if the latest list, not known to be committed, has a voter other than these two: other members may be
  // forming a quorum under that list.
  const latest = core.log.members.members;
  if (latest.voters.some(({ name }) => findVoter(members, name) === undefined)) {
    return { ok: false, reason: 'list-not-committed' };
  }
  const other = members.voters.find(({ name }) => name !== self);
  assert(other !== undefined, 'there must be one other voter');
  const objects = new Map<string, WitnessObject>();
  let mustFence = false;
  for (const { members: candidateList } of core.log.listsFrom(core.commitIndex)) {
    if (candidateList.object !== undefined) objects.set(candidateList.object.name, candidateList.object);
    else if (candidateList.voters.some(({ name }) => name !== self)) mustFence = true;
  }
  return { other: other.name, objects: [...objects.values()], mustFence };
}

/**
 * Makes this member the sole voter in place of two voters, after the other has been fenced (rule 9) or
 * this member has created every relevant witness object (rule 19). The other voter becomes a learner. No data is lost,
 * because with two voters every committed entry is on both. This member becomes a candidate in a new term; it wins and
 * commits once term, vote and list are on disk.
 *
 * @returns a refusal if the log does not currently allow the change
 * @throws AssertionFailure if the facts are inconsistent, since acting on them could cause split brain
 */
export function commitSoleVoter(core: Core, facts: SoleVoterFacts): SoleVoterStarted | Refused {
  const needs = soleVoterNeeds(core);
  if ('ok' in needs) return needs;
  const { other, objects, mustFence } = needs;
  if (!objects.every(({ name }) => facts.claims?.includes(name))) return { ok: false, reason: 'not-claimed' };
  if (mustFence) checkConfirmation(core, other, facts);
  // Without fencing the other voter may still be alive, so its leader lease must expire first (rule 5).
  else if (inLeaderLease(core)) return { ok: false, reason: 'still-loyal' };
  const latest = core.log.members.members;
  core.electedEarly = core.nowMs < core.maxLeaseExpiryMs;
  becomeCandidate(core);
  const own = findVoter(core.log.membersAt(core.commitIndex).members, core.options.self);
  assert(own !== undefined, 'this node must be a voter');
  const learners = latest.learners.filter((name) => name !== other);
  const next = makeNodes([own], [...learners, other]);
  const index = core.log.lastIndex + 1;
  appendEntry(core, {
    index,
    term: core.term,
    kind: 'voters',
    payload: { members: next, note: { reason: 'sole-voter', member: other, details: facts } },
    bytes: smallEntryBytes,
  });
  return { ok: true, index, term: core.term };
}

function checkConfirmation(core: Core, other: string, facts: SoleVoterFacts): void {
  const { index: membersIndex } = core.log.membersAt(core.commitIndex);
  const { authority, proof: confirmation, incarnation } = facts;
  assert(authority !== undefined && confirmation !== undefined, 'the other voter must be fenced (rule 9)', {
    facts,
  });
  assert(authority.incarnation === incarnation, 'this incarnation must have held the lease (rule 9 i)', {
    facts,
  });
  assert(
    authority.membersIndex === membersIndex,
    'the voter list must be unchanged since the lease (rule 9 i)',
    {
      facts,
      membersIndex,
    },
  );
  assert(confirmation.target === other, 'the fenced node must be the other voter (rule 9 ii)', { facts });
  const isAboutPower = ['off', 'reset', 'operator'].includes(confirmation.method);
  assert(isAboutPower, 'the fencing must be power fencing (rule 9 ii)', { facts });
  const isNewEnough = confirmation.targetIncarnation >= authority.peerIncarnation;
  assert(isNewEnough, 'the fencing confirmation must cover the latest incarnation', { facts });
}
