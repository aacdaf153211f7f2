import {
  headlineOf,
  levelOf,
  type Problem,
  problemsOf,
  type ResourceReport,
  type StatusReport,
  sentenceOf,
} from '@holdfast/client';
import {
  commandOf,
  countServices,
  explanationOf,
  isUnheard,
  listed,
  proseOf,
  ticketStateText,
} from '@holdfast/health';
import { formatAge } from '@holdfast/model';
import { instantText } from '@holdfast/protocol';
import { nodeNames } from './fold-nodes.ts';
import { instancesOf } from './resource-state.ts';
import type { Paint } from './terminal-colours.ts';
import { wrapText } from './wrap-text.ts';

export interface BriefFormat {
  readonly paint: Paint;
  /** The current time in epoch milliseconds, used to compute ages. */
  readonly nowMs: number;
  /** Maximum line length in characters. */
  readonly width: number;
}

/** Maximum number of problems listed. The rest are only counted, so that the status stays short. */
const MAX_PROBLEMS = 8;
/** Maximum number of running resources whose nodes are listed. */
const MAX_PLACEMENTS = 20;
/** Maximum number of tickets listed. */
const MAX_TICKETS = 5;

/** Formats the brief status: overall health, problems and suggested fixes, and where resources run if they are few. */
export function formatBrief(status: StatusReport, format: BriefFormat): string[] {
  const problems = problemsOf(status);
  const shown = problems.slice(0, MAX_PROBLEMS);
  const left = problems.length - shown.length;
  return [
    ...formatHeadline(status, problems, format),
    ...(problems.length > 0 ? [''] : []),
    ...shown.flatMap((each) => formatProblem(each, format)),
    ...(left > 0 ? [`  and ${left} more: holdfast status --all`] : []),
    '',
    ...formatPlacement(status, format),
    ...formatTickets(status, format),
    ...formatRest(status, format),
  ];
}

function formatTickets({ tickets = [], quorate }: StatusReport, { nowMs, width }: BriefFormat): string[] {
  // Without quorum the last known state of a ticket may be wrong.
  if (!quorate) return [];
  const lines = tickets
    .slice(0, MAX_TICKETS)
    .map((each) => `Ticket ${each.id}: ${ticketStateText(each, (atMs) => timeText(atMs, nowMs))}`);
  if (tickets.length > MAX_TICKETS) lines.push(`and ${tickets.length - MAX_TICKETS} more tickets`);
  return lines.flatMap((line) => wrapText(line, width, '  '));
}

/** Formats the summary sentence at the top of the status. */
export function formatHeadline(
  status: StatusReport,
  problems: readonly Problem[],
  { paint, width }: BriefFormat,
): string[] {
  const level = levelOf(problems);
  const colour = level === 'well' ? paint.good : level === 'warning' ? paint.warn : paint.bad;
  return wrapText(headlineOf(status), width).map((line) => colour(line));
}

function formatProblem(problem: Problem, { paint, nowMs, width }: BriefFormat): string[] {
  const { level, subjects, sinceMs, atMs, remedy, needsQuorum } = problem;
  const cause = explanationOf(problem);
  // A complete sentence ends with the lead-in to its command, so that the command can be copied from its own line.
  const isLedIn = subjects.length === 0 && remedy !== undefined;
  const help = isLedIn
    ? `${needsQuorum ? 'after quorum is restored: ' : ''}${commandOf(remedy)}`
    : problem.help;
  const timeMs = sinceMs ?? atMs;
  const when =
    timeMs === undefined
      ? ''
      : ` ${sinceMs === undefined ? 'at' : 'since'} ${clockTime(timeMs, nowMs)} (${formatAge(nowMs - timeMs)})`;
  const sentence = `${subjects.length === 0 ? localProse(problem, nowMs) : sentenceOf(problem)}${when}`;
  const mark = level === 'critical' ? paint.bad('!') : level === 'warning' ? paint.warn('!') : '-';
  const [first = '', ...more] = wrapText(sentence, width - 2);
  return [
    `${mark} ${first}`,
    ...more.map((line) => `  ${line}`),
    ...(cause === undefined ? [] : wrapText(cause, width - 4).map((line) => `    ${line}`)),
    ...(help === undefined ? [] : [`    ${paint.dim('>')} ${help}`]),
  ];
}

/** Lists where each resource runs if all are healthy. Resources with the same placement share a line. */
function formatPlacement(status: StatusReport, { width }: BriefFormat): string[] {
  const { services, wanted, well } = countServices(status);
  const running = services.filter(({ nodes }) => nodes.length > 0);
  const isHealthy = status.quorate && !isUnheard(status) && well === wanted;
  if (!isHealthy || running.length === 0 || running.length > MAX_PLACEMENTS) return [];
  const byPlacement = Map.groupBy(running, (each) => {
    const places = instancesOf(each).map(({ node, role }) =>
      role === 'Promoted' ? `${node} (promoted)` : node,
    );
    return JSON.stringify([...new Set(places)]);
  });
  const lines = [...byPlacement].map(
    ([places, all]) => `${all.map(markedId).join(', ')} on ${placesText(JSON.parse(places))}`,
  );
  return [...lines.flatMap((line) => wrapText(line, width, '  ')), ''];
}

function markedId({ id, guarantee }: ResourceReport): string {
  return guarantee === 'availability' ? `${id} (availability)` : id;
}

function placesText(places: readonly string[]): string {
  const promoted = places.filter((each) => each.endsWith(' (promoted)'));
  const all = nodeNames(places, ', ');
  // A list that is cut short must still name the promoted instances.
  return promoted.every((each) => all.includes(each))
    ? all
    : nodeNames([...new Set([...promoted, ...places])], ', ');
}

function formatRest(status: StatusReport, { paint, width }: BriefFormat): string[] {
  const { nodes, leader, transition, ageMs, quorate } = status;
  const online = nodes
    .filter(({ state }) => state === 'online')
    .map(({ name, witness }) => (witness ? `${name} (witness)` : name));
  const { services, well, disabled, copies } = countServices(status);
  const names = online.length === 0 ? '' : `: ${listed(online, 12)}`;
  const leaderNote = leader === null ? '' : `; leader: ${leader}`;
  const members = `${online.length} of ${nodes.length} nodes online${names}${leaderNote}`;
  const waiting = services.filter((each) => each.awaitsTicket !== undefined && !each.disabled).length;
  const facts = [
    quorate && well > 0 && copies > well ? `${copies} instances running` : '',
    disabled > waiting ? `${disabled - waiting} disabled` : '',
    waiting > 0 ? `${waiting} waiting for a ticket` : '',
    transition?.state === 'running'
      ? `transition in progress: ${transition.done} of ${transition.done + transition.pending} actions done`
      : '',
    ageMs !== null && ageMs >= 5000 ? `last update from a leader ${formatAge(ageMs)} ago` : '',
  ].filter(Boolean);
  return [
    ...wrapText(members, width, '  '),
    ...(facts.length > 0 ? wrapText(facts.join('; '), width, '  ') : []),
    paint.dim('Details: holdfast status --all'),
  ];
}

/** Returns the sentences of a problem, with the times that its warning lists as local times. */
function localProse(problem: Problem, nowMs: number): string {
  return (problem.warning?.timesMs ?? []).reduce(
    (text, atMs) => text.replaceAll(instantText(atMs), timeText(atMs, nowMs)),
    proseOf(problem.text, problem),
  );
}

/** Formats a local time with its distance from now. */
function timeText(atMs: number, nowMs: number): string {
  const distance = atMs > nowMs ? `in ${formatAge(atMs - nowMs)}` : formatAge(nowMs - atMs);
  return `${clockTime(atMs, nowMs)} (${distance})`;
}

/** Formats a local time of day, with the date if it is 20 hours or more from now. */
function clockTime(atMs: number, nowMs: number): string {
  const at = new Date(atMs);
  const two = (number: number): string => String(number).padStart(2, '0');
  const time = `${two(at.getHours())}:${two(at.getMinutes())}`;
  if (Math.abs(nowMs - atMs) < 20 * 3_600_000) return `${time}:${two(at.getSeconds())}`;
  return `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${time}`;
}
