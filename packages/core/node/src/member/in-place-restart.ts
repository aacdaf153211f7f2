import type { GraphAction } from '@holdfast/model';
import { type OperationExecutor, type ResourceSlot, withAgentMeta } from '@holdfast/operations';
import { planRestart, remainingMs, type Streak } from '@holdfast/planning';
import { majorityContactMs } from '../authority/majority-contact.ts';
import type { NodeContext } from '../node-context.ts';

/** Attempts that lie further apart than this begin a new streak. It is twice the longest wait between two. */
const STREAK_MS = 120_000;

interface Restart {
  readonly slots: ReadonlyMap<string, ResourceSlot>;
  readonly steps: GraphAction[];
  state: 'ready' | 'running' | 'failed';
}

/** The permission of rule 15. */
export interface RestartPermission {
  /** Whether this node has no quorum, and keeps what it runs. */
  readonly keepsInstances: boolean;
  /** Returns why this node may not restart an instance now, or null. A restart may go on once the quorum is back. */
  restartRefused(instance: string): string | null;
}

/**
 * Restarts a failed instance and its dependents on a node without quorum, one operation at a time (rule 15). Their
 * records never show them as stopped, so they are never released.
 */
export class InPlaceRestart {
  readonly #context: NodeContext;
  readonly #operations: OperationExecutor;
  readonly #permission: RestartPermission;
  /** The recent attempts for each instance, on the monotonic clock. */
  readonly #streaks = new Map<string, Streak>();
  /** The restarts in progress. They have no instance in common. */
  readonly #restarts = new Set<Restart>();

  constructor(context: NodeContext, operations: OperationExecutor, permission: RestartPermission) {
    this.#context = context;
    this.#operations = operations;
    this.#permission = permission;
  }

  advance(): void {
    for (const restart of this.#restarts) this.#continue(restart);
    if (!this.#permission.keepsInstances) {
      if (this.#streaks.size > 0) this.#streaks.clear();
      return;
    }
    const { timers, timing } = this.#context;
    // The oldest instance comes first, because its restart may include the others.
    const failed = [...this.#operations.slots.all()]
      .filter((slot) => slot.needsRestart && !slot.isRestarting && slot.idle)
      .sort((a, b) => a.activeSince - b.activeSince);
    // A majority is about to have a leader, which also knows the other nodes.
    if (
      failed.length === 0 ||
      !timers.hasPassed('restart in place', majorityContactMs(this.#context) + timing.leaseMs)
    )
      return;
    const due = failed.find(({ id }) => this.#permission.restartRefused(id) === null && this.#isDue(id));
    if (due === undefined) return;
    this.#begin(due.id);
    // Each attempt runs the policy engine, so the next one has a step of its own.
    timers.after('restart in place', 1);
  }

  #isDue(id: string): boolean {
    const { replica, timers, nowMs } = this.#context;
    const streak = this.#streaks.get(id);
    const waitMs = streak && remainingMs(replica.facts, id, 'restart', streak, nowMs);
    return timers.hasPassed('restart in place', nowMs + (waitMs ?? 0));
  }

  #begin(failed: string): void {
    const { nowMs, outbox, options } = this.#context;
    const last = this.#streaks.get(failed);
    const failures = 1 + (last && nowMs - last.lastMs < STREAK_MS ? last.failures : 0);
    this.#streaks.set(failed, { failures, retries: 0, beganMs: 0, lastMs: nowMs });
    const steps = planRestart(this.#context, this.#operations, failed);
    const slots = new Map<string, ResourceSlot>();
    for (const { resource } of steps) {
      const slot = this.#operations.slots.get(resource?.id ?? '');
      if (!slot || slot.isRestarting || this.#permission.restartRefused(slot.id) !== null) return;
      slots.set(slot.id, slot);
    }
    if (slots.size === 0) return;
    for (const slot of slots.values()) slot.isRestarting = true;
    const text = `restarting ${[...slots.keys()].reverse().join(', ')} in place: ${options.name} has no quorum`;
    outbox.log('warn', 'restart-in-place', text, { resource: failed, node: options.name });
    const restart: Restart = { slots, steps, state: 'ready' };
    this.#restarts.add(restart);
    this.#continue(restart);
  }

  #continue(restart: Restart): void {
    if (restart.state === 'running') return;
    const { replica, nowMs, wallMs } = this.#context;
    const [action] = restart.steps;
    const slot = restart.slots.get(action?.resource?.id ?? '');
    const isIntact = (each: ResourceSlot) =>
      each.isRestarting &&
      this.#operations.slots.get(each.id) === each &&
      this.#permission.restartRefused(each.id) === null;
    if (!action || !slot || restart.state === 'failed' || ![...restart.slots.values()].every(isIntact)) {
      this.#restarts.delete(restart);
      for (const each of restart.slots.values()) this.#operations.endRestart(each, nowMs, wallMs);
      return;
    }
    // A monitor that has begun earlier is still running.
    if (!slot.idle) return;
    restart.steps.shift();
    restart.state = 'running';
    this.#operations.runRestartStep(slot, withAgentMeta(action, replica.facts), wallMs, (isDone) => {
      restart.state = isDone ? 'ready' : 'failed';
    });
  }
}
