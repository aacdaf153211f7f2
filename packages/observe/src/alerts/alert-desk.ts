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
  /** Counts how events ended, by alert; 0 of them when an alert is about to tell its first. */
  readonly count: (alert: string, result: 'told' | 'given_up', events: number) => void;
}

/** Pause between two messages to the other members, so that what happens together is told together. */
const SPREAD_MS = 100;
/** Events in one message; more follow in the next. */
const MOST_IN_A_MESSAGE = 500;
/** Times after a change of the leader at which members ask each other: once they hear each other, and to be sure. */
const ASK_AFTER_MS = [2_000, 10_000];
/** Pause after which troubles are told again, for members that have just come. */
const REPEAT_MS = 60_000;
/** Time for which an event that was given up is shown: until the next morning. */
const SHOWN_MS = 24 * 3_600_000;
/** A person waits for it. */
const MOST_TEST_MS = 60_000;

interface Lane {
  readonly queue: DeliveryQueue;
  target: AlertTarget;
}

/**
 * Tells people what happens, as the `alert` statements of the configuration say. Each event is told by the member it
 * comes from. The others know what that one has begun, and the leader takes over from one that ends before it was done:
 * so events are told at least once, and mostly once.
 */
export class AlertDesk {
  readonly #options: AlertDeskOptions;
  readonly #others = new OthersAlerts();
  readonly #lanes = new Map<string, Lane>();
  /** Events of this member that a recipient has not been told. */
  readonly #open = new Map<string, AlertEvent>();
  #asking: readonly NodeJS.Timeout[] = [];
  /** Part of the ids: they begin anew with each start of the daemon. */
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

  /** Tells every recipient of one alert, or of all, that this is a test. */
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

  /** Sentences about recipients that are not reached, by any member. */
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

  /** Tells what is open here, and what members had begun who are gone. */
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
      // It may come from several sides when its teller is lost.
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

  /** The configuration is looked at when something happens; who is not named any more is told nothing more. */
  #currentTargets(): readonly AlertTarget[] {
    const seen = this.#options.seen.configuration();
    const { alerts } = seen.configuration;
    // A member that is ending knows none any more, and leaves to others what it has not told.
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
    // The first of several goes at once: this member may end in the next moment.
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

  /** Returns the troubles that it told with it. */
  #publish(notes: Partial<AlertNotes>): readonly AlertTrouble[] {
    const troubles = this.#troubles();
    this.#options.publish(ALERTS_TOPIC, { life: this.#life, begun: [], settled: [], troubles, ...notes });
    return troubles;
  }
}
