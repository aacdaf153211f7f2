import { randomBytes } from 'node:crypto';
import { EMPTY_REVISIONED_CONFIGURATION, type RawElement } from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { Logger } from '@holdfast/ports';
import type { AlertTest, TypedEvent } from '@holdfast/protocol';
import type { AlertCourier } from './alert-courier.ts';
import { type AlertEvent, type AlertFacts, alertsOf, nodeAlert, openKey } from './alert-event.ts';
import { ALERTS_TOPIC, type AlertNotes, type AlertTrouble, notesIn, OthersAlerts } from './alert-notes.ts';
import { type AlertTarget, alertTargets, shownRecipient } from './alert-targets.ts';
import { DeliveryQueue } from './delivery-queue.ts';

export interface AlertDeskOptions {
  readonly seen: Cluster;
  readonly courier: AlertCourier;
  readonly isLeader: () => boolean;
  readonly publish: (topic: string, payload: unknown) => void;
  readonly logger: Logger;
  /** Counts delivery outcomes per alert. Called with 0 events to create the series before first use. */
  readonly count: (alert: string, result: 'told' | 'given_up', events: number) => void;
}

/** Minimum time between gossip messages, so that a burst of events is sent as one batch. */
const SPREAD_MS = 100;
/** Maximum number of events per gossip message. The rest follow in the next one. */
const MOST_IN_A_MESSAGE = 500;
/** Delays after a leader change at which a node requests all pending alerts. The second is a retry. */
const ASK_AFTER_MS = [2_000, 10_000];
/** Interval at which delivery errors are published again, for nodes that have just joined. */
const REPEAT_MS = 60_000;
/** How long an undeliverable event stays in the status: long enough to be seen the next morning. */
const SHOWN_MS = 24 * 3_600_000;
/** Maximum timeout of a test alert, because an operator is waiting for the result. */
const MOST_TEST_MS = 60_000;

interface Lane {
  readonly queue: DeliveryQueue;
  target: AlertTarget;
}

/**
 * Dispatches events to the recipients of the configured alerts. Each event is delivered by the node on which it
 * originates. Nodes gossip their pending deliveries, and the leader takes over those of a node that dies. Delivery is
 * therefore at least once, and usually exactly once.
 */
export class AlertDesk {
  readonly #options: AlertDeskOptions;
  readonly #others = new OthersAlerts();
  readonly #lanes = new Map<string, Lane>();
  /** Events that this node has yet to deliver, by `openKey`. */
  readonly #open = new Map<string, AlertEvent>();
  #asking: readonly NodeJS.Timeout[] = [];
  /** Random id of this incarnation. Keeps event ids unique, because the counter restarts with the daemon. */
  readonly #life = randomBytes(4).toString('hex');
  #made = 0;
  #begun: AlertEvent[] = [];
  #settled: string[] = [];
  #spreading: NodeJS.Timeout | undefined;
  #spreadDueMs = Number.POSITIVE_INFINITY;
  #spreadAtMs = Number.NEGATIVE_INFINITY;
  #alerts: readonly RawElement[] = [];
  #targets: readonly AlertTarget[] = [];

  constructor(options: AlertDeskOptions) {
    this.#options = options;
  }

  take(event: TypedEvent): void {
    const { event: name, fields } = event;
    if (name === 'leader-changed' && fields.leader !== null) {
      for (const timer of this.#asking) clearTimeout(timer);
      this.#asking = ASK_AFTER_MS.map((afterMs) => setTimeout(() => this.#publish({ asks: true }), afterMs));
    }
    if (name === 'member-lost' || name === 'member-left' || name === 'member-admitted')
      for (const left of this.#others.takeOver(fields.node)) this.#begin(left, (each) => !each.everyMember);
    for (const facts of alertsOf(event, this.#options.isLeader())) this.tell(facts);
  }

  tell(facts: AlertFacts): void {
    if (!this.#currentTargets().some((each) => each.selects(facts))) return;
    this.#made += 1;
    const id = `${this.#options.seen.self}-${this.#life}-${this.#made}`;
    this.#begin({ id, ...facts }, () => true);
  }

  heard(from: string, topic: string, payload: unknown): void {
    const notes = topic === ALERTS_TOPIC && from !== this.#options.seen.self ? notesIn(payload) : undefined;
    if (!notes) return;
    for (const event of this.#others.heard(from, notes))
      for (const target of this.#targetsOf(event))
        if (target.everyMember) this.#laneOf(target).queue.push(event);
    for (const event of this.#options.isLeader() ? (notes.left ?? []) : [])
      this.#begin(event, (each) => !each.everyMember);
    if (notes.asks) this.#answer();
  }

  /** Sends a test event to every recipient of the given alert, or of all alerts. */
  test(alert: string | undefined): Promise<AlertTest[]> {
    const { seen, courier } = this.#options;
    const facts = nodeAlert(seen.self, 'test', Date.now());
    const event = { id: `${seen.self}-${this.#life}-test`, ...facts, text: `Test of alerts by ${seen.self}` };
    const targets = this.#currentTargets().filter((each) => alert === undefined || each.alert === alert);
    return Promise.all(
      targets.map(async (target) => {
        const beganMs = performance.now();
        const timeoutMs = Math.min(target.timeoutMs, MOST_TEST_MS);
        const problem = await courier.deliver({ ...target, timeoutMs }, [event]);
        const tookMs = Math.round(performance.now() - beganMs);
        return { alert: target.alert, recipient: shownRecipient(target), problem: problem ?? null, tookMs };
      }),
    );
  }

  /** Returns a warning for each recipient to which any node fails to deliver. */
  warnings(): string[] {
    const told = new Map<string, string>();
    const online = this.#online();
    for (const trouble of [...this.#troubles(), ...this.#others.troubles((name) => online.has(name))]) {
      const { alert, recipient, givenUp, atMs, reason } = trouble;
      const who = `Alert ${alert}${recipient === null ? '' : ` to ${recipient}`}`;
      if (atMs === null) told.set(who, `${who} does not get through, and is tried again: ${reason}.`);
      else if (Date.now() - atMs < SHOWN_MS) {
        const events = givenUp === 1 ? '1 event was' : `${givenUp} events were`;
        told.set(who, `${who}: ${events} given up, the last at ${new Date(atMs).toISOString()}: ${reason}.`);
      }
    }
    return [...told.values()];
  }

  stop(): void {
    for (const timer of this.#asking) clearTimeout(timer);
    clearTimeout(this.#spreading);
    for (const { queue } of this.#lanes.values()) queue.stop();
  }

  /** Publishes this node's pending deliveries and those left behind by nodes that are offline. */
  #answer(): void {
    const online = this.#online();
    const left = this.#others.leftBy((teller) => !online.has(teller)).slice(0, MOST_IN_A_MESSAGE);
    if (left.length > 0) this.#publish({ left });
    if (this.#open.size === 0) return;
    this.#begun = [...this.#open.values()];
    this.#spreadSoon(SPREAD_MS);
  }

  #online(): ReadonlySet<string> {
    return new Set(this.#options.seen.nodes().flatMap(({ name, online }) => (online ? [name] : [])));
  }

  #begin(event: AlertEvent, isWanted: (target: AlertTarget) => boolean): void {
    for (const target of this.#targetsOf(event).filter(isWanted)) {
      const own = { ...event, to: target.key };
      const key = openKey(own);
      // Several nodes may hand over the same event when its sender is lost.
      this.#others.forget(key);
      if (this.#open.has(key)) continue;
      this.#open.set(key, own);
      this.#begun.push(own);
      this.#laneOf(target).queue.push(own);
      this.#spreadSoon(SPREAD_MS);
    }
  }

  #targetsOf(event: AlertEvent): readonly AlertTarget[] {
    const { to } = event;
    return this.#currentTargets().filter(
      (each) => each.selects(event) && (to === undefined || to === each.key),
    );
  }

  #laneOf(target: AlertTarget): Lane {
    const known = this.#lanes.get(target.key);
    if (known) return known;
    const { courier, logger, count } = this.#options;
    const { alert } = target;
    for (const result of ['told', 'given_up'] as const) count(alert, result, 0);
    const recipient = shownRecipient(target);
    const queue = new DeliveryQueue({
      deliver: (events) => courier.deliver(lane.target, events),
      together: courier.together(target),
      gatherMs: courier.gatherMs(target),
      wallMs: Date.now,
      onTold: () => count(alert, 'told', 1),
      onSettled: (event) => this.#settle(event),
      onTrouble: () => this.#spreadSoon(SPREAD_MS),
      onGivenUp: (reason) => {
        count(alert, 'given_up', 1);
        const message = `alert ${alert}${recipient === null ? '' : ` to ${recipient}`} was given up: ${reason}`;
        logger.log({ level: 'error', event: 'alert-given-up', message, fields: { alert } });
        this.#spreadSoon(SPREAD_MS);
      },
    });
    const lane: Lane = { queue, target };
    this.#lanes.set(target.key, lane);
    return lane;
  }

  #settle(event: AlertEvent): void {
    const key = openKey(event);
    if (!this.#open.delete(key)) return;
    this.#settled.push(key);
    this.#spreadSoon(SPREAD_MS);
  }

  /** Returns the configured recipients, and drops the queues of those that have been removed. */
  #currentTargets(): readonly AlertTarget[] {
    const seen = this.#options.seen.configuration();
    const { alerts } = seen.configuration;
    // A node that is shutting down has an empty configuration. It keeps its queues so that another node takes them
    // over.
    if (seen === EMPTY_REVISIONED_CONFIGURATION || alerts === this.#alerts) return this.#targets;
    this.#alerts = alerts;
    this.#targets = alertTargets(alerts);
    const wanted = new Map(this.#targets.map((target) => [target.key, target]));
    for (const [key, lane] of this.#lanes) {
      const target = wanted.get(key);
      if (target) {
        lane.target = target;
        lane.queue.tryAgain();
      } else {
        this.#lanes.delete(key);
        lane.queue.abandon();
      }
    }
    return this.#targets;
  }

  #troubles(): AlertTrouble[] {
    this.#currentTargets();
    return [...this.#lanes.values()].flatMap<AlertTrouble>(({ queue, target }) => {
      const { givenUp, trouble } = queue;
      const about = { alert: target.alert, recipient: shownRecipient(target) };
      if (givenUp && Date.now() - givenUp.atMs < SHOWN_MS)
        return [{ ...about, givenUp: givenUp.count, atMs: givenUp.atMs, reason: givenUp.reason }];
      return trouble === undefined ? [] : [{ ...about, givenUp: 0, atMs: null, reason: trouble }];
    });
  }

  #spreadSoon(afterMs: number): void {
    const nowMs = performance.now();
    // The first event of a burst is published at once, because this node may be about to die.
    const dueMs = afterMs > SPREAD_MS ? nowMs + afterMs : Math.max(nowMs, this.#spreadAtMs + afterMs);
    if (dueMs >= this.#spreadDueMs) return;
    clearTimeout(this.#spreading);
    this.#spreadDueMs = dueMs;
    this.#spreading = setTimeout(() => this.#spread(), dueMs - nowMs);
  }

  #spread(): void {
    this.#spreadDueMs = Number.POSITIVE_INFINITY;
    this.#spreadAtMs = performance.now();
    const begun = this.#begun.splice(0, MOST_IN_A_MESSAGE);
    const settled = this.#settled.splice(0, MOST_IN_A_MESSAGE);
    const troubles = this.#publish({ begun, settled });
    if (this.#begun.length + this.#settled.length > 0) this.#spreadSoon(SPREAD_MS);
    else if (troubles.length > 0) this.#spreadSoon(REPEAT_MS);
  }

  /** Publishes the notes together with this node's delivery errors, and returns those errors. */
  #publish(notes: Partial<AlertNotes>): readonly AlertTrouble[] {
    const troubles = this.#troubles();
    this.#options.publish(ALERTS_TOPIC, { life: this.#life, begun: [], settled: [], troubles, ...notes });
    return troubles;
  }
}
