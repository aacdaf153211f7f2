import type { TimedPart } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';

/** Every timer of a node's roles. Raft, the failure detector and the rollback check run before the roles. */
export type TimerName =
  // Any node.
  | 'end of a wait'
  | 'second step of a timing change'
  | 'request for the member list'
  | 'retry of a failed part'
  | 'shutdown'
  | 'notice of an outdated store'
  | 'stall check'
  | 'leader placement'
  | 'failover without a leader'
  | 'standings'
  | 'client requests'
  | 'status'
  | 'warm-up of the policy engine'
  // A node that runs resources.
  | 'restart in place'
  | 'operations'
  | 'write of the node state'
  | 'hello'
  | 'report'
  | 'request to leave'
  | 'stop without quorum'
  | 'ticket expiry'
  | 'watchdog feeding'
  | 'watchdog search'
  | 'end of maintenance'
  // Fencing and ties.
  | 'fence agents'
  | 'device check'
  | 'power-on'
  | 'reboot notice'
  | 'power query'
  | 'end of the tolerance'
  | 'tie'
  | 'older peers'
  | 'object store'
  // The leader.
  | 'admission'
  | 'node loss'
  | 'release of a node'
  | 'voter list'
  | 'missing report'
  | 'full report'
  | 'attribute dampening'
  | 'staged change'
  | 'stored change'
  | 'transition'
  | 'command'
  | 'reprobe of a migration target'
  | 'drain'
  | 'forecast';

/**
 * Decides when a node's roles are advanced again. A role has no deadline of its own: its question whether a time has
 * come is what sets the timer, so the two cannot disagree. Every round of the roles begins without timers.
 */
export class Timers {
  readonly #clock: { readonly nowMs: number };
  #dueMs = NEVER;
  #soonest: TimerName | undefined;
  #followed: (readonly [TimerName, Pick<TimedPart, 'nextDeadlineMs'>])[] = [];

  constructor(clock: { readonly nowMs: number }) {
    this.#clock = clock;
  }

  /** Returns whether a time has come. If it has not, the roles are advanced then. */
  hasPassed(name: TimerName, atMs: number): boolean {
    if (this.#clock.nowMs >= atMs) return true;
    this.set(name, atMs);
    return false;
  }

  /** Has the roles advanced at a time, or at once if that has passed. Returns the time. */
  set(name: TimerName, atMs: number): number {
    if (atMs < this.#dueMs) {
      this.#dueMs = atMs;
      this.#soonest = name;
    }
    return atMs;
  }

  /** Has the roles advanced after a delay. Returns when that is. */
  after(name: TimerName, delayMs: number): number {
    return this.set(name, this.#clock.nowMs + delayMs);
  }

  /** Adopts the deadline of a state machine that knows nothing of the node, as it is at the end of the round. */
  follow(name: TimerName, part: Pick<TimedPart, 'nextDeadlineMs'>): void {
    this.#followed.push([name, part]);
  }

  beginRound(): void {
    this.#dueMs = NEVER;
    this.#soonest = undefined;
    if (this.#followed.length > 0) this.#followed = [];
  }

  /** When the roles must be advanced next. */
  get dueMs(): number {
    for (const [name, part] of this.#followed) this.set(name, part.nextDeadlineMs?.() ?? NEVER);
    if (this.#followed.length > 0) this.#followed = [];
    return this.#dueMs;
  }

  /** The timer that is due first. */
  get soonest(): TimerName | undefined {
    return this.#soonest;
  }
}

/** Returns a role that advances a state machine from outside the kernel, and adopts its deadline. */
export function followed(timers: Timers, name: TimerName, part: TimedPart): TimedPart {
  return {
    advance: () => {
      part.advance();
      timers.follow(name, part);
    },
  };
}
