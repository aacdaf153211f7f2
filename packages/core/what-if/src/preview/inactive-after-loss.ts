import type { ClusterInformation } from '@holdfast/model';
import { UNREADY_SOURCE, unpackCluster } from '@holdfast/policy-engine';
import { executionDate } from '../effective-time.ts';
import { withWholeBundles } from './bundle-containers.ts';
import { whyInactive } from './compute-preview.ts';
import {
  type Activity,
  activityOf,
  describeExit,
  type Settled,
  settleStepwise,
  withoutExited,
} from './settle.ts';
import { type InactiveResource, sortCausesFirst } from './sort-causes-first.ts';
import { whyUnpromoted } from './why-unpromoted.ts';

/**
 * Returns the currently inactive resources, without reasons. No transition is simulated, because that could report
 * resources as inactive that an idle cluster still runs and would stop only in its next transition.
 */
export function inactiveNow(input: ClusterInformation): InactiveResource[] {
  const state = unpackCluster(input, { nowSeconds: executionDate(input) ?? 0 });
  const idle = [...activityOf(state)].flatMap(([name, activity]) => asInactive(name, activity, () => true));
  return withWholeBundles(idle, state);
}

/**
 * Returns the resources that would be inactive once the cluster settles, root causes first. Instances that may still
 * run on the lost node do not count as active. Yields between scheduler runs so that urgent work can run.
 * @param lost the lost node, or null to return the result of `inactiveNow`
 */
export function* inactiveAfterLoss(
  input: ClusterInformation,
  lost: string | null,
): Generator<undefined, InactiveResource[]> {
  if (lost === null) return inactiveNow(input);
  // Treat the lost node as unfenceable. If it already has a fencing confirmation, no action waits for fencing.
  const settled = yield* settleStepwise(input, executionDate(input) ?? 0, {
    unfenceable: lost === undefined ? [] : [lost],
    needsReadyNodes: lost !== undefined,
  });
  const isSurvivor = (node: string): boolean => node !== lost;
  const idle = [...settled.active].flatMap(([name, activity]) =>
    asInactive(name, activity, isSurvivor, settled),
  );
  return withWholeBundles(sortCausesFirst(idle, settled.last), settled.last.state);
}

function asInactive(
  resource: string,
  activity: Activity,
  isSurvivor: (node: string) => boolean,
  settled?: Settled,
): InactiveResource[] {
  const { nodes, promoted, exited, promotable, fences } = withoutExited(activity);
  if (fences) return [];
  if (!nodes.some(isSurvivor)) {
    if (!settled) return [{ resource }];
    if (exited.some(isSurvivor)) return [{ resource, reason: describeExit(exited.filter(isSurvivor)) }];
    // The reason against the lost node goes without saying.
    const lost = settled.last.state.nodes.map(({ name }) => name).filter((name) => !isSurvivor(name));
    const why = whyInactive(resource, settled.last, lost, true);
    return [{ resource, ...why, ...(lacksReadyNode(resource, settled) && { lacksReadyNode: true }) }];
  }
  if (!promotable || promoted.some(isSurvivor)) return [];
  return [{ resource, unpromoted: true, ...(settled ? whyUnpromoted(resource, settled.last) : {}) }];
}

function lacksReadyNode(resource: string, { last }: Settled): boolean {
  if (last.state.unready.length === 0) return false;
  const { nodes = [] } = last.explanation.find((each) => each.resource === resource) ?? {};
  return nodes.some(({ contributions }) =>
    contributions.some(({ source }) => source.startsWith(UNREADY_SOURCE)),
  );
}
