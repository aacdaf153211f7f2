import type { GraphAction } from '@holdfast/model';
import { type OperationExecutor, type ResourceSlot, withAgentMeta } from '@holdfast/operations';
import { type LocalInstance, planRestart, remainingMs, type Streak } from '@holdfast/planning';
import { assert } from '@holdfast/ports';
import { majorityContactMs } from '../authority/majority-contact.ts';
import type { NodeContext } from '../node-context.ts';

/** Attempts that lie further apart than this begin a new streak. It is twice the longest wait between two. */
const STREAK_MS = 120_000;
/** A refusal is reviewed after this time, or later if many instances have failed. */
const REVIEW_MS = 2000;
const REVIEW_PER_INSTANCE_MS = 100;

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
  /** When each failed instance is next considered for a restart. */
  readonly #reviewAtMs = new Map<ResourceSlot, number>();
  /** The restarts in progress. They have no instance in common. */
  readonly #restarts = new Set<Restart>();

  constructor(context: NodeContext, operations: OperationExecutor, permission: RestartPermission) {
    this.#context = context;
    this.#operations = operations;
    this.#permission = permission;
  }

  advance(): void {
    for (const restart of this.#restarts) this.#continue(restart);
    const { keepsInstances } = this.#permission;
    for (const slot of this.#reviewAtMs.keys()) {
      if (keepsInstances && slot.needsRestart && this.#operations.slots.get(slot.id) === slot) continue;
      slot.outage = undefined;
      this.#reviewAtMs.delete(slot);
    }
    if (!keepsInstances) {
      if (this.#streaks.size > 0) this.#streaks.clear();
      return;
    }
    const { timers, timing, nowMs } = this.#context;
    // The oldest instance comes first, because its restart may include the others.
    const failed = [...this.#operations.slots.all()]
      .filter((slot) => slot.needsRestart && !slot.isRestarting && slot.idle && this.#isService(slot))
      .sort((a, b) => a.activeSince - b.activeSince);
    // A majority is about to have a leader, which also knows the other nodes.
    if (
      failed.length === 0 ||
      !timers.hasPassed('restart in place', majorityContactMs(this.#context) + timing.leaseMs)
    )
      return;
    const due = failed.find((slot) =>
      timers.hasPassed('restart in place', this.#reviewAtMs.get(slot) ?? nowMs),
    );
    if (due === undefined) return;
    const waitMs = this.#review(due) ?? Math.max(REVIEW_MS, failed.length * REVIEW_PER_INSTANCE_MS);
    this.#reviewAtMs.set(due, nowMs + waitMs);
    // Each review reads the configuration, so the next one has a step of its own.
    timers.after('restart in place', 1);
  }

  /** A fence device has no process, and a resource that prefers availability has a recovery of its own (rule 30). */
  #isService({ id, history }: ResourceSlot): boolean {
    return history.resource.class !== 'stonith' && !this.#context.replica.facts.prefersAvailability(id);
  }

  /** Restarts a failed instance if that is due. Returns how long the next attempt must wait, unless there is none. */
  #review(slot: ResourceSlot): number | undefined {
    const { replica, outbox, options, nowMs } = this.#context;
    const { id } = slot;
    const plan = planRestart(this.#context, this.#operations, id, (each) => this.#stateOf(each));
    if (plan.kind === 'ignored') return undefined;
    if (plan.kind === 'refused') {
      const outage = `it is not restarted in place: ${plan.reason}`;
      const text = `${id} has failed, and is not restarted in place: ${plan.reason}`;
      if (slot.outage !== outage)
        outbox.log('warn', 'restart-refused', text, { resource: id, node: options.name });
      slot.outage = outage;
      return undefined;
    }
    const streak = this.#streaks.get(id);
    const waitMs = (streak && remainingMs(replica.facts, id, 'restart', streak, nowMs)) ?? 0;
    const earlier = streak && nowMs - streak.lastMs < STREAK_MS ? streak.failures : 0;
    slot.outage = `it is being restarted in place${earlier === 0 ? '' : `, attempt ${earlier + 1}`}`;
    if (waitMs > 0) return waitMs;
    if (plan.steps.some(({ resource }) => this.#operations.slots.get(resource?.id ?? '')?.isRestarting))
      return undefined;
    this.#streaks.set(id, { failures: earlier + 1, retries: 0, beganMs: 0, lastMs: nowMs });
    this.#begin(id, [...plan.steps]);
    return 0;
  }

  #stateOf(id: string): LocalInstance {
    const slot = this.#operations.slots.get(id);
    return {
      id,
      role: slot?.steadyRole,
      failure: slot?.monitorFailure,
      lastFailure: slot?.history.lastFailure,
      refusal: this.#permission.restartRefused(id),
    };
  }

  #begin(failed: string, steps: GraphAction[]): void {
    const { outbox, options } = this.#context;
    const slots = new Map<string, ResourceSlot>();
    for (const { resource } of steps) {
      const slot = this.#operations.slots.get(resource?.id ?? '');
      assert(slot !== undefined, 'only an instance with a history is restarted in place (rule 15)');
      slot.isRestarting = true;
      slots.set(slot.id, slot);
    }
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
