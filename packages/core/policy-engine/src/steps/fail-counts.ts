import {
  addScores,
  INFINITY_SCORE,
  integerOr,
  type OperationRecord,
  resourceIdOf,
  scoreOr,
} from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { hasBlockingFailure } from './blocking-failure.ts';

export interface FailCount {
  readonly count: number;
  /** Epoch seconds of the latest failure; 0 if unknown. */
  readonly lastFailure: number;
}

const NONE: FailCount = { count: 0, lastFailure: 0 };

/** Returns whether a node has any failure attributes. This is a fast check, as most nodes have none. */
export function hasFailures(node: NodeInstance): boolean {
  return failureNames(node).size > 0;
}

/**
 * Returns a resource's fail count on a node, summed over its `fail-count-RSC#OP_INTERVAL` attributes. With `effective`,
 * the whole count expires once the last failure is older than `failure-timeout`. A failure with `on-fail=block`
 * disables that timeout. In Pacemaker-compatible mode, only `record`, if given, is checked for such a failure.
 */
export function failCount(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  options: { effective: boolean; fillers?: boolean; record?: OperationRecord },
): FailCount {
  if (!hasFailures(node)) return NONE;
  // Anonymous instances share their fail counts, whatever instance number a node recorded them under.
  const shared = resourceIdOf(resource.historyId);
  const id = resource.unique ? resource.id : `${shared}${ANY_INSTANCE}`;
  let count = 0;
  let lastFailure = 0;
  for (const name of failureNames(node).get(id) ?? []) {
    const value = node.attributes.get(name);
    if (name.startsWith(FAIL_COUNT_PREFIX)) count = addScores(count, scoreOr(value, 0));
    else lastFailure = Math.max(lastFailure, integerOr(value, 0));
  }
  if (count > 0 && resource.failureTimeoutMs > 0 && hasBlockingFailure(state, resource, node, options.record))
    resource.failureTimeoutMs = 0;
  if (options.effective && lastFailure > 0 && resource.failureTimeoutMs > 0) {
    if (state.nowSeconds > lastFailure + Math.trunc(resource.failureTimeoutMs / 1000)) count = 0;
    else if (count > 0) state.recheckBy(lastFailure + Math.trunc(resource.failureTimeoutMs / 1000) + 1);
  }
  if (options.fillers && resource.launched.length > 0) {
    for (const filler of resource.launched) {
      const inner = failCount(state, filler, node, { effective: options.effective });
      count = addScores(count, inner.count);
      lastFailure = Math.max(lastFailure, inner.lastFailure);
    }
    if (count > INFINITY_SCORE) count = INFINITY_SCORE;
  }
  return { count, lastFailure };
}

const FAIL_COUNT_PREFIX = 'fail-count-';
const LAST_FAILURE_PREFIX = 'last-failure-';
/** Suffix for a resource id that matches any instance number. */
const ANY_INSTANCE = ':';
/** Matches `RSC#OP_INTERVAL`. An attribute without operation and interval is not a failure attribute. */
const FAILURE_KEY = /^(.+)#.+_\d+$/;

/** Returns a node's failure attribute names by resource id. Cached, because every resource looks them up. */
function failureNames(node: NodeInstance): ReadonlyMap<string, readonly string[]> {
  const { attributes } = node;
  if (node.failureNames !== undefined && node.failureNamesAttributeCount === attributes.size)
    return node.failureNames;
  const names = new Map<string, string[]>();
  const add = (id: string, name: string): void => {
    const list = names.get(id);
    if (list === undefined) names.set(id, [name]);
    else list.push(name);
  };
  for (const name of attributes.keys()) {
    const prefix = name.startsWith(FAIL_COUNT_PREFIX)
      ? FAIL_COUNT_PREFIX
      : name.startsWith(LAST_FAILURE_PREFIX)
        ? LAST_FAILURE_PREFIX
        : undefined;
    if (prefix === undefined) continue;
    const id = FAILURE_KEY.exec(name.slice(prefix.length))?.[1];
    if (id === undefined) continue;
    add(id, name);
    add(`${resourceIdOf(id)}${ANY_INSTANCE}`, name);
  }
  node.failureNames = names;
  node.failureNamesAttributeCount = attributes.size;
  return names;
}
