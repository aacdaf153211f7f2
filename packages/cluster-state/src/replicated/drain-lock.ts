import { type Drain, type DrainChange, type DrainEvent, nextDrain } from './drain-machine.ts';

/** The fields of a snapshot that hold the drains. Both are absent below feature level 7. */
export interface DrainSnapshot {
  /** Absent while the lock is free. */
  readonly drain?: Drain;
  /** The id of each node's last completed drain. Absent if there is none. */
  readonly drained?: readonly (readonly [node: string, id: string])[];
}

const AUDIT_ACTIONS: Readonly<Record<DrainEvent['type'], string>> = {
  begin: 'started',
  start: 'runs its command',
  exited: 'finished its command',
  rebooting: 'waits for the reboot',
  rebooted: 'continues after the reboot',
  complete: 'completed',
  cancel: 'cancelled',
  fail: 'failed',
  clear: 'cleared',
};

/** The lock that lets one node at a time be drained. It is not configuration, so no restore or undo changes it. */
export class DrainLock {
  #holder: Drain | null = null;
  /** Lets a client that was disconnected tell a completed drain from one that failed and was cleared. */
  #completed = new Map<string, string>();

  get holder(): Drain | null {
    return this.#holder;
  }

  /** The node that a drain keeps in standby. */
  get standbyNode(): string | undefined {
    return this.#holder?.standby ? this.#holder.node : undefined;
  }

  hasCompleted(node: string, id: string): boolean {
    return this.#completed.get(node) === id;
  }

  /** Applies an event and returns whether it took effect. */
  apply(change: DrainChange): boolean {
    const next = nextDrain(this.#holder, change);
    if (next === this.#holder) return false;
    this.#holder = next;
    if (change.event.type === 'complete') this.#completed.set(change.node, change.id);
    return true;
  }

  restore({ drain, drained = [] }: DrainSnapshot): void {
    this.#holder = drain ?? null;
    this.#completed = new Map(drained);
  }

  /** Returns the snapshot fields. They are omitted while empty, so that older versions can read the snapshot. */
  toSnapshot(): DrainSnapshot {
    return {
      ...(this.#holder ? { drain: this.#holder } : {}),
      ...(this.#completed.size > 0 ? { drained: [...this.#completed] } : {}),
    };
  }
}

/** Returns the action of an event's audit record. */
export function drainAction({ node, event }: DrainChange): string {
  return `drain of ${node} ${AUDIT_ACTIONS[event.type]}${event.type === 'fail' ? `: ${event.problem}` : ''}`;
}
