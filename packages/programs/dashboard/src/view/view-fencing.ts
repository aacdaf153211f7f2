import type { FenceReport, StatusReport } from '@holdfast/client';
import { disabledFenceDevices } from '@holdfast/health';
import type { ClusterView, FencingView, ProblemView } from './cluster-view.ts';
import { lastFailedFencing } from './view-problems.ts';

const LAST_FENCINGS = 4;
/** How long a failed fencing of a node that is not lost counts as a failure. Nothing else would clear it. */
const RECENT_MS = 3_600_000;

/** Returns the state of fencing. It is `well` only if fencing is configured and nothing about it fails. */
export function viewFencing(
  status: StatusReport,
  { problems, incidents }: Pick<ClusterView, 'problems' | 'incidents'>,
  nowMs: number,
): FencingView {
  const { pending, history } = status.fencing;
  const failures = [
    ...[...incidents, ...problems].filter(({ reportedBy }) => reportedBy === 'fencing'),
    ...recentFailures(status, nowMs),
  ];
  const [text, level] = summaryOf(status, failures);
  return { level, text, failures, last: lastFencings([...history, ...pending]) };
}

/** Returns the latest of these fencing operations, newest first. */
export function lastFencings(reports: readonly FenceReport[]): FencingView['last'] {
  return reports
    .toSorted((a, b) => b.atMs - a.atMs)
    .slice(0, LAST_FENCINGS)
    .map(viewFence);
}

function summaryOf(
  { fencing, quorate, resources }: StatusReport,
  failures: readonly ProblemView[],
): [string, FencingView['level']] {
  const [disabled] = fencing.configured ? [] : disabledFenceDevices({ resources });
  const isCritical = failures.some(({ level }) => level === 'critical');
  if (disabled !== undefined && !fencing.unsafe && !fencing.unneeded)
    return [
      `Disabled: no node is fenced until you run holdfast resource start ${disabled}.`,
      isCritical ? 'critical' : 'warning',
    ];
  if (isCritical)
    return ['Fencing has failed: the resources of a lost node cannot be recovered.', 'critical'];
  if (failures.length > 0) return ['Fencing has problems: a lost node might not be fenced.', 'warning'];
  if (fencing.unsafe)
    return ['UNSAFE: a lost node is assumed to be off without fencing, which risks split brain.', 'warning'];
  if (!fencing.configured && fencing.unneeded)
    return ['Not needed: all resources have guarantee=availability.', 'well'];
  if (!fencing.configured)
    return [
      'Not configured: the exclusive resources of a lost node are not started on another node.',
      'warning',
    ];
  if (!quorate) return ['Unknown: the state of the fence devices is not available without quorum.', 'note'];
  return ['Configured: a lost node is fenced before its resources start on another node.', 'well'];
}

/** Returns the failed attempts on nodes that are online. Those on lost nodes are among the problems. */
function recentFailures(status: StatusReport, nowMs: number): ProblemView[] {
  return status.nodes.flatMap((node) => {
    const failed = node.state === 'online' ? lastFailedFencing(node, status) : undefined;
    if (!failed || nowMs - failed.atMs > RECENT_MS) return [];
    return [{ level: 'warning', text: viewFence(failed).text, atMs: failed.atMs }];
  });
}

function viewFence({ target, action, state, device, reason, error, atMs }: FenceReport) {
  const by = device ? ` using ${device}` : '';
  const outcome = { pending: 'in progress', done: 'succeeded', failed: 'FAILED' }[state];
  return {
    text: `${action} of ${target} ${outcome}${by}: ${error ?? reason}`,
    atMs,
    isBad: state === 'failed',
  };
}
