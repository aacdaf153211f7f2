import { randomBytes } from 'node:crypto';
import { EMPTY_REVISIONED_CONFIGURATION, type RawElement } from '@holdfast/model';
import type { Logger } from '@holdfast/ports';
import {
  type AlertTest,
  type DaemonView,
  type Incident,
  type StatusWarning,
  statusWarning,
  type TypedEvent,
} from '@holdfast/protocol';
import {
  type AlertEvent,
  type AlertFacts,
  alertsOf,
  deliveryKey,
  incidentAlert,
  nodeAlert,
} from './alert-event.ts';
import {
  ALERTS_TOPIC,
  type AlertGossip,
  type DeliveryError,
  PeerAlerts,
  parseAlertGossip,
} from './alert-gossip.ts';
import type { AlertSender } from './alert-sender.ts';
import { type AlertTarget, alertTargets, shownRecipient } from './alert-targets.ts';
import { announceDeletion } from './deleted-alerts.ts';
import { DeliveryQueue } from './delivery-queue.ts';

export interface AlertDispatcherOptions {
  readonly seen: DaemonView;
  readonly sender: AlertSender;
  readonly isLeader: () => boolean;
  /** Default: true. */
  readonly isVoter?: () => boolean;
  readonly publish: (topic: string, payload: unknown) => void;
  readonly logger: Logger;
  /** Counts delivery outcomes per alert. Called with 0 events to create the series before first use. */
  readonly count: (alert: string, result: 'told' | 'given_up', events: number) => void;
}

/** Minimum time between gossip messages, so that a burst of events is sent as one batch. */
const GOSSIP_INTERVAL_MS = 100;
/** Events beyond this number follow in the next gossip message. */
const MAX_EVENTS_PER_MESSAGE = 500;
/** Delays after a leader change at which a node requests all pending alerts. The second is a retry. */
const RESYNC_DELAYS_MS = [2_000, 10_000];
/** Interval at which delivery errors are published again, for nodes that have just joined. */
const REPEAT_MS = 60_000;
/** How long an undeliverable event stays in the status: long enough to be seen the next morning. */
const SHOWN_MS = 24 * 3_600_000;
/** Maximum timeout of a test alert, because an operator is waiting for the result. */
const MAX_TEST_MS = 60_000;

interface RecipientQueue {
  readonly queue: DeliveryQueue;
  target: AlertTarget;
}

/**
 * Dispatches events to the recipients of the configured alerts. Each event is delivered by the node on which it
 * originates. Nodes gossip their pending deliveries, and the leader takes over those of a node that dies. Delivery is
 * therefore at least once, and usually exactly once.
 */
export class AlertDispatcher {
  readonly #options: AlertDispatcherOptions;
  readonly #peers = new PeerAlerts();
  readonly #queues = new Map<string, RecipientQueue>();
  /** Events that this node has yet to deliver, by `deliveryKey`. */
  readonly #pending = new Map<string, AlertEvent>();
  /** What to call when a message about an incident has been delivered or dropped. */
  readonly #incidentCallbacks = new WeakMap<AlertEvent, (isLost: boolean) => void>();
  #resyncTimers: readonly NodeJS.Timeout[] = [];
  /** Random id of this incarnation. Keeps event ids unique, because the counter restarts with the daemon. */
  readonly #incarnationId = randomBytes(4).toString('hex');
  #sequence = 0;
  #begun: AlertEvent[] = [];
  #settled: string[] = [];
  #gossipTimer: NodeJS.Timeout | undefined;
  #gossipDueMs = Number.POSITIVE_INFINITY;
  #lastGossipMs = Number.NEGATIVE_INFINITY;
  #alerts: readonly RawElement[] = [];
  #targets: readonly AlertTarget[] = [];

  constructor(options: AlertDispatcherOptions) {
    this.#options = options;
  }

  onEvent(event: TypedEvent): void {
    const { event: name, fields } = event;
    if (name === 'leader-changed' && fields.leader !== null) {
      for (const timer of this.#resyncTimers) clearTimeout(timer);
      this.#resyncTimers = RESYNC_DELAYS_MS.map((afterMs) =>
        setTimeout(() => this.#requestPending(), afterMs),
      );
    }
    if (name === 'member-lost' || name === 'member-left' || name === 'member-admitted')
      for (const left of this.#peers.takeOver(fields.node)) this.#enqueue(left, (each) => !each.everyMember);
    this.#currentTargets();
    for (const facts of alertsOf(event, this.#options.isLeader())) this.raise(facts);
  }

  raise(facts: AlertFacts): void {
    if (!this.#currentTargets().some((each) => each.selects(facts))) return;
    this.#sequence += 1;
    const id = `${this.#options.seen.self}-${this.#incarnationId}-${this.#sequence}`;
    this.#enqueue({ id, ...facts }, () => true);
  }

  onGossip(from: string, topic: string, payload: unknown): void {
    const notes =
      topic === ALERTS_TOPIC && from !== this.#options.seen.self ? parseAlertGossip(payload) : undefined;
    if (!notes) return;
    for (const event of this.#peers.receive(from, notes))
      for (const target of this.#targetsOf(event))
        if (target.everyMember) this.#queueOf(target).queue.push(event);
    for (const event of this.#options.isLeader() ? (notes.left ?? []) : [])
      this.#enqueue(event, (each) => !each.everyMember);
    if (notes.asks) this.#publishPending();
  }

  /** Returns the recipients of incidents, or undefined while this node does not know the configuration. */
  incidentTargets(): readonly AlertTarget[] | undefined {
    if (this.#options.seen.configuration() === EMPTY_REVISIONED_CONFIGURATION) return undefined;
    return this.#currentTargets().filter(({ getsIncidents }) => getsIncidents);
  }

  /** Queues a message about an incident. It is not gossiped, because the incident ledger hands it over. */
  sendIncident(target: AlertTarget, event: AlertEvent, onSettled: (isLost: boolean) => void): void {
    this.#incidentCallbacks.set(event, onSettled);
    this.#queueOf(target).queue.push(event);
  }

  /** Forgets the queued messages about incidents. */
  withdrawIncidents(): void {
    for (const { queue, target } of this.#queues.values()) if (target.getsIncidents) queue.withdraw();
  }

  /** Sends a test event to every recipient of the given alert, or of all alerts. */
  test(alert: string | undefined): Promise<AlertTest[]> {
    const { seen, sender } = this.#options;
    const text = `Test alert from ${seen.self}`;
    const facts = nodeAlert(seen.self, 'test', Date.now());
    const event = { id: `${seen.self}-${this.#incarnationId}-test`, ...facts, text };
    const incident: Incident = {
      id: `itest${randomBytes(3).toString('hex')}`,
      code: 'EARLY_WARNING',
      severity: 'warning',
      summary: text,
      cause: null,
      help: null,
      nodes: [seen.self],
      resources: [],
      sinceMs: facts.atMs,
    };
    const targets = this.#currentTargets().filter((each) => alert === undefined || each.alert === alert);
    return Promise.all(
      targets.map(async (target) => {
        const startMs = performance.now();
        const timeoutMs = Math.min(target.timeoutMs, MAX_TEST_MS);
        const send = (each: AlertEvent) => sender.deliver({ ...target, timeoutMs }, [each]);
        // The test incident is resolved at once, so that nothing stays open at the receiver.
        const problem = target.getsIncidents
          ? ((await send(incidentAlert(incident, 'opened', seen.self))) ??
            (await send(incidentAlert({ ...incident, resolvedMs: Date.now() }, 'resolved', seen.self))))
          : await send(event);
        const tookMs = Math.round(performance.now() - startMs);
        return { alert: target.alert, recipient: shownRecipient(target), problem: problem ?? null, tookMs };
      }),
    );
  }

  /** Returns a warning for each recipient to which any node fails to deliver. */
  warnings(): StatusWarning[] {
    const found = new Map<string, StatusWarning>();
    const online = this.#online();
    for (const error of [...this.#deliveryErrors(), ...this.#peers.troubles((name) => online.has(name))]) {
      const { alert, recipient, givenUp, atMs, reason } = error;
      const label = `Alert ${alert}${recipient === null ? '' : ` to ${recipient}`}`;
      const key = `${label} dropped`;
      if (atMs === null) {
        const text = `${label} cannot be delivered and is being retried: ${reason}.`;
        found.set(label, statusWarning('ALERT_UNDELIVERED', text));
      } else if (Date.now() - atMs < SHOWN_MS && atMs > (found.get(key)?.atMs ?? 0)) {
        const events = givenUp === 1 ? '1 event was' : `${givenUp} events were`;
        const when = new Date(atMs).toISOString();
        const text = `${label}: ${events} dropped as undeliverable, most recently at ${when}: ${reason}.`;
        found.set(key, statusWarning('ALERT_UNDELIVERED', text, { atMs }));
      }
    }
    return [...found.values()];
  }

  stop(): void {
    for (const timer of this.#resyncTimers) clearTimeout(timer);
    clearTimeout(this.#gossipTimer);
    for (const { queue } of this.#queues.values()) queue.stop();
  }

  /** Only a voter can have to take deliveries over. If every node asked, each would get a message from all others. */
  #requestPending(): void {
    if (this.#options.isVoter?.() !== false) this.#publish({ asks: true });
  }

  /** Publishes this node's pending deliveries and those left behind by nodes that are offline. */
  #publishPending(): void {
    const online = this.#online();
    const left = this.#peers.orphanedBy((node) => !online.has(node)).slice(0, MAX_EVENTS_PER_MESSAGE);
    if (left.length > 0) this.#publish({ left });
    if (this.#pending.size === 0) return;
    this.#begun = [...this.#pending.values()];
    this.#scheduleGossip(GOSSIP_INTERVAL_MS);
  }

  #online(): ReadonlySet<string> {
    return new Set(this.#options.seen.nodes().flatMap(({ name, online }) => (online ? [name] : [])));
  }

  #enqueue(event: AlertEvent, isWanted: (target: AlertTarget) => boolean): void {
    for (const target of this.#targetsOf(event).filter(isWanted)) {
      const own = { ...event, to: target.key };
      const key = deliveryKey(own);
      // Several nodes may hand over the same event when its sender is lost, so a duplicate is skipped.
      this.#peers.forget(key);
      if (this.#pending.has(key)) continue;
      this.#pending.set(key, own);
      this.#begun.push(own);
      this.#queueOf(target).queue.push(own);
      this.#scheduleGossip(GOSSIP_INTERVAL_MS);
    }
  }

  #targetsOf(event: AlertEvent): readonly AlertTarget[] {
    const { to } = event;
    return this.#currentTargets().filter(
      (each) => each.selects(event) && (to === undefined || to === each.key),
    );
  }

  #queueOf(target: AlertTarget): RecipientQueue {
    const known = this.#queues.get(target.key);
    if (known) return known;
    const { sender, logger, count } = this.#options;
    const { alert } = target;
    for (const result of ['told', 'given_up'] as const) count(alert, result, 0);
    const recipient = shownRecipient(target);
    const queue = new DeliveryQueue({
      deliver: (events, attempt) => sender.deliver(entry.target, events, attempt),
      batchSize: sender.batchSize(target),
      minIntervalMs: sender.minIntervalMs(target),
      wallMs: Date.now,
      onDelivered: () => count(alert, 'told', 1),
      onSettled: (event, isLost) => this.#settle(event, isLost),
      onError: () => this.#scheduleGossip(GOSSIP_INTERVAL_MS),
      onGivenUp: (reason) => {
        count(alert, 'given_up', 1);
        const to = recipient === null ? '' : ` to ${recipient}`;
        const message = `alert ${alert}${to} was dropped as undeliverable: ${reason}`;
        logger.log({ level: 'error', event: 'alert-given-up', message, fields: { alert } });
        this.#scheduleGossip(GOSSIP_INTERVAL_MS);
      },
    });
    const entry: RecipientQueue = { queue, target };
    this.#queues.set(target.key, entry);
    return entry;
  }

  #settle(event: AlertEvent, isLost: boolean): void {
    this.#incidentCallbacks.get(event)?.(isLost);
    const key = deliveryKey(event);
    if (!this.#pending.delete(key)) return;
    this.#settled.push(key);
    this.#scheduleGossip(GOSSIP_INTERVAL_MS);
  }

  /** Returns the configured recipients, and drops the queues of those that have been removed. */
  #currentTargets(): readonly AlertTarget[] {
    const seen = this.#options.seen.configuration();
    const { alerts } = seen.configuration;
    // A node that is shutting down sees an empty configuration. Its queues are kept, so that another node takes over
    // the undelivered events.
    if (seen === EMPTY_REVISIONED_CONFIGURATION || alerts === this.#alerts) return this.#targets;
    this.#alerts = alerts;
    const before = this.#targets;
    this.#targets = alertTargets(alerts);
    if (this.#options.isLeader()) announceDeletion(before, alerts, this.#options);
    const wanted = new Map(this.#targets.map((target) => [target.key, target]));
    for (const [key, entry] of this.#queues) {
      const target = wanted.get(key);
      if (target) {
        entry.target = target;
        entry.queue.retryNow();
      } else {
        this.#queues.delete(key);
        entry.queue.abandon();
      }
    }
    return this.#targets;
  }

  #deliveryErrors(): DeliveryError[] {
    this.#currentTargets();
    return [...this.#queues.values()].flatMap<DeliveryError>(({ queue, target }) => {
      const { givenUp, error } = queue;
      const about = { alert: target.alert, recipient: shownRecipient(target) };
      return [
        ...(givenUp && Date.now() - givenUp.atMs < SHOWN_MS
          ? [{ ...about, givenUp: givenUp.count, atMs: givenUp.atMs, reason: givenUp.reason }]
          : []),
        ...(error === undefined ? [] : [{ ...about, givenUp: 0, atMs: null, reason: error }]),
      ];
    });
  }

  #scheduleGossip(afterMs: number): void {
    const nowMs = performance.now();
    // The first event of a burst is published at once, because this node may be about to die.
    const dueMs =
      afterMs > GOSSIP_INTERVAL_MS ? nowMs + afterMs : Math.max(nowMs, this.#lastGossipMs + afterMs);
    if (dueMs >= this.#gossipDueMs) return;
    clearTimeout(this.#gossipTimer);
    this.#gossipDueMs = dueMs;
    this.#gossipTimer = setTimeout(() => this.#gossip(), dueMs - nowMs);
  }

  #gossip(): void {
    this.#gossipDueMs = Number.POSITIVE_INFINITY;
    this.#lastGossipMs = performance.now();
    const begun = this.#begun.splice(0, MAX_EVENTS_PER_MESSAGE);
    const settled = this.#settled.splice(0, MAX_EVENTS_PER_MESSAGE);
    const troubles = this.#publish({ begun, settled });
    if (this.#begun.length + this.#settled.length > 0) this.#scheduleGossip(GOSSIP_INTERVAL_MS);
    else if (troubles.length > 0) this.#scheduleGossip(REPEAT_MS);
  }

  /** Publishes the notes together with this node's delivery errors, and returns those errors. */
  #publish(notes: Partial<AlertGossip>): readonly DeliveryError[] {
    const troubles = this.#deliveryErrors();
    this.#options.publish(ALERTS_TOPIC, {
      life: this.#incarnationId,
      begun: [],
      settled: [],
      troubles,
      ...notes,
    });
    return troubles;
  }
}
