import { resourceIdOf } from '@holdfast/model';
import { type HistoryEvent, wholeName } from '@holdfast/protocol';
import { durationText } from '@holdfast/text';
import { groupEvents } from './event-groups.ts';
import { CLUSTER_EVENTS, isFault, isOperatorRequest, known, NODE_EVENTS } from './event-kinds.ts';
import { oneElectionPerTerm, primaryEvents } from './event-order.ts';
import { eventText, stopRemarkOf } from './event-text.ts';
import { QuorumLosses } from './quorum-losses.ts';
import { foldRepeats, type Line, lineOf, repeatKey } from './repeats.ts';
import { resourceMoves } from './resource-moves.ts';

/** An entry of the history: a triggering event and its consequences. */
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
  /**
   * How often the entry occurred; absent if once. The times and `events` cover all occurrences, and `id`, `causes` and
   * `effects` are those of the latest.
   */
  readonly repeats?: number;
}

/** A history filter. An event must match one name from each non-empty list. */
export interface Subject {
  readonly resources: readonly string[];
  readonly nodes: readonly string[];
}

/** An entry, and a key that is equal for its repetitions. */
interface Occurrence {
  readonly story: Story;
  readonly key: string;
}

/** Maximum number of effects listed per entry; `history show` prints all of them. */
const MAX_EFFECTS = 8;
/** Maximum pause between repetitions that other entries interrupt. It exceeds the longest pause between retries. */
const REPEAT_GAP_MS = 20 * 60_000;

/**
 * Groups events into entries, oldest first.
 * @param options.isFolded whether the repetitions of an entry become one entry; true by default
 */
export function storiesOf(
  events: readonly HistoryEvent[],
  { isFolded = true }: { readonly isFolded?: boolean } = {},
): Story[] {
  const sorted = primaryEvents(events);
  const quorum = new QuorumLosses(sorted);
  const all = groupEvents(oneElectionPerTerm(sorted), quorum).map((group) => occurrenceOf(group, quorum));
  return isFolded ? foldStories(all) : all.map(({ story }) => story);
}

function foldStories(occurrences: readonly Occurrence[]): Story[] {
  const runs: Story[][] = [];
  const newestRun = new Map<string, Story[]>();
  let previousKey: string | undefined;
  for (const { story, key } of occurrences) {
    const run = newestRun.get(key);
    const pauseMs = story.atMs - (run?.at(-1)?.endMs ?? 0);
    if (run && (key === previousKey || pauseMs <= REPEAT_GAP_MS)) run.push(story);
    else {
      const next = [story];
      runs.push(next);
      newestRun.set(key, next);
    }
    previousKey = key;
  }
  return runs.map((run) => {
    const [first, last] = [run[0] as Story, run.at(-1) as Story];
    if (run.length === 1) return first;
    // Among the retries of a fencing are transitions that only wait, and do not say why it fails.
    const latest = run.findLast(({ level }) => level === 'fault') ?? last;
    return {
      ...latest,
      atMs: first.atMs,
      endMs: last.endMs,
      events: run.flatMap(({ events }) => events),
      repeats: run.length,
    };
  });
}

function occurrenceOf(events: readonly HistoryEvent[], quorum: QuorumLosses): Occurrence {
  const first = events[0] as HistoryEvent;
  const transition = events.find(({ event }) => event === 'transition');
  const triggers = linesOf(triggersOf(events, quorum), quorum);
  const causes = triggers.length > 0 ? triggers : otherCauses(events, transition, quorum);
  const causeKeys = new Set(causes.map(({ key }) => key));
  const effectsOf = (list: readonly HistoryEvent[]) =>
    list.flatMap((event) => effectOf(event, quorum)).filter(({ key }) => !causeKeys.has(key));
  const clusterEffects = effectsOf(events.filter(({ event }) => event !== 'member-admitted'));
  const moves = movesOf(events);
  // A fenced node usually returns after the failover, so its return is listed last.
  const returns = effectsOf(events.filter(({ event }) => event === 'member-admitted'));
  const effects = foldRepeats([...clusterEffects, ...moves, ...returns]);
  const more = effects.length - MAX_EFFECTS;
  const hasFault = events.some((event) => isFault(event) || event.event === 'fencing-failed');
  const story: Story = {
    id: transition ? String(transition.fields.transition) : first.id,
    atMs: first.atMs,
    endMs: events.reduce((most, { atMs }) => Math.max(most, atMs), 0),
    level: hasFault ? 'fault' : triggers.length > 0 || transition ? 'change' : 'note',
    causes: foldRepeats(causes),
    effects:
      more > 0
        ? [...effects.slice(0, MAX_EFFECTS), `and ${more} more step${more === 1 ? '' : 's'}`]
        : effects,
    events,
  };
  // A retry may visit the nodes in another order, so only the moves that follow a change of the cluster are compared.
  const work = events.some(({ event }) => event === 'member-lost' || CLUSTER_EVENTS.has(event))
    ? [...clusterEffects, ...moves, ...returns].map(({ key }) => key)
    : events.flatMap(({ fields }) =>
        typeof fields.resource === 'string' ? [resourceIdOf(fields.resource)] : [],
      );
  const keys = new Set([story.level, ...causeKeys, ...work]);
  const retried = triggers.length === 0 ? retriedFencing(events) : undefined;
  return { story, key: retried ?? [...keys].sort().join('\n') };
}

/** Returns a key for an entry that only tries in vain to fence the same nodes, whatever has woken the cluster up. */
function retriedFencing(events: readonly HistoryEvent[]): string | undefined {
  const targets = events.flatMap((event) => {
    const typed = known(event);
    const steps = typed?.event === 'transition' ? typed.fields.steps : [];
    return steps.flatMap(({ operation, node }) => (operation === 'stonith' ? node : []));
  });
  const isAttempt = ({ event, fields }: HistoryEvent) =>
    event === 'fencing' || event === 'fencing-failed' || (event === 'fence-run-ended' && fields.ok === false);
  const hasEffect = events.some(
    (each) =>
      each.event === 'operation-ended' ||
      NODE_EVENTS.has(each.event) ||
      (CLUSTER_EVENTS.has(each.event) && !isAttempt(each)),
  );
  return targets.length === 0 || hasEffect ? undefined : `fencing ${[...new Set(targets)].sort().join(' ')}`;
}

/** Returns the faults and requests of an entry. The loss of a node is not listed again if the node was the leader. */
function triggersOf(events: readonly HistoryEvent[], quorum: QuorumLosses): HistoryEvent[] {
  const triggers = events.filter((event) => isFault(event) || isOperatorRequest(event));
  const leaders = new Set(
    triggers.flatMap((each) =>
      each.event === 'leader-lost' && quorum.textOf(each) ? [each.fields.leader] : [],
    ),
  );
  return triggers.filter(
    ({ event, fields }) => event !== 'member-lost' || fields.unsafe === true || !leaders.has(fields.node),
  );
}

/** Returns the causes of an entry that has no fault and no request. */
function otherCauses(
  events: readonly HistoryEvent[],
  transition: HistoryEvent | undefined,
  quorum: QuorumLosses,
): Line[] {
  const first = events[0] as HistoryEvent;
  const changes = events.filter(({ event }) => event === 'member-admitted' || event === 'member-left');
  if (changes.some(({ event }) => event === 'member-admitted')) return linesOf(changes, quorum);
  const typed = transition && known(transition);
  // An audit record says more than the cause that it becomes, such as "ticket main changed".
  if (first.event !== 'audit' && typed?.event === 'transition' && typed.fields.causes.length > 0)
    return typed.fields.causes.map((text) => ({ text, key: repeatKey(text), atMs: first.atMs }));
  return [lineOf(first, eventText(first))];
}

function linesOf(events: readonly HistoryEvent[], quorum: QuorumLosses): Line[] {
  return events.flatMap((event) => {
    const text = quorum.textOf(event);
    return text === null ? [] : [lineOf(event, text)];
  });
}

/** Returns what each transition did to the resources. */
function movesOf(events: readonly HistoryEvent[]): Line[] {
  const startMs = events[0]?.atMs ?? 0;
  const operations = events.flatMap((event) => {
    const typed = known(event);
    return typed?.event === 'operation-ended' && !typed.fields.failed ? [typed] : [];
  });
  return [...Map.groupBy(operations, ({ fields }) => fields.transition).values()].flatMap((own) => {
    const key = resourceMoves(own.map(({ fields }) => fields)).join('; ');
    const atMs = own.at(-1)?.atMs ?? startMs;
    return key === '' ? [] : [{ text: `${key} (after ${durationText(atMs - startMs)})`, key, atMs }];
  });
}

function effectOf(event: HistoryEvent, quorum: QuorumLosses): Line[] {
  const typed = known(event);
  if (typed?.event === 'leader-changed' || typed?.event === 'member-admitted')
    return linesOf([event], quorum);
  if (typed?.event === 'quorum-reached' && quorum.beginningOf(event)) return linesOf([event], quorum);
  const remark = typed?.event === 'operation-ended' && stopRemarkOf(typed.fields);
  if (remark) return [lineOf(event, remark)];
  if (typed?.event === 'fencing-failed')
    return [lineOf(event, `fencing of ${typed.fields.target} FAILED: ${typed.fields.reason}`)];
  // A watchdog has no agent run that would show the fencing.
  if (
    typed?.event === 'watchdog-expired' ||
    (typed?.event === 'fenced' && typed.fields.device === 'watchdog')
  )
    return linesOf([event], quorum);
  if (typed?.event !== 'fence-run-ended') return [];
  const { target, device, action, isPowerOn, ok, tookMs, output } = typed.fields;
  // The return of the node shows that it was switched on.
  if (isPowerOn && ok) return [];
  const verb = isPowerOn ? 'switch on' : action === 'on' ? 'unfence' : 'fence';
  const after = durationText(tookMs);
  if (ok) return [lineOf(event, `${target} was ${verb}d by ${device} in ${after}`)];
  const lastOutput = output === '' ? '' : `: ${output.split('\n').at(-1)}`;
  return [lineOf(event, `${device} FAILED to ${verb} ${target} after ${after}${lastOutput}`)];
}

/** Returns whether an event mentions one of the resources (or its instances) and one of the nodes. */
export function isAbout(event: HistoryEvent, { resources, nodes }: Subject): boolean {
  if (resources.length === 0 && nodes.length === 0) return true;
  const text = JSON.stringify([event.fields, event.message]);
  return [resources, nodes].every(
    (all) => all.length === 0 || all.some((name) => wholeName(name).test(text)),
  );
}
