import { ownershipSubject, type ResourceHistory } from '@holdfast/model';
import { isNotInstalled, provesNotPromoted, provesStopped } from './history-records.ts';
import type { ReportedState } from './report-registry.ts';

/**
 * Checks an ownership record against its node's reports: `held` if the instance is there, `released` if it certainly is
 * not. A missing agent proves nothing, unless the record dates from an earlier boot of the host.
 *
 * @param ownerIncarnation the incarnation named in the ownership record
 */
export function assessOwnership(
  entry: ReportedState,
  ownershipName: string,
  ownerIncarnation = entry.incarnation,
): 'held' | 'released' | 'unknown' {
  const isAbsent = (history: ResourceHistory) =>
    isNotInstalled(history) && ownerIncarnation < entry.bootSince;
  const { resource, promotedRole } = ownershipSubject(ownershipName);
  if (!promotedRole) {
    const history = entry.histories.get(ownershipName);
    if (!history) return 'unknown';
    if (provesStopped(history) || isAbsent(history)) return 'released';
    if (isNotInstalled(history)) return 'unknown';
    return isConclusive(history) ? 'held' : 'unknown';
  }
  // Any of the numbered instances of a unique clone may be the promoted one.
  const all = [...entry.histories.values()].filter(
    ({ id }) => id === resource || id.startsWith(`${resource}:`),
  );
  if (all.length === 0) return 'unknown';
  if (all.every((each) => provesNotPromoted(each) || isAbsent(each))) return 'released';
  return all.some((each) => isConclusive(each) && !provesNotPromoted(each)) ? 'held' : 'unknown';
}

/** Returns true if a node has reported a history for the owned instance or role. */
export function hasRecord({ histories }: ReportedState, ownershipName: string): boolean {
  const { resource, promotedRole } = ownershipSubject(ownershipName);
  if (!promotedRole) return histories.has(ownershipName);
  return [...histories.keys()].some((id) => ownershipSubject(id).resource === resource);
}

function isConclusive(history: ResourceHistory): boolean {
  return history.operations.some(({ opStatus }) => opStatus >= 0);
}
