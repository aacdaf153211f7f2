import type { ClusterInformation } from '@holdfast/model';
import { unpackCluster } from '@holdfast/policy-engine';
import { executionDate } from '../effective-time.ts';
import type { IdleResource } from './causes-first.ts';
import { causesFirst } from './causes-first.ts';
import { whyNowhere } from './plan-of.ts';
import { type Activity, activityOf, type Settled, settling } from './settle.ts';
import { whyUnpromoted } from './why-unpromoted.ts';

/**
 * Everything that runs nowhere, without reasons. Nothing is played: a cluster at rest may still run what its next plan,
 * whatever that is made for, would no longer place.
 */
export function idleNow(input: ClusterInformation): IdleResource[] {
  const active = activityOf(unpackCluster(input, { nowSeconds: executionDate(input) ?? 0 }));
  return [...active].flatMap(([resource, activity]) => idleOf(resource, activity, () => true));
}

/**
 * Everything that would run nowhere once the cluster has nothing left to do. What may still be on the lost node does
 * not count. What others stop with comes before them. Yields between computations of the engine, so that something
 * urgent can come between.
 * @param lost null: nothing is lost, and the answer is `idleNow`
 */
export function* idleAfter(
  input: ClusterInformation,
  lost: string | null,
): Generator<undefined, IdleResource[]> {
  if (lost === null) return idleNow(input);
  // One whose end is proven needs no fencing any more; if this one does, nobody can do it.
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
