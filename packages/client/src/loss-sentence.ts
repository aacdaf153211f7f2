import { isHarmful, type LossForecast } from '@holdfast/protocol';
import { listed } from './listed.ts';

/**
 * Summarizes in one sentence which node failures the cluster can tolerate.
 * @param isWhole false if a resource is already down, which the forecast does not count as a loss
 */
export function lossSentence(forecast: readonly LossForecast[], isWhole = true): string {
  const bad = forecast.filter(isHarmful).sort((a, b) => weight(b) - weight(a));
  const [worst] = bad;
  const machines = forecast.length;
  if (machines === 1) return 'Only one machine is there: losing it stops everything.';
  if (worst === undefined && !isWhole) return `Losing any 1 of ${machines} machines stops nothing more.`;
  if (worst === undefined) return `You can lose any 1 of ${machines} machines.`;
  if (bad.length === machines && bad.every(({ quorum }) => !quorum))
    return `You can lose none of ${machines} machines: the others would have no quorum.`;
  const more =
    bad.length > 1 ? ` Losing ${listed(bad.slice(1).map(({ member }) => member))} stops something, too.` : '';
  return `${lossOf(worst)}${more}`;
}

/** Describes in one sentence the consequences of losing one node. */
export function lossOf({ member, quorum, proof, stops }: LossForecast): string {
  if (!quorum) return `Losing ${member} leaves the others without quorum.`;
  if (stops.length === 0) return `Losing ${member} stops nothing.`;
  const names = stops.map(({ resource, unpromoted }) => (unpromoted ? `${resource} (promoted)` : resource));
  const reason = proof ? firstStopReason(stops, member) : 'nobody could prove that it is off';
  return `Losing ${member} stops ${listed(names)}${reason === '' ? '' : `: ${reason}`}.`;
}

/** Returns the reason that the first resource stops. The others depend on it or have their own reasons. */
function firstStopReason(stops: LossForecast['stops'], member: string): string {
  const [first, ...others] = stops;
  const reason = reasonsOnOtherNodes(first?.reason, member);
  const isShared = others.every((each) => each.reason === first?.reason);
  return isShared || reason === '' || first?.unpromoted
    ? reason
    : `${first?.resource} has no other place (${reason})`;
}

/** Removes the lost node's own entry from a list of per-node reasons. */
function reasonsOnOtherNodes(reason: string | undefined, member: string): string {
  const parts = (reason ?? '').split('; ').filter((part) => !part.startsWith(`${member}: `));
  return parts.join('; ').replace(/\.$/, '');
}

function weight({ quorum, stops }: LossForecast): number {
  return quorum ? stops.length : Number.MAX_SAFE_INTEGER;
}
