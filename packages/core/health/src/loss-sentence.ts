import { costsNeededQuorum, isHarmful, type LossForecast } from '@holdfast/protocol';
import { listed } from './listed.ts';

/**
 * Summarizes in one sentence which node failures the cluster can tolerate.
 * @param isWhole false if a resource is already down, which the forecast does not count as a loss
 */
export function lossSentence(forecast: readonly LossForecast[], isWhole = true): string {
  const bad = forecast.filter(isHarmful).sort((a, b) => weight(b) - weight(a));
  const [worst] = bad;
  const machines = forecast.length;
  if (machines === 1) return 'No redundancy: a failure of the only online node would stop all resources.';
  if (worst === undefined && !isWhole)
    return `The other resources would survive the failure of any 1 of ${machines} nodes.`;
  if (worst === undefined) return `The cluster can survive the failure of any 1 of ${machines} nodes.`;
  if (bad.length === machines && bad.every(costsNeededQuorum))
    return `No redundancy: one more node failure loses quorum${exceptionOf(worst)}.`;
  const rest = bad.slice(1);
  const others = `${rest.length > 1 ? 'any of ' : ''}${listed(rest.map(({ member }) => member))}`;
  const affected = [...new Set(rest.flatMap(({ stops }) => stops.map(({ resource }) => resource)))];
  const effect = rest.some(costsNeededQuorum) ? 'an outage' : `an outage of ${listed(affected)}`;
  const more = rest.length > 0 ? ` A failure of ${others} would also cause ${effect}.` : '';
  return `${lossOf(worst)}${more}`;
}

/** Describes in one sentence the consequences of losing one node. */
export function lossOf(loss: LossForecast): string {
  const { member, proof: canBeFenced, stops } = loss;
  if (costsNeededQuorum(loss))
    return `A failure of ${member} would leave the other nodes without quorum${exceptionOf(loss)}.`;
  if (stops.length === 0) return `All running resources would survive a failure of ${member}.`;
  if (stops.every(({ failsCheck }) => failsCheck))
    return `If ${member} fails, ${listed(stops.map(({ resource }) => resource))} can move only to a node with a failing check.`;
  const stopped = stops.filter(({ unpromoted }) => !unpromoted).map(({ resource }) => resource);
  const demoted = stops
    .filter((each) => each.unpromoted && !each.blocksWrites)
    .map(({ resource }) => resource);
  const blocked = stops.filter(({ blocksWrites }) => blocksWrites).map(({ resource }) => resource);
  const unready = canBeFenced ? stops.find(({ lacksReadyNode }) => lacksReadyNode) : undefined;
  if (unready && stops[0] === unready)
    return `A failure of ${member} would leave ${listed([...stopped, ...demoted])} without a ready node.`;
  const effects = [
    ...(stopped.length > 0 ? [`stop ${listed(stopped)}`] : []),
    ...(demoted.length > 0 ? [`leave ${listed(demoted)} without a promoted instance`] : []),
    ...(blocked.length > 0 ? [`make the writes to ${listed(blocked)} wait`] : []),
  ];
  const cause =
    canBeFenced || stops.every((each) => each.prefersAvailability)
      ? causeOf(stops)
      : `: ${member} cannot be fenced`;
  return `A failure of ${member} would ${effects.join(' and ')}${cause}.`;
}

function exceptionOf({ availability }: LossForecast): string {
  return availability ? ', and only resources with guarantee=availability can then fail over' : '';
}

/** Returns the reason that the first resource stops. The others depend on it or have their own reasons. */
function causeOf([first, ...others]: LossForecast['stops']): string {
  const reason = (first?.reason ?? '').replace(/\.$/, '');
  if (reason === '') return '';
  if (!first?.unpromoted && others.some((each) => each.reason !== first?.reason))
    return `: ${first?.resource} cannot run on any other node (${reason})`;
  // A list of reasons by node has colons of its own.
  return reason.includes(': ') ? ` (${reason})` : `: ${reason}`;
}

function weight(loss: LossForecast): number {
  return costsNeededQuorum(loss) ? Number.MAX_SAFE_INTEGER : loss.stops.length;
}
