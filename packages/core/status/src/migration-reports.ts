import { isTrue, metaValues, OCF, type ResourceHistory } from '@holdfast/model';
import type { ResourceReport } from '@holdfast/protocol';
import type { LeaderView } from './leader-view.ts';
import type { StatusView } from './status-view.ts';

/** Adds to the reports of resources that may be live-migrated when they were started, and why they stay on a node. */
export function withLiveMigration(
  reports: ResourceReport[],
  { replica }: StatusView,
  leadership: LeaderView,
): ResourceReport[] {
  const meta = metaValues(replica.state.configuration.configuration);
  return reports.map((report) => {
    if (!replica.facts.primitives.get(report.id)?.exclusive || !isTrue(meta(report.id, 'allow-migrate')))
      return report;
    const [node = ''] = report.nodes;
    const startedAtMs = startOf(leadership.reports.get(node)?.histories.get(report.id));
    const held = leadership.planner.migrations.held.get(report.id);
    if (!held) return { ...report, liveMigration: { startedAtMs } };
    // The cluster, not an operator, has made the resource unmanaged, and still recovers it.
    if (!held.isDecided) return { ...report, managed: true, liveMigration: { startedAtMs } };
    const reason = `its live migration to ${held.target} failed, and is not repeated until a cleanup`;
    return { ...report, managed: true, reason, liveMigration: { startedAtMs, failedTarget: held.target } };
  });
}

/** Returns when the instance was started on this node, or null if it arrived by migration or was found running. */
function startOf(history: ResourceHistory | undefined): number | null {
  const last = history?.operations.findLast(
    ({ operation, rcCode }) => /^(start|migrate_from)$/.test(operation) && rcCode === OCF.ok,
  );
  return last?.operation === 'start' ? (last.lastRcChange ?? 0) * 1000 : null;
}
