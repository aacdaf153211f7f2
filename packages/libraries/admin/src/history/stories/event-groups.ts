import { resourceIdOf } from '@holdfast/model';
import {
  type AuditKind,
  type CauseType,
  decodeAuditAction,
  type EventFields,
  type HistoryEvent,
} from '@holdfast/protocol';
import { CLUSTER_EVENTS, isFault, isOperatorRequest, known, NODE_EVENTS } from './event-kinds.ts';
import type { QuorumLosses } from './quorum-losses.ts';

/** Time for which an entry accepts related events while none of its transitions is running. Milliseconds. */
const IDLE_GAP_MS = 2_000;
/** The longer time after an event whose consequences can be slow, such as an election. Milliseconds. */
const TRIGGER_GAP_MS = 15_000;
const SLOW_TRIGGERS: ReadonlySet<string> = new Set([
  'leader-changed',
  'leader-lost',
  'quorum-lost',
  'booted',
  'member-lost',
]);
/** Time after which a transition with no recorded end is assumed to have finished. Milliseconds. */
const MAX_TRANSITION_MS = 20 * 60_000;
/** Maximum number of entries that wait for a transition. The limit keeps the grouping linear. */
const MAX_WAITING = 50;

/** The audit actions that change which nodes are in the cluster. A change of address does not. */
const MEMBERSHIP_ACTIONS: ReadonlySet<AuditKind> = new Set([
  'stopAll',
  'fenceRequest',
  'fenced',
  'confirmFenced',
  'joined',
  'removed',
]);

/** The events of one entry. */
interface Group {
  readonly kind: 'membership' | 'failure' | 'request' | 'timer' | 'note';
  readonly events: HistoryEvent[];
  /** The resources whose monitor has failed in this entry. */
  readonly failed: Set<string>;
  /** The resources on which its transitions have acted. */
  readonly operated: Set<string>;
  /** The number of its transitions that are running. */
  running: number;
  lastMs: number;
  untilMs: number;
  /** Whether one of its transitions has ended, and whether the newest did all of its actions. */
  hasSettled: boolean;
  isComplete: boolean;
}

/** The entries that a transition works for. An operation belongs to the one that concerns its resource, or to `main`. */
interface Owners {
  readonly main: Group;
  readonly all: ReadonlySet<Group>;
}

/** Splits sorted events into the entries of the history, by their transitions, causes and subjects. */
export function groupEvents(events: readonly HistoryEvent[], quorum: QuorumLosses): HistoryEvent[][] {
  return new EventGrouper(events, quorum).groups.map((group) => group.events);
}

/** Whether a database agent reports that it has moved or rewound data, which must not be hidden in another entry. */
function isRepair({ changes }: EventFields['attributes']): boolean {
  return Object.entries(changes).some(([name, value]) => name.startsWith('repair-of-') && value !== null);
}

class EventGrouper {
  readonly groups: Group[] = [];
  readonly #quorum: QuorumLosses;
  /** The `transition` events, by transition id. */
  readonly #announced = new Map<string, HistoryEvent>();
  readonly #groupOf = new Map<HistoryEvent, Group>();
  readonly #owners = new Map<string, Owners>();
  readonly #running = new Set<string>();
  /** The entries with an event that still calls for a transition, oldest first, each with the newest such event. */
  readonly #waiting = new Map<Group, HistoryEvent>();
  /** The newest entry that concerns each resource. */
  readonly #byResource = new Map<string, Group>();
  /** The entry of each node that is without quorum. The node stops its resources without a transition. */
  readonly #withoutQuorum = new Map<string, Group>();
  readonly #newest = new Map<Group['kind'], Group>();
  /** The main entry of the newest transition. */
  #previous: Group | undefined;
  #lastRequest: HistoryEvent | undefined;
  /** When a transition was last announced, and when one last ended. */
  #beganMs = 0;
  #endedMs = 0;
  #hasStoppedAll = false;
  #nowMs = 0;

  constructor(events: readonly HistoryEvent[], quorum: QuorumLosses) {
    this.#quorum = quorum;
    for (const event of events)
      if (event.event === 'transition') this.#announced.set(String(event.fields.transition), event);
    for (const event of events) {
      this.#nowMs = event.atMs;
      if (!this.#groupOf.has(event)) this.#take(event);
    }
  }

  #take(event: HistoryEvent): void {
    const typed = known(event);
    if (CLUSTER_EVENTS.has(event.event) || NODE_EVENTS.has(event.event)) this.#takeMembership(event);
    else if (typed?.event === 'audit') this.#takeAudit(event, typed.fields);
    else if (typed?.event === 'transition') this.#begin(event, typed.fields);
    else if (typed?.event === 'transition-ended') this.#end(event, typed.fields);
    else if (typed?.event === 'operation-ended') this.#takeOperation(event, typed.fields);
    else if (typed?.event === 'attributes' && isRepair(typed.fields)) this.#add(this.#create('note'), event);
    else if (typed?.event === 'attributes') this.#takeSideEffect(event);
    else if (typeof event.fields.resource === 'string') this.#takeLocal(event, event.fields.resource);
    else this.#add(this.#create('note'), event);
  }

  #takeMembership(event: HistoryEvent): void {
    const { event: name, from } = event;
    if (name === 'quorum-reached' || name === 'booted') this.#withoutQuorum.delete(from);
    const beginning = this.#quorum.beginningOf(event);
    const ofLoss = beginning && this.#groupOf.get(beginning);
    if (name === 'quorum-reached' && ofLoss) {
      // The return may be hours later, so it does not reopen the entry for other events.
      ofLoss.events.push(event);
      return;
    }
    if (name === 'quorum-reached' && this.#quorum.textOf(event) === null) return;
    // A new leader does not continue its predecessor's transitions.
    if (name === 'leader-changed') for (const id of this.#running) this.#finish(id);
    // After a cluster stop, no node logs the end of the last transition.
    const isRestart = this.#hasStoppedAll && name === 'booted';
    if (isRestart) this.#hasStoppedAll = false;
    const current = isRestart ? undefined : (ofLoss ?? this.#active(this.#newest.get('membership')));
    const group = current ?? this.#create('membership');
    if (name === 'quorum-lost') this.#withoutQuorum.set(from, group);
    // An outage is reported after its recovery, so it causes no transition.
    if (name === 'cluster-outage') this.#add(group, event);
    else this.#addTrigger(group, event);
  }

  #takeAudit(event: HistoryEvent, fields: EventFields['audit']): void {
    const { action, who, reason, difference = [] } = fields;
    const { kind } = decodeAuditAction(action);
    if (kind === 'runtimeRecord' || kind === 'runningTwice') {
      this.#takeSideEffect(event);
    } else if (MEMBERSHIP_ACTIONS.has(kind)) {
      if (kind === 'stopAll') this.#hasStoppedAll = true;
      if (isOperatorRequest(event)) this.#addTrigger(this.#create('membership'), event);
      else this.#takeMembership(event);
    } else {
      // The commands of a script are one entry until one of its transitions has ended.
      const newest = this.#newest.get('request');
      const last = this.#lastRequest;
      const isSameScript = last && last.fields.who === who && event.atMs - last.atMs <= IDLE_GAP_MS;
      const group = newest && isSameScript && !newest.hasSettled ? newest : this.#create('request');
      this.#lastRequest = event;
      const words = [reason, ...difference].join(' ').split(/[^\w.-]+/);
      for (const word of words) this.#byResource.set(word, group);
      this.#addTrigger(group, event);
    }
  }

  /** Takes an event that accompanies operations, such as an attribute that an agent has set. */
  #takeSideEffect(event: HistoryEvent): void {
    const group = this.#active(this.#previous) ?? this.#active(this.#newest.get('note'));
    // It does not prolong the entry, or an attribute that changes all the time would keep the entry open.
    if (group) group.events.push(event);
    else this.#add(this.#create('note'), event);
  }

  #takeOperation(event: HistoryEvent, fields: EventFields['operation-ended']): void {
    const { transition, intervalMs, resource, failed } = fields;
    // A recurring monitor may name the transition that scheduled it long ago.
    const isLocal = transition === null || (intervalMs > 0 && !this.#running.has(transition));
    const owners = isLocal ? undefined : this.#ownersOf(transition);
    if (!owners) {
      this.#takeLocal(event, resource);
      return;
    }
    const group = this.#assign(resource, owners);
    if (failed) this.#addTrigger(group, event);
    else this.#add(group, event);
  }

  /** Takes an event about a resource that no transition has caused. */
  #takeLocal(event: HistoryEvent, instance: string): void {
    const resource = resourceIdOf(instance);
    const isFailure = isFault(event);
    const concerned = this.#active(this.#byResource.get(resource));
    // A crash loop gets its own entry. It would otherwise keep the entry of a command or of a lost node open forever.
    const isLoop = isFailure && concerned?.kind !== 'failure' && concerned?.failed.has(resource);
    const isUnrelated = isFailure && concerned !== undefined && onlyMentions(concerned, resource);
    const group =
      (isFailure ? undefined : this.#withoutQuorum.get(event.from)) ??
      (isLoop || isUnrelated ? undefined : concerned) ??
      (isFailure ? this.#simultaneousFailure(event) : undefined) ??
      this.#create(isFailure ? 'failure' : 'note');
    this.#byResource.set(resource, group);
    if (isFailure) group.failed.add(resource);
    if (isFailure || event.fields.failed === true) this.#addTrigger(group, event);
    else this.#add(group, event);
  }

  /** Returns the entry of a failure on the same node that the same transition will recover. */
  #simultaneousFailure({ from }: HistoryEvent): Group | undefined {
    const group = this.#active(this.#newest.get('failure'));
    return group && this.#waiting.has(group) && group.events[0]?.from === from ? group : undefined;
  }

  #ownersOf(id: string): Owners | undefined {
    // If the clock of a node is behind the leader's, an operation is sorted before its transition.
    const early = this.#owners.has(id) ? undefined : this.#announced.get(id);
    const typed = early && known(early);
    if (early && typed?.event === 'transition') this.#begin(early, typed.fields);
    // The beginning of the transition may be missing, because it precedes the period or was lost with its leader.
    const main = this.#active(this.#previous);
    return this.#owners.get(id) ?? (main && { main, all: new Set([main]) });
  }

  #begin(event: HistoryEvent, fields: EventFields['transition']): void {
    const { transition, steps } = fields;
    const causes = fields.causeTypes ?? fields.causes.map(legacyCauseType);
    const triggers = this.#claimTriggers(causes);
    const main = this.#mainOwner(triggers, causes);
    const all = new Set([...triggers.map(([group]) => group), main]);
    const owners = { main, all };
    // The transition also completes the work of one that it has superseded.
    const previous = this.#active(this.#previous);
    if (previous && !previous.isComplete) all.add(previous);
    this.#finish(transition);
    this.#owners.set(transition, owners);
    this.#running.add(transition);
    this.#previous = main;
    this.#beganMs = event.atMs;
    main.isComplete = false;
    for (const group of all) group.running++;
    for (const { operation, resource } of steps) {
      if (operation !== 'stonith') this.#assign(resource, owners);
      else if (!this.#active(this.#newest.get('membership'))) this.#newest.set('membership', main);
    }
    this.#add(main, event);
  }

  /** Returns the waiting entries that match the causes of a new transition. They no longer wait. */
  #claimTriggers(causes: readonly CauseType[]): [Group, HistoryEvent][] {
    const isBusy = this.#running.size > 0 || this.#nowMs - this.#endedMs <= IDLE_GAP_MS;
    const claimed: [Group, HistoryEvent][] = [];
    for (const [group, trigger] of this.#waiting) {
      // An event waits longer if the transition that was running at the time has held it up.
      const isHeldUp = isBusy && trigger.atMs >= this.#beganMs;
      const isExpired = this.#nowMs - trigger.atMs > (isHeldUp ? MAX_TRANSITION_MS : TRIGGER_GAP_MS);
      const isCause = !isExpired && causes.some((cause) => mayCause(group, trigger, cause));
      if (isCause) claimed.push([group, trigger]);
      if (isCause || isExpired) this.#waiting.delete(group);
    }
    return claimed;
  }

  /** Chooses the entry for the actions that no other entry accounts for. A command comes last, as it names its own. */
  #mainOwner(triggers: readonly [Group, HistoryEvent][], causes: readonly CauseType[]): Group {
    const automatic =
      triggers.findLast(([group]) => group.kind === 'membership') ??
      triggers.findLast(([, trigger]) => isFault(trigger));
    if (automatic) return automatic[0];
    if (causes.includes('timer')) return this.#create('timer');
    // A daemon that shuts down logs nothing before the transition that moves its resources.
    if (causes.includes('membership'))
      return this.#active(this.#newest.get('membership')) ?? this.#create('membership');
    return (
      triggers.at(-1)?.[0] ??
      this.#active(this.#previous) ??
      this.#active(this.#newest.get('membership')) ??
      this.#create('note')
    );
  }

  #assign(instance: string, { main, all }: Owners): Group {
    const resource = resourceIdOf(instance);
    const concerned = this.#byResource.get(resource);
    const group = concerned && all.has(concerned) ? concerned : main;
    group.operated.add(resource);
    this.#byResource.set(resource, group);
    return group;
  }

  #end(event: HistoryEvent, { transition, phase }: EventFields['transition-ended']): void {
    const owners = this.#ownersOf(transition);
    this.#finish(transition);
    this.#add(owners?.main ?? this.#create('note'), event);
    for (const group of owners?.all ?? []) {
      group.hasSettled = true;
      group.isComplete = phase === 'complete';
    }
    this.#endedMs = event.atMs;
  }

  #finish(transition: string): void {
    if (!this.#running.delete(transition)) return;
    for (const group of this.#owners.get(transition)?.all ?? []) group.running--;
  }

  #create(kind: Group['kind']): Group {
    const progress = { running: 0, hasSettled: false, isComplete: false };
    const group: Group = {
      kind,
      events: [],
      failed: new Set(),
      operated: new Set(),
      lastMs: 0,
      untilMs: 0,
      ...progress,
    };
    this.groups.push(group);
    this.#newest.set(kind, group);
    return group;
  }

  #add(group: Group, event: HistoryEvent): void {
    const gapMs = SLOW_TRIGGERS.has(event.event) ? TRIGGER_GAP_MS : IDLE_GAP_MS;
    group.events.push(event);
    group.lastMs = event.atMs;
    group.untilMs = event.atMs + gapMs;
    this.#groupOf.set(event, group);
  }

  /** Adds an event that may cause a transition. */
  #addTrigger(group: Group, event: HistoryEvent): void {
    this.#add(group, event);
    this.#waiting.delete(group);
    this.#waiting.set(group, event);
    const [oldest] = this.#waiting.keys();
    if (oldest && this.#waiting.size > MAX_WAITING) this.#waiting.delete(oldest);
  }

  /** Returns the entry if it still accepts related events. */
  #active(group: Group | undefined): Group | undefined {
    if (!group) return undefined;
    const isRunning = group.running > 0 && this.#nowMs - group.lastMs <= MAX_TRANSITION_MS;
    return isRunning || this.#nowMs <= group.untilMs ? group : undefined;
  }
}

/** Returns whether a command has named a resource, as a constraint does, but its transitions have left it alone. */
function onlyMentions({ kind, operated, running, hasSettled }: Group, resource: string): boolean {
  return kind === 'request' && (running > 0 || hasSettled) && !operated.has(resource);
}

/** Returns whether an event can be what a transition gives as one of its causes. */
function mayCause(group: Group, trigger: HistoryEvent, cause: CauseType): boolean {
  const isChange = trigger.event === 'audit' && trigger.fields.version !== undefined;
  if (cause === 'attribute')
    return trigger.fields.action === 'attribute' || (!isChange && group.kind !== 'request');
  if (cause === 'configuration') return isChange;
  if (isChange || cause === 'timer') return false;
  if (typeof trigger.fields.resource === 'string') return true;
  return cause === 'request' || (cause !== 'operation' && group.kind !== 'request');
}

/** COMPATIBILITY: the events of 0.10.0 and earlier have only the texts of their causes. */
function legacyCauseType(text: string): CauseType {
  if (/^the configuration changed|^node attribute /.test(text)) return 'configuration';
  if (/^retrying a resource |^the recheck timer /.test(text)) return 'timer';
  if (/^\S+_\d+( on \S+)?: | reported a state change$/.test(text)) return 'operation';
  // Any waiting event may have caused it, as is the case for a request.
  return 'request';
}
