import { type AlertEvent, openKey } from './alert-event.ts';

/** Gossip topic on which members tell each other of alerts. */
export const ALERTS_TOPIC = 'alerts';

/** Something that did not reach a recipient. */
export interface AlertTrouble {
  readonly alert: string;
  readonly recipient: string | null;
  /** Events that were given up. */
  readonly givenUp: number;
  /** Time of the last one. Epoch milliseconds; null: none yet, but it fails now. */
  readonly atMs: number | null;
  readonly reason: string;
}

/** One member's word on its alerts. */
export interface AlertNotes {
  /** Random name of its life: a daemon that was started anew has forgotten what it had begun. */
  readonly life: string;
  /** Events that it has begun to tell, each for one recipient. */
  readonly begun: readonly AlertEvent[];
  /** Keys of those that need nobody's care any more: ID RECIPIENT. */
  readonly settled: readonly string[];
  /** It has a new leader, or is one, and wants to hear of all that is open. */
  readonly asks?: boolean;
  /** Events that members had begun who are not there any more; for the leader. */
  readonly left?: readonly AlertEvent[];
  /** Everything that does not reach somebody; in place of what it said before. */
  readonly troubles: readonly AlertTrouble[];
}

/** Events of others that are kept, in case their teller ends before it is done. */
const MOST_KEPT = 5000;

interface Begun {
  readonly teller: string;
  readonly life: string;
  readonly event: AlertEvent;
}

/** Alerts of the other members, by their own word. */
export class OthersAlerts {
  readonly #begun = new Map<string, Begun>();
  /** Newest life of each member that was heard. */
  readonly #lives = new Map<string, string>();
  readonly #troubles = new Map<string, readonly AlertTrouble[]>();

  /** Returns the events that are new. */
  heard(from: string, { life, begun, settled, troubles }: AlertNotes): readonly AlertEvent[] {
    const fresh = begun.filter((event) => !this.#begun.has(openKey(event)));
    // One that was taken over has another teller from now on.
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

  /** A member, or its life, has ended: what it had not told is somebody else's to tell now. */
  takeOver(member: string): readonly AlertEvent[] {
    const left = this.leftBy((teller) => teller === member);
    for (const event of left) this.#begun.delete(openKey(event));
    return left;
  }

  /** This member has it now. */
  forget(key: string): void {
    this.#begun.delete(key);
  }

  /** Events that these members, or earlier lives of others, had not told; in the order in which they happened. */
  leftBy(isGone: (member: string) => boolean): readonly AlertEvent[] {
    const found = [...this.#begun.values()]
      .filter(({ teller, life }) => isGone(teller) || this.#lives.get(teller) !== life)
      .map(({ event }) => event);
    return found.sort((a, b) => a.atMs - b.atMs);
  }

  /** Troubles of the others. One that was given up stays so when its teller goes; one that it was trying does not. */
  troubles(isPresent: (member: string) => boolean): readonly AlertTrouble[] {
    return [...this.#troubles].flatMap(([member, all]) =>
      all.filter(({ atMs }) => atMs !== null || isPresent(member)),
    );
  }
}

/** Gossip of other members is looked at before it is used. */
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
