import type { ControlClient, DrillReport } from '@holdfast/client';
import { durationText } from '@holdfast/text';

/** Fetches the reports of finished drills from all reachable nodes, oldest first. */
export async function fetchReports(client: ControlClient): Promise<DrillReport[]> {
  const { events } = await client.history({
    sinceMs: 0,
    untilMs: Date.now(),
    words: ['"event":"drill-ended"'],
  });
  return events
    .filter(({ event }) => event === 'drill-ended')
    .map(({ fields }) => fields as unknown as DrillReport);
}

/** Describes the total downtime of the service during a drill. */
export function downtimeText({ silences, outcome }: DrillReport): string {
  if (outcome === 'refused') return 'not disturbed';
  if (outcome === 'interrupted') return 'not measured';
  const all = silences.reduce((sum, { lastedMs }) => sum + lastedMs, 0);
  return all === 0 ? 'no downtime' : `${durationText(all)} of downtime`;
}

/** Formats a timestamp in local time, such as `2026-12-23 03:00`. */
export function clockText(atMs: number): string {
  const date = new Date(atMs);
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}`;
}

export function reportLines(report: DrillReport): string[] {
  const { id, by, runner, beganAtMs, tookMs, outcome, reason, probe, forecast, silences, differences } =
    report;
  const during = { drill: 'during the disruption', return: 'while restoring the previous state' };
  return [
    `${id}: ${outcome}${reason === undefined ? '' : `: ${reason}`}`,
    `  requested by ${by}, started ${clockText(beganAtMs)}, took ${durationText(tookMs)}`,
    ...(outcome === 'refused' || outcome === 'interrupted'
      ? []
      : [`  checked from ${runner} 10 times per second using ${probe}`]),
    '  forecast:',
    ...(forecast.length === 0 ? ['    none'] : forecast.map((line) => `    ${line}`)),
    `  service: ${downtimeText(report)}`,
    ...(silences.length > 0
      ? silences.map((each) => `    ${durationText(each.lastedMs)} ${during[each.during]}`)
      : []),
    ...(differences.length === 0
      ? [
          outcome === 'done'
            ? '  the drill matched the forecast, and the previous state was restored'
            : '  no known differences',
        ]
      : ['  differences:', ...differences.map((line) => `    ${line}`)]),
  ];
}
