import type { ClusterInformation } from '@holdfast/model';
import { unpackCluster } from '@holdfast/policy-engine';
import { executionDate } from '../effective-time.ts';
import type { IdleResource } from './causes-first.ts';
import { causesFirst } from './causes-first.ts';
import { whyNowhere } from './plan-of.ts';
import { type Activity, activityOf, type Settled, settling } from './settle.ts';
import { whyUnpromoted } from './why-unpromoted.ts';

/**
 * Returns the currently inactive resources, without reasons. No transition is simulated, because an idle cluster may
 * still run resources that its next transition, whatever triggers it, would stop.
 */
export function idleNow(input: ClusterInformation): IdleResource[] {
  const active = activityOf(unpackCluster(input, { nowSeconds: executionDate(input) ?? 0 }));
  return [...active].flatMap(([resource, activity]) => idleOf(resource, activity, () => true));
}

/**
 * Returns the resources that would be inactive once the cluster settles, root causes first. Instances that may still
 * run on the lost node do not count as active. Yields between scheduler runs so that urgent work can run.
 * @param lost the lost node, or null to return the result of `idleNow`
 */
export function* idleAfter(
  input: ClusterInformation,
  lost: string | null,
): Generator<undefined, IdleResource[]> {
  if (lost === null) return idleNow(input);
  // A node with a fencing confirmation needs no further fencing. If the lost node still does, it cannot be fenced.
  const settled = yield* settling(input, executionDate(input) ?? 0, lost);
  const isThere = (node: string): boolean => node !== lost;
  const idle = [...settled.active].flatMap(([name, activity]) => idleOf(name, activity, isThere, settled));
  return causesFirst(idle, settled.last);
}

function idleOf(
  resource: string,
  { nodes, promoted, promotable, fences }: Activity,
  isThere: (node: string) => boolean,
  settled?: Settled,
): IdleResource[] {
  if (fences) return [];
  if (!nodes.some(isThere)) return [{ resource, ...(settled ? whyNowhere(resource, settled.last) : {}) }];
  if (!promotable || promoted.some(isThere)) return [];
  return [{ resource, unpromoted: true, ...(settled ? whyUnpromoted(resource, settled.last) : {}) }];
}
