import {
  isKnownPromoted,
  isNotInstalled,
  type NodeRecord,
  neverRan,
  provesStopped,
  type ReportRegistry,
} from '@holdfast/cluster-state';
import { ownershipSubject, promotedOwnership } from '@holdfast/model';
import type { Uses } from '../../node-context.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';
import type { TransitionPlanner } from '../transitions/transition-planner.ts';

type Context = Uses<'replica'>;

/** The leader components that determine what is still active on a leaving node. */
export interface LeftRunningParts {
  readonly reports: ReportRegistry;
  readonly current: ActiveTransitions;
  readonly planner: Pick<TransitionPlanner, 'unmanagedOn'>;
}

/**
 * Returns the instances and roles that keep running on a leaving node, or undefined while anything else is active or in
 * progress there. In maintenance, services keep running without the daemon, and its next incarnation finds them.
 */
export function instancesLeftRunning(
  member: NodeRecord,
  { replica }: Context,
  { reports, current, planner }: LeftRunningParts,
): readonly string[] | undefined {
  const { name, incarnation } = member;
  const { state } = replica;
  const entry = reports.current(name, incarnation);
  if (!entry || entry.inFlight.length > 0 || current.isBusy(name)) return undefined;
  const unmanaged = new Set(planner.unmanagedOn(name));
  const keepsRunning = (id: string) => unmanaged.has(ownershipSubject(id).resource);
  const keeps = new Set(state.ownershipRecords.heldAt(name));
  if (![...keeps].every(keepsRunning)) return undefined;
  for (const history of entry.histories.values()) {
    // A resource whose agent is missing can be skipped, because the check above showed that it has no grant here.
    if (provesStopped(history) || isNotInstalled(history) || neverRan(state, member, entry, history))
      continue;
    if (!keepsRunning(history.id)) return undefined;
    if (history.class === 'stonith') continue;
    // An instance that a probe has only just found, or could not rule out, has no ownership record yet.
    keeps.add(history.id);
    if (isKnownPromoted(history)) keeps.add(promotedOwnership(ownershipSubject(history.id).resource));
  }
  return [...keeps];
}
