import { OCF } from '@holdfast/model';
import type { Action } from '../state/action.ts';
import { OrderFlag } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { orderActions } from '../steps/add-ordering.ts';
import { clearFailCount, clearOutdatedFailCount } from '../steps/clear-fail-count.ts';
import { compareDigests, needsHostAddress } from '../steps/digests.ts';
import { failCount } from '../steps/fail-counts.ts';
import { createFencing } from '../steps/fence-action.ts';
import type { OperationHistory, UnpackContext } from './unpack-context.ts';

/** Probe exit codes that describe the resource's state and therefore never expire. */
const NON_EXPIRING_PROBE_CODES: ReadonlySet<number> = new Set([
  OCF.ok,
  OCF.notRunning,
  OCF.promoted,
  OCF.degraded,
  OCF.degradedPromoted,
]);

/**
 * Returns whether a recorded result, if it is a failure, has expired under `failure-timeout`. An operation that is
 * still pending after that time expires too, and a probe determines its outcome. Also schedules clearing of the fail
 * count if it has expired, or if the parameters have changed since the failure.
 */
export function isExpired(context: UnpackContext, history: OperationHistory): boolean {
  const { state } = context;
  const { resource, node, record } = history;
  const isLastFailure = history.id.endsWith('_last_failure_0');
  const timeout = Math.trunc(resource.failureTimeoutMs / 1000);
  let expired = false;
  let clearReason: string | undefined;
  let unexpired = 0;
  const lastRun = record.lastRcChange;
  if (timeout > 0 && lastRun !== undefined) {
    if (state.nowSeconds >= lastRun + timeout && !waitsForFencing(context, history)) expired = true;
    const effective = failCount(state, resource, node, { effective: true, record });
    unexpired = effective.count;
    if (unexpired > 0 && resource.failureTimeoutMs > 0) state.recheckBy(effective.lastFailure + timeout + 1);
  }
  if (expired) {
    if (failCount(state, resource, node, { effective: false, record }).count > 0) {
      if (unexpired === 0) clearReason = 'it expired';
      else expired = false;
    } else if (isLastFailure && resource.remoteReconnectMs !== 0) {
      clearReason = 'reconnect interval is set';
    }
  }
  if (!expired && isLastFailure && definitionChanged(context, history)) {
    const clear = clearOutdatedFailCount(state, resource, node, 'resource parameters have changed');
    if (clear) orderAfterRemoteFencing(context, resource, clear);
  } else if (clearReason !== undefined) {
    orderAfterRemoteFencing(context, resource, clearFailCount(state, resource, node, clearReason));
  }
  if (
    expired &&
    history.intervalMs === 0 &&
    history.task === 'monitor' &&
    NON_EXPIRING_PROBE_CODES.has(history.record.rcCode)
  ) {
    expired = false;
  }
  return expired;
}

/** Orders the clearing of a connection's failures after its node's fencing, so that it cannot reconnect before. */
function orderAfterRemoteFencing(context: UnpackContext, resource: ResourceInstance, clear: Action): void {
  const { state } = context;
  if (resource.remoteReconnectMs === 0 || !state.options.fencingEnabled) return;
  const remote = state.nodesByName.get(resource.id);
  if (remote === undefined) return;
  const fence = createFencing(state, remote, { optional: true, priorityDelay: false });
  orderActions(fence, clear, OrderFlag.firstImpliesThen);
}

/** Returns whether a connection's failed monitor must not expire yet, because its node still has to be fenced. */
function waitsForFencing(context: UnpackContext, history: OperationHistory): boolean {
  const { resource } = history;
  if (resource.remoteReconnectMs === 0 || !context.state.options.fencingEnabled) return false;
  if (history.intervalMs === 0 || history.task !== 'monitor') return false;
  const remote = context.state.nodesByName.get(resource.id);
  return remote !== undefined && !remote.remoteWasFenced;
}

function definitionChanged(context: UnpackContext, history: OperationHistory): boolean {
  const { resource, node, record, task } = history;
  if (task !== 'start' && task !== 'monitor') return false;
  if (needsHostAddress(resource)) {
    context.state.deferredFailures.push({ resource, node, record });
    return false;
  }
  // Private parameters count here, because a wrong password may have caused the failure.
  const verdict = compareDigests(context.state, resource, node, record, { privateCounts: true });
  return verdict === 'restart' || verdict === 'changed';
}
