import type { Log } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { WaitReport } from '@holdfast/protocol';
import type { Timers } from './timers.ts';

/** A wait that ends sooner is part of normal work, and is neither logged nor shown. Milliseconds. */
const NOTICEABLE_MS = 500;

/** What is awaited, and why. `NODE` stands for the node that the wait concerns. */
export interface Wait {
  readonly name: string;
  readonly awaited: string;
  readonly reason: string;
}

/** The waits other than the grace periods before a node is declared lost, which are in `grace-periods.ts`. */
export const WAITS = {
  watchdog: {
    name: 'watchdog',
    awaited: 'the watchdog timeout of NODE',
    reason: 'it may run resources until then',
  },
  earlierFencing: {
    name: 'earlier-fencing',
    awaited: 'a fence agent that is running against NODE',
    reason: 'its result may make another fencing unnecessary',
  },
  retry: {
    name: 'fencing-retry',
    awaited: 'the next attempt to fence NODE',
    reason: 'the last one has failed',
  },
  lateExecution: {
    name: 'late-execution',
    awaited: 'the next attempt to fence NODE',
    reason: 'a device may still carry out a cancelled order',
  },
  fencingFirst: {
    name: 'admission-fencing',
    awaited: 'the admission of NODE',
    reason: 'its fencing must end first',
  },
  unstableLinks: {
    name: 'admission-links',
    awaited: 'the admission of NODE',
    reason: 'its links are not stable yet',
  },
  flapping: {
    name: 'admission-flapping',
    awaited: 'the admission of NODE',
    reason: 'it was reset repeatedly',
  },
  migration: {
    name: 'migration',
    awaited: 'the start of this version on NODE, or its removal',
    reason: 'nothing runs until the store has been migrated',
  },
  report: { name: 'report', awaited: 'the report of NODE', reason: 'the placement depends on what it runs' },
  tickets: {
    name: 'tickets',
    awaited: 'the report of NODE',
    reason: "it shows whether the site's tickets are valid",
  },
  leaving: { name: 'leaving', awaited: 'the stop of the resources on NODE', reason: 'it is shutting down' },
  quorum: { name: 'quorum', awaited: 'quorum on NODE', reason: 'it stops its resources otherwise' },
  progress: {
    name: 'progress',
    awaited: 'the disk or link of NODE',
    reason: 'it asks to be fenced otherwise',
  },
} as const satisfies Record<string, Wait>;

interface Current {
  readonly wait: Wait;
  readonly node: string;
  readonly sinceMs: number;
  untilMs: number;
  isAsked: boolean;
  isShown: boolean;
}

interface Parts {
  readonly nowMs: number;
  readonly wallMs: number;
  readonly timers: Timers;
  readonly outbox: { readonly log: Log };
}

/** Tells the log and the status what a node is waiting for. A wait lasts while every round of the roles renews it. */
export class Waits {
  readonly #parts: () => Parts;
  readonly #current = new Map<string, Current>();

  constructor(parts: () => Parts) {
    this.#parts = parts;
  }

  /** Returns true while a wait lasts, and sets the timer for its end. `untilMs` is Infinity if only an event ends it. */
  lasts(wait: Wait, node: string, untilMs = NEVER): boolean {
    const { timers, nowMs } = this.#parts();
    if (timers.hasPassed('end of a wait', untilMs)) return false;
    const key = `${wait.name} ${node}`;
    const known = this.#current.get(key) ?? {
      wait,
      node,
      sinceMs: nowMs,
      untilMs,
      isAsked: true,
      isShown: false,
    };
    this.#current.set(key, Object.assign(known, { untilMs, isAsked: true }));
    return true;
  }

  /** Drops the waits that this round has not renewed, and logs the new ones. Returns whether the status changes. */
  endRound(): boolean {
    let hasChanged = false;
    for (const [key, each] of this.#current) {
      if (!each.isAsked) {
        this.#current.delete(key);
        hasChanged ||= each.isShown;
      } else if (
        !each.isShown &&
        this.#parts().timers.hasPassed('end of a wait', each.sinceMs + NOTICEABLE_MS)
      ) {
        each.isShown = true;
        hasChanged = true;
        this.#log(each);
      }
      each.isAsked = false;
    }
    return hasChanged;
  }

  reports(): WaitReport[] {
    return [...this.#current.values()].filter(({ isShown }) => isShown).map((each) => this.#report(each));
  }

  #log(current: Current): void {
    const { nowMs, outbox } = this.#parts();
    const { name, node, awaited, reason } = this.#report(current);
    const limit = current.untilMs < NEVER ? ` up to ${Math.ceil((current.untilMs - nowMs) / 1000)} s` : '';
    outbox.log('info', 'waiting', `waiting${limit} for ${awaited}, because ${reason}`, {
      wait: name,
      about: node,
    });
  }

  #report({ wait: { name, awaited, reason }, node, untilMs }: Current): WaitReport {
    const { nowMs, wallMs } = this.#parts();
    const end = untilMs < NEVER && { untilMs: 1000 * Math.ceil((wallMs + untilMs - nowMs) / 1000) };
    return { name, node, awaited: awaited.replace('NODE', () => node), reason, ...end };
  }
}
