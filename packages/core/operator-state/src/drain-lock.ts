import type { AuditAction } from '@holdfast/protocol';
import type { Drain, DrainChange } from '@holdfast/protocol/log';
import { nextDrain } from './drain-machine.ts';

/** The fields of a snapshot that hold the drains. All are absent below feature level 7. */
export interface DrainSnapshot {
  /** Absent while the lock is free. */
  readonly drain?: Drain;
  /** The id of each node's last completed drain. Absent if there is none. */
  readonly drained?: readonly (readonly [node: string, id: string])[];
  /** The latest drains that must not begin again, with the reason. Absent below feature level 8. */
  readonly aborted?: readonly (readonly [id: string, problem: string])[];
}

/** A client that is suspended while this many later drains are aborted counts as a new one. */
const MAX_ABORTED = 256;

const AUDIT_KINDS = {
  begin: 'drainBegin',
  start: 'drainStart',
  exited: 'drainExited',
  rebooting: 'drainRebooting',
  rebooted: 'drainRebooted',
  complete: 'drainComplete',
  cancel: 'drainCancel',
  abort: 'drainAbort',
  fail: 'drainFail',
  clear: 'drainClear',
} as const;

/** The lock that lets one node at a time be drained. It is not configuration, so no restore or undo changes it. */
export class DrainLock {
  #holder: Drain | null = null;
  /** Lets a client that was disconnected tell a completed drain from one that failed and was cleared. */
  #completed = new Map<string, string>();
  /** A client repeats `acquire` until it is answered, and would otherwise take the free lock again. */
  #aborted = new Map<string, string>();

  get holder(): Drain | null {
    return this.#holder;
  }

  get standbyNode(): string | undefined {
    return this.#holder?.standby ? this.#holder.node : undefined;
  }

  hasCompleted(node: string, id: string): boolean {
    return this.#completed.get(node) === id;
  }

  whyAborted(id: string): string | undefined {
    return this.#aborted.get(id);
  }

  /** Applies an event and returns whether it took effect. */
  apply(change: DrainChange): boolean {
    const { id, node, event } = change;
    if (this.#aborted.has(id) || (event.type === 'abort' && this.hasCompleted(node, id))) return false;
    const next = nextDrain(this.#holder, change);
    const abortsWaiter = event.type === 'abort' && this.#holder?.id !== id;
    if (next === this.#holder && !abortsWaiter) return false;
    this.#holder = next;
    if (event.type === 'complete') this.#completed.set(node, id);
    if ((event.type === 'abort' || event.type === 'clear') && event.problem !== undefined)
      this.#aborted = new Map([...this.#aborted, [id, event.problem] as const].slice(-MAX_ABORTED));
    return true;
  }

  restore({ drain, drained = [], aborted = [] }: DrainSnapshot): void {
    this.#holder = drain ?? null;
    this.#completed = new Map(drained);
    this.#aborted = new Map(aborted);
  }

  /** Returns the snapshot fields. They are omitted while empty. */
  toSnapshot(): DrainSnapshot {
    return {
      ...(this.#holder ? { drain: this.#holder } : {}),
      ...(this.#completed.size > 0 ? { drained: [...this.#completed] } : {}),
      ...(this.#aborted.size > 0 ? { aborted: [...this.#aborted] } : {}),
    };
  }
}

/** Returns the action of an event's audit record. */
export function drainAction({ node, event }: DrainChange): AuditAction {
  if (event.type === 'fail' || event.type === 'abort')
    return { kind: AUDIT_KINDS[event.type], node, problem: event.problem };
  return { kind: AUDIT_KINDS[event.type], node };
}
