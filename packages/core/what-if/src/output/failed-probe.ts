import { OCF, OP_STATUS } from '@holdfast/model';
import type { ResourceInstance } from '@holdfast/policy-engine';
import type { StatusContext } from './status-line.ts';

/** Returns the status text for a probe that found the agent not installed, or undefined if none did. */
export function failedProbeText(
  resource: ResourceInstance,
  nodeName: string | undefined,
  { state }: StatusContext,
): string | undefined {
  if (resource.top(true).isBundle) return undefined;
  for (const node of state.input.status.nodes) {
    if (nodeName !== undefined && node.name !== nodeName) continue;
    const history = node.resources.find(({ id }) => id === resource.historyId || id === resource.id);
    const latest = history?.operations.reduce<(typeof history.operations)[number] | undefined>(
      (best, operation) => (best === undefined || operation.callId >= best.callId ? operation : best),
      undefined,
    );
    const timeoutS = Math.trunc(resource.failureTimeoutMs / 1000);
    if (
      timeoutS > 0 &&
      latest?.lastRcChange !== undefined &&
      latest.lastRcChange + timeoutS <= state.nowSeconds
    )
      continue;
    if (latest === undefined || latest.operation !== 'monitor' || latest.intervalMs !== 0) continue;
    if (latest.rcCode === OCF.notInstalled || latest.opStatus === OP_STATUS.notInstalled)
      return 'Not installed';
  }
  return undefined;
}
