import { returnKey } from '../node-criteria/crash-loop-bans.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { LiftableBan } from '../steps/locations.ts';
import { willBePromoted, willRun } from './outcome.ts';

/** Beyond this number of subjects, the bans are lifted together. Each trial costs a run of the engine. */
const MAX_TRIALS = 8;

interface Planned {
  readonly state: ClusterState;
  readonly bans: readonly LiftableBan[];
}

/**
 * Returns the keys of the bans that cost a service: those without which more would run, dependents included. The bans
 * from an earlier outage go first.
 * @param planWithout plans again with further bans lifted
 */
export function costlyBans(
  { state, bans }: Planned,
  planWithout: (keys: readonly string[]) => Planned,
): string[] {
  const subjects = [...Map.groupBy(bans, ({ subject }) => subject).values()];
  // A resource without any node needs no trial.
  const homeless = subjects.filter(([ban]) => ban?.instances.some(({ assignedTo }) => !assignedTo));
  if (homeless.length > 0) {
    const keys = homeless.flatMap((own) => candidatesOf(own)[0] ?? []);
    const lifted = planWithout(keys).state;
    // A resource that only waits for its restart has a node. Sending it elsewhere would defeat the backoff.
    const placed = new Set(lifted.allResources.flatMap(({ id, assignedTo }) => (assignedTo ? id : [])));
    const left = homeless.flat().filter(({ instances }) => instances.some(({ id }) => !placed.has(id)));
    const trials = returns(left).map((each) => [...keys, ...each]);
    return trials.find((each) => servedBy(planWithout(each).state) > servedBy(lifted)) ?? keys;
  }
  if (bans.length === 0 || runsEverything(state)) return [];
  const served = servedBy(state);
  const helps = (keys: readonly string[]) => servedBy(planWithout(keys).state) > served;
  const trials = subjects.length > MAX_TRIALS ? [] : subjects.flatMap(candidatesOf);
  const together = subjects.length > 1 ? [bans.map(({ key }) => key)] : [];
  return [...trials, ...together, ...returns(bans)].find(helps) ?? [];
}

/**
 * Returns the trials that undo a move. A resource may have swapped places with another one, which then failed to start.
 * Its stickiness would keep it there even without the ban.
 */
function returns(bans: readonly LiftableBan[]): string[][] {
  return bans
    .filter(({ instances: [first] }) => first !== undefined && !first.top().isCollective)
    .slice(0, MAX_TRIALS)
    .map(({ key }) => [key, returnKey(key)]);
}

function candidatesOf(bans: readonly LiftableBan[]): string[][] {
  const old = bans.filter(({ isOld }) => isOld);
  return (old.length > 0 && old.length < bans.length ? [old, bans] : [bans]).map((some) =>
    some.map(({ key }) => key),
  );
}

function runsEverything({ allResources }: ClusterState): boolean {
  return allResources.every(
    (each) =>
      (!each.isPrimitive || willRun(each)) &&
      (!each.clone || !each.promotable || each.clone.promotedCount >= each.clone.promotedMax),
  );
}

/** Rates what is active once the plan has been executed. A promoted role outweighs any number of instances. */
function servedBy({ allResources }: ClusterState): number {
  const instances = allResources.filter(({ isPrimitive }) => isPrimitive);
  return instances.filter(willRun).length + instances.filter(willBePromoted).length * (instances.length + 1);
}
