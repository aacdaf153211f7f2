import { type HistoryEvent, isTypedEvent, type TypedEvent } from '@holdfast/protocol';
import { durationText, eventText, isFoundRunning } from './event-text.ts';
import { resourceMoves } from './resource-moves.ts';

/** An incident: a triggering event and all of its consequences until the cluster was idle again. */
export interface Story {
  /** The id for `holdfast history show`: that of the first transition, or else of the first event. */
  readonly id: string;
  readonly atMs: number;
  readonly endMs: number;
  /** `fault`: something failed. `change`: an operator request or a transition. `note`: informational. */
  readonly level: 'fault' | 'change' | 'note';
  /** Descriptions of the causes, earliest first. */
  readonly causes: readonly string[];
  /** Short descriptions of the actions that the cluster took. */
  readonly effects: readonly string[];
  readonly events: readonly HistoryEvent[];
}

/** A history filter. An event must match one name from each non-empty list. */
export interface Subject {
  readonly resources: readonly string[];
  readonly nodes: readonly string[];
}

/** Gap after which an event starts a new incident, unless a transition is running. Milliseconds. */
const IDLE_GAP_MS = 2_000;
/** The longer gap allowed after a `TRIGGER_EVENTS` event, whose consequences can be slow. Milliseconds. */
const TRIGGER_GAP_MS = 15_000;
const TRIGGER_EVENTS: ReadonlySet<string> = new Set(['leader-changed', 'booted', 'member-lost']);
/** Time after which a transition with no recorded end is assumed to have finished. Milliseconds. */
const MAX_TRANSITION_MS = 20 * 60_000;

const FAULTS: ReadonlySet<string> = new Set([
  'member-lost',
  'running-twice',
  'process-ended',
  'fenced-alive',
  'tie-unbroken',
  'sole-voter',
  'member-outdated',
]);
/** Maximum number of effects listed per incident; `history show` prints all of them. */
const MAX_EFFECTS = 8;

/** Groups events into incidents, oldest first. */
export function storiesOf(events: readonly HistoryEvent[]): Story[] {
  const stories: HistoryEvent[][] = [];
  let openTransitions: Map<string, number> = new Map();
  let untilMs = Number.NEGATIVE_INFINITY;
  // Once a transition has finished, an operator request starts a new incident, however soon it follows.
  let hasSettled = false;
  // After a cluster stop, no node logs the end of open transitions, so the next boot starts a new incident.
  let hasStoppedAll = false;
  for (const event of deduplicated(events)) {
    for (const [transition, sinceMs] of openTransitions)
      if (event.atMs - sinceMs > MAX_TRANSITION_MS) openTransitions.delete(transition);
    const story = stories.at(-1);
    const isSame =
      openTransitions.size > 0 || (event.atMs <= untilMs && !(hasSettled && isOperatorRequest(event)));
    if (story && isSame && !(hasStoppedAll && event.event === 'booted')) story.push(event);
    else {
      stories.push([event]);
      openTransitions = new Map();
      hasSettled = false;
      hasStoppedAll = false;
    }
    untilMs = event.atMs + (TRIGGER_EVENTS.has(event.event) ? TRIGGER_GAP_MS : IDLE_GAP_MS);
    if (!isTypedEvent(event)) continue;
    if (event.event === 'audit' && event.fields.action === 'stop-all') hasStoppedAll = true;
    // A new leader does not continue its predecessor's transitions.
    if (event.event === 'leader-changed') openTransitions.clear();
    if (event.event === 'transition') openTransitions.set(event.fields.transition, event.atMs);
    if (event.event === 'transition-ended') {
      openTransitions.delete(event.fields.transition);
      hasSettled = true;
    }
  }
  return stories.map(storyOf);
}

/** Sorts events and keeps one `leader-changed` per term, dropping those that name no leader. */
function deduplicated(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const terms = new Set<number>();
  return inOrder(events).filter((event) => {
    if (!isTypedEvent(event) || event.event !== 'leader-changed') return true;
    const { leader, term } = event.fields;
    if (leader === null || terms.has(term)) return false;
    terms.add(term);
    return true;
  });
}

/** Sorts events by time, but replicated log entries by index, because node clocks differ. */
function inOrder(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const placed = events.map((event) => {
    const { index } = event.fields;
    return { event, atMs: event.atMs, index: typeof index === 'number' ? index : undefined };
  });
  let newestMs = 0;
  const logged = placed.filter(({ index }) => index !== undefined);
  for (const each of logged.sort((one, other) => (one.index ?? 0) - (other.index ?? 0))) {
    newestMs = Math.max(newestMs, each.atMs);
    each.atMs = newestMs;
  }
  return placed
    .sort((one, other) => one.atMs - other.atMs || (one.index ?? 0) - (other.index ?? 0))
    .map(({ event }) => event);
}

function storyOf(events: readonly HistoryEvent[]): Story {
  const typed: readonly TypedEvent[] = events.flatMap((event) => (isTypedEvent(event) ? [event] : []));
  const first = events[0] as HistoryEvent;
  const firstTransition = typed.find((each) => each.event === 'transition');
  const triggers = typed.filter((each) => isFault(each) || isOperatorRequest(each));
  const admitted = typed.filter(({ event }) => event === 'member-admitted');
  const causes = [...new Set((triggers.length > 0 ? triggers : admitted).map(eventText))];
  const hasFault = typed.some(isFault);
  return {
    id: firstTransition?.event === 'transition' ? firstTransition.fields.transition : first.id,
    atMs: first.atMs,
    endMs: events.reduce((most, { atMs }) => Math.max(most, atMs), 0),
    level: hasFault ? 'fault' : triggers.length > 0 || firstTransition ? 'change' : 'note',
    causes: causes.length > 0 ? causes : reasonsOf(firstTransition, first),
    effects: effectsOf(typed, first.atMs),
    events,
  };
}

function isFault(event: TypedEvent): boolean {
  if (event.event !== 'operation-ended') return FAULTS.has(event.event);
  return event.fields.failed && !isFoundRunning(event.fields);
}

/** Returns whether an audit event is an operator request, as opposed to an automatic action. */
function isOperatorRequest(event: HistoryEvent | TypedEvent): boolean {
  if (!isTypedEvent(event) || event.event !== 'audit') return false;
  return event.fields.host !== undefined || event.fields.version !== undefined;
}

/** Returns the first transition's causes, for an incident that has no triggering event. */
function reasonsOf(firstTransition: TypedEvent | undefined, first: HistoryEvent): readonly string[] {
  const causes = firstTransition?.event === 'transition' ? firstTransition.fields.causes : [];
  return causes.length > 0 ? causes : [eventText(first)];
}

function effectsOf(typed: readonly TypedEvent[], startMs: number): string[] {
  const effects = typed.flatMap(effectOf);
  const byTransition = new Map<string | null, Extract<TypedEvent, { event: 'operation-ended' }>[]>();
  for (const event of typed) {
    if (event.event !== 'operation-ended' || event.fields.failed) continue;
    const { transition } = event.fields;
    byTransition.set(transition, [...(byTransition.get(transition) ?? []), event]);
  }
  for (const operations of byTransition.values()) {
    const moves = resourceMoves(operations.map(({ fields }) => fields));
    const lastMs = operations.at(-1)?.atMs ?? startMs;
    if (moves.length > 0)
      effects.push(`${moves.join('; ')} (${durationText(lastMs - startMs)} into the incident)`);
  }
  const more = effects.length - MAX_EFFECTS;
  return more > 0
    ? [...effects.slice(0, MAX_EFFECTS), `and ${more} more step${more === 1 ? '' : 's'}`]
    : effects;
}

function effectOf(event: TypedEvent): string[] {
  if (event.event === 'leader-changed') return [eventText(event)];
  if (event.event === 'fencing-failed')
    return [`fencing of ${event.fields.target} FAILED: ${event.fields.reason}`];
  if (event.event !== 'fence-run-ended') return [];
  const { target, device, action, ok, tookMs, output } = event.fields;
  const verb = action === 'on' ? 'unfence' : 'fence';
  const after = durationText(tookMs);
  if (ok) return [`${target} was ${verb}d by ${device} in ${after}`];
  const lastOutput = output === '' ? '' : `: ${output.split('\n').at(-1)}`;
  return [`${device} FAILED to ${verb} ${target} after ${after}${lastOutput}`];
}

/** Returns whether an event mentions one of the resources (or its instances) and one of the nodes. */
export function isAbout(event: HistoryEvent, { resources, nodes }: Subject): boolean {
  if (resources.length === 0 && nodes.length === 0) return true;
  const text = JSON.stringify([event.fields, event.message]);
  return [resources, nodes].every(
    (all) => all.length === 0 || all.some((name) => wholeName(name).test(text)),
  );
}

/** Builds a regular expression for a whole name: `web` matches in `web:1` but not in `web-backup`. */
function wholeName(name: string): RegExp {
  const escaped = name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`(^|[^\\w.-])${escaped}($|[^\\w.-]|\\.($|[^\\w]))`);
}
