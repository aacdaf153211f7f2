import { type AlertEvent, openKey } from './alert-event.ts';

/** Gossip topic on which nodes share the state of their alert deliveries. */
export const ALERTS_TOPIC = 'alerts';

/** A failure to deliver alerts to one recipient. */
export interface AlertTrouble {
  readonly alert: string;
  readonly recipient: string | null;
  /** Number of events dropped as undeliverable. */
  readonly givenUp: number;
  /** When the last event was dropped, in epoch milliseconds. Null if delivery is still being retried. */
  readonly atMs: number | null;
  readonly reason: string;
}

/** The gossip message in which a node publishes the state of its alert deliveries. */
export interface AlertNotes {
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
  readonly troubles: readonly AlertTrouble[];
}

/** Maximum number of other nodes' pending deliveries that are kept for a takeover. */
const MOST_KEPT = 5000;

interface Begun {
  readonly teller: string;
  readonly life: string;
  readonly event: AlertEvent;
}

/** The pending deliveries and delivery errors that other nodes have gossiped. */
export class OthersAlerts {
  readonly #begun = new Map<string, Begun>();
  /** Latest incarnation id received from each node. */
  readonly #lives = new Map<string, string>();
  readonly #troubles = new Map<string, readonly AlertTrouble[]>();

  /** Applies a gossip message and returns the events not seen before. */
  heard(from: string, { life, begun, settled, troubles }: AlertNotes): readonly AlertEvent[] {
    const fresh = begun.filter((event) => !this.#begun.has(openKey(event)));
    // Known events are overwritten too, because a takeover changes their sender.
    for (const event of begun) this.#begun.set(openKey(event), { teller: from, life, event });
    for (const key of settled) this.#begun.delete(key);
    for (const key of this.#begun.keys()) {
      if (this.#begun.size <= MOST_KEPT) break;
      this.#begun.delete(key);
    }
    this.#troubles.set(from, troubles);
    this.#lives.set(from, life);
    return fresh;
  }

  /** Takes over the undelivered alerts of a node that died or restarted. */
  takeOver(member: string): readonly AlertEvent[] {
    const left = this.leftBy((teller) => teller === member);
    for (const event of left) this.#begun.delete(openKey(event));
    return left;
  }

  /** Stops tracking a delivery that this node has taken over. */
  forget(key: string): void {
    this.#begun.delete(key);
  }

  /** Returns the undelivered events of nodes that are gone or have restarted, oldest first. */
  leftBy(isGone: (member: string) => boolean): readonly AlertEvent[] {
    const found = [...this.#begun.values()]
      .filter(({ teller, life }) => isGone(teller) || this.#lives.get(teller) !== life)
      .map(({ event }) => event);
    return found.sort((a, b) => a.atMs - b.atMs);
  }

  /** Returns other nodes' delivery errors. For an absent node, only dropped events are reported. */
  troubles(isPresent: (member: string) => boolean): readonly AlertTrouble[] {
    return [...this.#troubles].flatMap(([member, all]) =>
      all.filter(({ atMs }) => atMs !== null || isPresent(member)),
    );
  }
}

/** Validates a gossip payload. Returns undefined if it is malformed. */
export function notesIn(payload: unknown): AlertNotes | undefined {
  const notes = payload as Partial<AlertNotes> | null;
  const isNotes =
    Array.isArray(notes?.begun) &&
    typeof notes.life === 'string' &&
    [...notes.begun, ...(Array.isArray(notes.left) ? notes.left : [])].every(isAlertEvent) &&
    Array.isArray(notes.settled) &&
    Array.isArray(notes.troubles) &&
    notes.troubles.every((each) => typeof each?.alert === 'string' && typeof each.reason === 'string');
  return isNotes ? (notes as AlertNotes) : undefined;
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
