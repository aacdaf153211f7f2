import { listed, runbookOf } from '@holdfast/health';
import type { Incident } from '@holdfast/protocol';
import { durationText } from '@holdfast/text';
import type { AlertMessage } from './message.ts';

/** Bounds for a reader. `holdfast history incident` and the webhook's `incident` have everything. */
const MAX_NAMES = 20;
const MAX_FIELD_CHARS = 4000;
/** Leaves room in PagerDuty's `dedup_key`, which may have 255 characters. */
const MAX_CLUSTER_KEY_CHARS = 200;

/** Returns `[CLUSTER] CRITICAL` or `[CLUSTER] RESOLVED after 3 min`. */
export function stateOf(cluster: string, incident: Incident): string {
  const { severity, resolvedMs } = incident;
  if (resolvedMs === undefined) return `[${cluster}] ${severity.toUpperCase()}`;
  return `[${cluster}] RESOLVED after ${durationText(durationMs(incident))}`;
}

/** Returns the state and the summary on one line. */
export function titleOf(cluster: string, incident: Incident): string {
  return `${stateOf(cluster, incident)}: ${incident.summary}`.replace(/\s+/g, ' ');
}

/** Returns the parts of an incident as strings of bounded length. Empty ones are omitted. */
export function fieldsOf(incident: Incident): Record<string, string> {
  const { id, code, summary, cause, help, nodes, resources, acknowledged } = incident;
  const fields = {
    summary,
    cause: cause ?? '',
    help: help ?? '',
    nodes: listed(nodes, MAX_NAMES),
    resources: listed(resources, MAX_NAMES),
    acknowledged: acknowledged ? `by ${acknowledged.by} at ${new Date(acknowledged.atMs).toISOString()}` : '',
    history: `holdfast history incident ${id}`,
    runbook: runbookOf(code) ?? '',
  };
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([, text]) => text !== '')
      .map(([name, text]) => [name, shortened(text, MAX_FIELD_CHARS)] as const),
  );
}

/** Returns the labelled lines that follow the summary. A resolved incident has no next step. */
export function detailsOf(incident: Incident): string[] {
  const { cause, help, nodes, resources, acknowledged, history, runbook } = fieldsOf(incident);
  const isOpen = incident.resolvedMs === undefined;
  const details = {
    Cause: cause,
    'Next step': isOpen ? help : undefined,
    Since: new Date(incident.sinceMs).toISOString(),
    Duration: `${durationText(durationMs(incident))}${isOpen ? ' so far' : ''}`,
    Nodes: nodes,
    Resources: resources,
    Acknowledged: acknowledged,
    Details: history,
    Runbook: runbook,
  };
  return Object.entries(details).flatMap(([label, text]) => (text === undefined ? [] : `${label}: ${text}`));
}

/** Returns the field `incident` of a webhook's body. */
export function incidentJson(incident: Incident) {
  const { id, code, severity, summary, cause, help, nodes, resources, sinceMs, resolvedMs } = incident;
  const status = resolvedMs === undefined ? 'open' : 'resolved';
  const since = new Date(sinceMs).toISOString();
  const { acknowledged: taken } = incident;
  const acknowledged = taken && { acknowledged: { by: taken.by, time: new Date(taken.atMs).toISOString() } };
  const texts = { summary, cause, help, runbook: runbookOf(code) };
  const json = { id, status, code, severity, ...texts, nodes, resources, since, ...acknowledged };
  if (resolvedMs === undefined) return json;
  const durationSeconds = Math.round(durationMs(incident) / 1000);
  return { ...json, resolved: new Date(resolvedMs).toISOString(), durationSeconds };
}

/** Returns a word that identifies the cluster, for a receiver that gets the incidents of several. */
export function clusterKeyOf({ cluster, clusterUuid }: AlertMessage): string {
  return (clusterUuid ?? cluster).replace(/[^\w-]/g, '-').slice(0, MAX_CLUSTER_KEY_CHARS);
}

/** Truncates a string to at most `maxChars`, including the ellipsis, without splitting a surrogate pair. */
export function shortened(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${text.slice(0, maxChars - 3).replace(/\p{Cs}$/u, '')}...`;
}

/** The start and the end may come from the clocks of different nodes, so their difference can be negative. */
function durationMs({ sinceMs, resolvedMs = Date.now() }: Incident): number {
  return Math.max(0, resolvedMs - sinceMs);
}
