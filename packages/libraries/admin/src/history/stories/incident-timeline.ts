import { bundleOfPart, resourceIdOf } from '@holdfast/model';
import type { HistoryEvent, Incident } from '@holdfast/protocol';
import { groupEvents } from './event-groups.ts';
import { CLUSTER_EVENTS, isFault, isOperatorRequest, known, NODE_EVENTS } from './event-kinds.ts';
import { oneElectionPerTerm, primaryEvents } from './event-order.ts';
import { QuorumLosses } from './quorum-losses.ts';
import { lineOf, repeatKey } from './repeats.ts';

/** An event of an incident, together with its repetitions. */
export interface TimelineLine {
  /** The id of the first event, for `holdfast history show`. */
  readonly id: string;
  readonly atMs: number;
  /** The time of the last repetition. */
  readonly endMs: number;
  readonly text: string;
  readonly isFault: boolean;
  /** How often the event occurred; absent if once. */
  readonly repeats?: number;
}

/** The output of a failed operation or of a fence agent. For a systemd unit it includes the unit's journal lines. */
export interface AgentOutput {
  /** The operation, such as `start of web` or `reboot of n2 by ipmi`. */
  readonly operation: string;
  /** The nodes on which the agent printed this. */
  readonly nodes: readonly string[];
  /** The time and the text of the latest run. */
  readonly atMs: number;
  readonly output: string;
  /** The number of runs with the same output; absent if one. */
  readonly repeats?: number;
}

/** What the history recorded about an incident. */
export interface IncidentTimeline {
  readonly timeline: readonly TimelineLine[];
  readonly outputs: readonly AgentOutput[];
}

/** How long before an incident its trigger is looked for. Milliseconds. */
const LEAD_MS = 60_000;

/**
 * Selects the events about an incident's nodes and resources, quorum, the leader, fencing and operator commands.
 * @param events should begin well before the incident, because an entry that leads up to it is included as a whole
 */
export function timelineOf(events: readonly HistoryEvent[], incident: Incident): IncidentTimeline {
  const sorted = primaryEvents(events);
  const quorum = new QuorumLosses(sorted);
  const resources = new Set(incident.resources.map(resourceIdOf));
  const nodes = new Set<unknown>(incident.nodes);
  const isOwn = ({ fields, from }: HistoryEvent): boolean => {
    if (typeof fields.resource !== 'string') return false;
    if (resources.size > 0)
      return (
        resources.has(resourceIdOf(fields.resource)) || resources.has(bundleOfPart(fields.resource) ?? '')
      );
    return nodes.size === 0 || nodes.has(from) || incident.code === 'NO_QUORUM';
  };
  const lost = new Set<unknown>();
  const chosen = new Set<HistoryEvent>();
  for (const group of groupEvents(oneElectionPerTerm(sorted), quorum)) {
    if (group.every(({ atMs }) => atMs < incident.sinceMs - LEAD_MS)) continue;
    // The loss of another node matters if it led to operations on the incident's resources.
    const isInvolved = group.some(isOwn) || incident.code === 'NO_QUORUM';
    for (const event of group) {
      const { node } = event.fields;
      const isReturn = event.event === 'member-admitted' && lost.delete(node);
      const isOfNode = NODE_EVENTS.has(event.event) && (isInvolved || isReturn || nodes.has(node));
      if (isOfNode && event.event === 'member-lost') lost.add(node);
      if (isOfNode || isOwn(event) || CLUSTER_EVENTS.has(event.event) || isOperatorRequest(event))
        chosen.add(event);
    }
  }
  const wanted = sorted.filter((event) => chosen.has(event));
  return { timeline: linesOf(wanted, quorum), outputs: outputsOf(wanted) };
}

/** Folds repeated events. A command starts the count again, so that its outcome is listed after it. */
function linesOf(events: readonly HistoryEvent[], quorum: QuorumLosses): TimelineLine[] {
  const lines: TimelineLine[] = [];
  const positions = new Map<string, number>();
  for (const event of events) {
    const text = quorum.textOf(event);
    if (text === null) continue;
    const { key, atMs } = lineOf(event, text);
    if (isOperatorRequest(event) && !positions.has(key)) positions.clear();
    const position = positions.get(key) ?? lines.length;
    const earlier = lines[position];
    positions.set(key, position);
    lines[position] = earlier
      ? { ...earlier, endMs: atMs, repeats: (earlier.repeats ?? 1) + 1 }
      : { id: event.id, atMs, endMs: atMs, text, isFault: hasFailed(event) };
  }
  return lines;
}

function hasFailed(event: HistoryEvent): boolean {
  return isFault(event) || event.event === 'fencing-failed' || event.fields.ok === false;
}

function outputsOf(events: readonly HistoryEvent[]): AgentOutput[] {
  const runs = events.flatMap((event) => {
    const operation = operationOf(event);
    const { output } = event.fields;
    if (operation === undefined || typeof output !== 'string' || output === '') return [];
    const key = repeatKey(`${operation}\n${output.replaceAll(event.from, '')}`);
    return [{ operation, node: event.from, atMs: event.atMs, output, key }];
  });
  return [...Map.groupBy(runs, ({ key }) => key).values()].map((same) => {
    const { operation, atMs, output } = same.at(-1) as (typeof runs)[number];
    const nodes = [...new Set(same.map(({ node }) => node))].sort();
    return { operation, nodes, atMs, output, ...(same.length > 1 ? { repeats: same.length } : {}) };
  });
}

/** Names the operation of an event whose output is of interest. */
function operationOf(event: HistoryEvent): string | undefined {
  const typed = known(event);
  if (typed?.event === 'fence-run-ended')
    return `${typed.fields.action} of ${typed.fields.target} by ${typed.fields.device}`;
  if (typed?.event !== 'operation-ended' || !typed.fields.failed) return undefined;
  return `${typed.fields.operation} of ${typed.fields.resource}`;
}
