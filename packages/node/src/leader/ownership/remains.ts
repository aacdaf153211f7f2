import type { ResourceHistory } from '@holdfast/model';
import {
  isFoundPromoted,
  isNotInstalled,
  newestRecord,
  provesStopped,
} from '../../member/operation-history.ts';
import type { NodeContext } from '../../node-context.ts';
import { holdingSubject, promotedHolding } from '../../replicated/configuration-facts.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import { neverRan } from '../engine-input/never-ran.ts';
import type { MemberBoard } from '../members/member-board.ts';
import type { TransitionPlanner } from '../transitions/transition-planner.ts';
import type { TransitionsUnderWay } from '../transitions/transitions-under-way.ts';

/** From this feature level on the log can say that a member left and its services go on. */
const LEAVES_SERVICES = 2;

/** Parts of the leader that know of a member that wants to leave. */
export interface RemainsParts {
  readonly board: MemberBoard;
  readonly current: TransitionsUnderWay;
  readonly planner: Pick<TransitionPlanner, 'leftAlone'>;
}

/**
 * Instances and roles that go on at a member that wants to leave, once nothing else is active or under way there;
 * undefined while something is. In maintenance services go on without their daemon, and its next life finds them.
 */
export function remainsOf(
  member: MemberRecord,
  { replica }: NodeContext,
  { board, current, planner }: RemainsParts,
): readonly string[] | undefined {
  const { name, incarnation } = member;
  const { state } = replica;
  const entry = board.current(name, incarnation);
  if (!entry || entry.inFlight.length > 0 || current.isBusy(name)) return undefined;
  const alone = new Set(state.featureLevel < LEAVES_SERVICES ? [] : planner.leftAlone(name));
  const goesOn = (id: string) => alone.has(holdingSubject(id).resource);
  const keeps = new Set(state.holdings.heldAt(name));
  if (![...keeps].every(goesOn)) return undefined;
  for (const history of entry.histories.values()) {
    // A resource whose agent is missing was never granted to this member, as the log has just said.
    if (provesStopped(history) || isNotInstalled(history) || neverRan(state, member, entry, history))
      continue;
    if (!goesOn(history.id)) return undefined;
    if (history.class === 'stonith') continue;
    // Anonymous instances need no grant to start. Without a daemon to report them, only a holding records them.
    keeps.add(history.id);
    if (isPromoted(history)) keeps.add(promotedHolding(holdingSubject(history.id).resource));
  }
  return [...keeps];
}

function isPromoted(history: ResourceHistory): boolean {
  return isFoundPromoted(history) || newestRecord(history)?.operation === 'promote';
}
