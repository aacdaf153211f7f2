import { type AlertEvent, deliveryKey } from './alert-event.ts';

/** Gossip topic on which nodes share the state of their alert deliveries. */
export const ALERTS_TOPIC = 'alerts';

/** A failure to deliver alerts to one recipient. */
export interface DeliveryError {
  readonly alert: string;
  readonly recipient: string | null;
  /** Number of events dropped as undeliverable. */
  readonly givenUp: number;
  /** When the last event was dropped, in epoch milliseconds. Null if delivery is still being retried. */
  readonly atMs: number | null;
  readonly reason: string;
}

/** The gossip message in which a node publishes the state of its alert deliveries. */
export interface AlertGossip {
  /** Random incarnation id of the sender. A restarted daemon has lost its pending deliveries. */
  readonly life: string;
  /** Deliveries that the sender has started, each addressed to one recipient. */
  readonly begun: readonly AlertEvent[];
  /** Keys (`ID RECIPIENT`) of the deliveries that have succeeded or been dropped. */
  readonly settled: readonly string[];
  /** Set after a leader change to request all pending deliveries from the other nodes. */
  readonly asks?: boolean;
  /** Pending deliveries of nodes that are gone, for the leader to take over. */
  readonly left?: readonly AlertEvent[];
  /** All current delivery errors of the sender. Replaces the previous list. */
  readonly troubles: readonly DeliveryError[];
}

/** Maximum number of other nodes' pending deliveries that are kept for a takeover. */
const MAX_KEPT = 5000;

interface PendingDelivery {
  readonly sender: string;
  readonly life: string;
  readonly event: AlertEvent;
}

/** The pending deliveries and delivery errors that other nodes have gossiped. */
export class PeerAlerts {
  readonly #pending = new Map<string, PendingDelivery>();
  readonly #incarnationIds = new Map<string, string>();
  readonly #errors = new Map<string, readonly DeliveryError[]>();

  /** Applies a gossip message and returns the events not seen before. */
  receive(from: string, { life, begun, settled, troubles }: AlertGossip): readonly AlertEvent[] {
    const fresh = begun.filter((event) => !this.#pending.has(deliveryKey(event)));
    // Known events are overwritten too, because a takeover changes their sender.
    for (const event of begun) this.#pending.set(deliveryKey(event), { sender: from, life, event });
    for (const key of settled) this.#pending.delete(key);
    for (const key of this.#pending.keys()) {
      if (this.#pending.size <= MAX_KEPT) break;
      this.#pending.delete(key);
    }
    this.#errors.set(from, troubles);
    this.#incarnationIds.set(from, life);
    return fresh;
  }

  /** Takes over the undelivered alerts of a node that died or restarted. */
  takeOver(member: string): readonly AlertEvent[] {
    const left = this.orphanedBy((sender) => sender === member);
    for (const event of left) this.#pending.delete(deliveryKey(event));
    return left;
  }

  forget(key: string): void {
    this.#pending.delete(key);
  }

  /** Returns the undelivered events of nodes that are gone or have restarted, oldest first. */
  orphanedBy(isGone: (member: string) => boolean): readonly AlertEvent[] {
    const found = [...this.#pending.values()]
      .filter(({ sender, life }) => isGone(sender) || this.#incarnationIds.get(sender) !== life)
      .map(({ event }) => event);
    return found.sort((a, b) => a.atMs - b.atMs);
  }

  /** Returns other nodes' delivery errors. For an absent node, errors that were still being retried are omitted. */
  troubles(isPresent: (member: string) => boolean): readonly DeliveryError[] {
    return [...this.#errors].flatMap(([member, all]) =>
      all.filter(({ atMs }) => atMs !== null || isPresent(member)),
    );
  }
}

/** Validates a gossip payload. Returns undefined if it is malformed. */
export function parseAlertGossip(payload: unknown): AlertGossip | undefined {
  const notes = payload as Partial<AlertGossip> | null;
  const isNotes =
    Array.isArray(notes?.begun) &&
    typeof notes.life === 'string' &&
    [...notes.begun, ...(Array.isArray(notes.left) ? notes.left : [])].every(isAlertEvent) &&
    Array.isArray(notes.settled) &&
    Array.isArray(notes.troubles) &&
    notes.troubles.every((each) => typeof each?.alert === 'string' && typeof each.reason === 'string');
  return isNotes ? (notes as AlertGossip) : undefined;
}

function isAlertEvent(event: Partial<AlertEvent> | null): boolean {
  return (
    typeof event?.id === 'string' &&
    typeof event.to === 'string' &&
    typeof event.kind === 'string' &&
    typeof event.node === 'string' &&
    typeof event.text === 'string' &&
    Number.isFinite(event.atMs) &&
    typeof event.fields === 'object' &&
    event.fields !== null &&
    Object.values(event.fields).every((value) => typeof value === 'string')
  );
}
