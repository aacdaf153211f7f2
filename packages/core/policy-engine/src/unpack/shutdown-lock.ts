import { integerOr, type ResourceHistory } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { clearHistory } from '../steps/clear-history.ts';
import type { UnpackContext } from './unpack-context.ts';

/** Unpacks a shutdown lock, which reserves a resource for its cleanly stopped node until the lock expires. */
export function unpackShutdownLock(
  context: UnpackContext,
  history: ResourceHistory,
  resource: ResourceInstance,
  node: NodeInstance,
): void {
  const { state } = context;
  const lockedSince = integerOr(history.extra?.['shutdown-lock'], 0);
  if (lockedSince === 0) return;
  const limit = Math.trunc(state.options.shutdownLockLimitMs / 1000);
  if (limit > 0 && state.nowSeconds > lockedSince + limit) {
    if (state.options.shutdownLock) clearHistory(state, resource, node);
    return;
  }
  resource.lockNode = node;
  resource.lockTimeSeconds = lockedSince;
}
