import type { ResourceReport } from '@holdfast/protocol';
import type { LeaderView } from './leader-view.ts';
import type { StatusView } from './status-view.ts';

/** Adds the waits of a crash loop to a report, and makes the soonest one its reason. */
export function withBackoff(
  report: ResourceReport,
  { wallMs }: StatusView,
  { planner }: LeaderView,
): ResourceReport {
  const backoff = planner.restarts.waitsOf(report.id);
  if (backoff[0] === undefined) return report;
  if (report.blocked) return { ...report, backoff };
  const { node, failures, untilMs } = backoff[0];
  const retry = `next retry in ${Math.max(0, Math.ceil((untilMs - wallMs) / 1000))} s on ${node}`;
  const lacking = (report.lacking ?? 0) + backoff.filter((each) => !report.nodes.includes(each.node)).length;
  const reason = `it failed ${failures} times in quick succession`;
  return { ...report, backoff, ...(lacking > 0 && { lacking }), reason, reasonParts: { retry } };
}
