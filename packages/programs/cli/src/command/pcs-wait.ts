import { obstacleTo, readCondition, reportsOf, unfencedNode, waitForStatus } from '@holdfast/admin';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { usageError } from '@holdfast/crmsh-pcs';
import { isSettled } from '@holdfast/health';

/**
 * Implements `--wait`: waits for each condition, and then until the cluster has finished reacting to the change.
 * @throws HoldfastError TIMEOUT, or USAGE at once if a condition concerns an unmanaged resource
 */
export async function waitForEffect(
  client: ControlClient,
  conditions: readonly string[],
  { timeoutMs, log }: { readonly timeoutMs: number; readonly log: (line: string) => void },
): Promise<void> {
  const untilMs = performance.now() + timeoutMs;
  const leftMs = (): number => Math.max(1000, Math.round(untilMs - performance.now()));
  for (const each of conditions) {
    const { isMet, problem } = readCondition(each);
    const [id = '', state] = each.split('=');
    const isOver = (status: StatusReport): boolean => isMet(status) || isLeftAlone(status, id);
    const last = await waitForStatus(client, isOver, {
      timeoutMs: leftMs(),
      operation: `waiting for ${each}`,
      problem,
      isConfirmed: true,
      obstacle: (status) => obstacleTo(status, reportsOf(status, id)),
    });
    if (!isMet(last)) throw usageError(`the change was made, but ${id} is not ${state}, as it is unmanaged`);
    log(`${id} is ${state}`);
  }
  const { problem } = readCondition('idle');
  await waitForStatus(client, isSettled, {
    timeoutMs: leftMs(),
    operation: 'waiting for idle',
    problem,
    isConfirmed: true,
  });
}

/** Waits until deleted primitives have stopped, or the cluster has done what it can. @throws HoldfastError TIMEOUT */
export async function waitForRemoval(
  client: ControlClient,
  ids: readonly string[],
  timeoutMs: number,
): Promise<void> {
  const listed = (status: StatusReport | undefined) =>
    ids.filter((id) => status && reportsOf(status, id).length > 0);
  const isOver = (status: StatusReport) =>
    listed(status).length === 0 || isSettled(status) || unfencedNode(status, () => true) !== undefined;
  await waitForStatus(client, isOver, {
    isConfirmed: true,
    timeoutMs,
    operation: 'the stop of the deleted resources',
    problem: (status) => `still active: ${listed(status).join(', ')}`,
  });
}

function isLeftAlone(status: StatusReport, id: string): boolean {
  const reports = reportsOf(status, id);
  return isSettled(status) && reports.length > 0 && reports.every(({ managed }) => !managed);
}
