import { runbookOf } from '@holdfast/health';
import { durationText, formatTable } from '@holdfast/text';
import type { Coverage, FetchedIncidents, PastIncident, PostMortem } from './fetch-incidents.ts';
import { timeText } from './read-time.ts';
import type { Downtime } from './stories/incident-history.ts';
import type { AgentOutput, TimelineLine } from './stories/incident-timeline.ts';

/** Names the nodes whose events may be missing. @param whenCut what to say if the response reached its limit */
export function coverageLines({ unheard, copied = [], isCut }: Coverage, whenCut: string): string[] {
  const missing = unheard.filter((name) => !copied.includes(name));
  return [
    ...(copied.length > 0 ? [`no response from ${copied.join(', ')}: using copies kept by other nodes`] : []),
    ...(missing.length > 0
      ? [`no response from ${missing.join(', ')}: events stored only there are missing`]
      : []),
    ...(isCut ? [whenCut] : []),
  ];
}

/** What a list says if its period has too many events. */
export const RANGE_IS_CUT = 'too many events, so the oldest are omitted: choose a shorter time range';

/** Summarizes an incident on one line that ends with its id. */
export function incidentLine(incident: PastIncident): string {
  const { id, severity, summary, sinceMs, resolvedMs, state, acknowledged, recovery } = incident;
  const notResolved = state === 'open' ? 'open' : 'end not recorded';
  const outcome = resolvedMs === undefined ? notResolved : `lasted ${durationText(resolvedMs - sinceMs)}`;
  const taken = acknowledged ? `, acknowledged by ${acknowledged.by}` : '';
  const text = recovery === undefined ? summary : `${recovery} (before: ${summary})`;
  return `${timeText(sinceMs)}   ${severity}, ${outcome}${taken}: ${text}  [${id}]`;
}

export function incidentListLines(fetched: FetchedIncidents): string[] {
  const { incidents, sinceMs, heard } = fetched;
  return [
    `incidents since ${timeText(sinceMs)}, reported by ${heard.join(', ')}`,
    ...coverageLines(fetched, RANGE_IS_CUT),
    ...(incidents.length > 0 ? incidents.map(incidentLine) : ['no incidents']),
  ];
}

type TimeFormat = (atMs: number) => string;

/** Formats the post-mortem of an incident. Sections without content are omitted. */
export function postMortemLines(postMortem: PostMortem, time: TimeFormat = timeText): string[] {
  const { incident, opening, downtime, timeline, outputs } = postMortem;
  const { acknowledged } = incident;
  const facts: readonly (readonly [string, string | null])[] = [
    ['Now', incident.recovery ?? null],
    ['Severity', `${incident.severity} (${incident.code})`],
    ['Cause', incident.cause],
    ['Opened as', opening ? [opening.summary, opening.cause].filter(Boolean).join(': ') : null],
    ['Began', `${incident.code === 'CLUSTER_OUTAGE' ? 'about ' : ''}${time(incident.sinceMs)}`],
    ['Duration', durationOf(postMortem, time)],
    ['Acknowledged', acknowledged ? `${time(acknowledged.atMs)} by ${acknowledged.by}` : null],
    ['Nodes', incident.nodes.join(', ')],
    ['Resources', incident.resources.join(', ')],
    ['Next step', incident.state === 'open' && !incident.recovery ? incident.help : null],
    ['Runbook', runbookOf(incident.code)],
  ];
  const known = facts.flatMap(([name, value]) => (value ? [[`${name}:`, value]] : []));
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];
  return [
    `Incident ${incident.id}: ${incident.summary}`,
    ...formatTable(known, { gap: 1, widths: [(acknowledged ? 'Acknowledged:' : 'Resources:').length] }),
    ...coverageLines(postMortem, 'too many events, so part of the timeline is omitted'),
    ...section(
      'Timeline',
      timeline.map((line) => timelineText(line, time)),
    ),
    ...section('Downtime', downtime.map(downtimeText)),
    ...section(
      'Output',
      outputs.flatMap((output) => outputLines(output, time)),
    ),
  ];
}

function durationOf({ incident: { resolvedMs }, durationMs }: PostMortem, time: TimeFormat): string {
  if (durationMs === null) return 'unknown: the incident is over, but its end was not recorded';
  const end = resolvedMs === undefined ? 'still open' : `resolved ${time(resolvedMs)}`;
  return `${durationText(durationMs)}, ${end}`;
}

function timelineText({ id, atMs, endMs, text, isFault, repeats }: TimelineLine, time: TimeFormat): string {
  const times = repeats === undefined ? '' : `, ${repeats} times until ${time(endMs)}`;
  return `${time(atMs)} ${isFault ? '!' : ' '} ${text}${times}  [${id}]`;
}

function downtimeText({ resource, outages, totalMs }: Downtime): string {
  return `${resource}: ${durationText(totalMs)}${outages.length > 1 ? ` in ${outages.length} outages` : ''}`;
}

function outputLines({ operation, nodes, atMs, output, repeats }: AgentOutput, time: TimeFormat): string[] {
  const when = repeats === undefined ? time(atMs) : `${repeats} times, last ${time(atMs)}`;
  return [
    `${operation} on ${nodes.join(', ')} (${when})`,
    ...output.split('\n').map((line) => `  | ${line}`),
  ];
}
