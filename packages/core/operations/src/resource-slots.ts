import { mayBeOneService } from '@holdfast/cluster-state';
import { type GraphAction, OCF } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import { type AgentMetadataCache, isSameAgent } from './agent-metadata-cache.ts';
import type { ChangeLog } from './change-log.ts';
import { OperationHistory } from './operation-history.ts';
import type { PersistedNodeState } from './persisted-node-state.ts';
import { type PersistedResource, probeOf } from './persisted-resource.ts';
import { type Job, ResourceSlot } from './resource-slot.ts';
import { hasSameParameters, type StartedInstance } from './started-instance.ts';
import type { TransientAttributes } from './transient-attributes.ts';

/** The components that `ResourceSlots` uses. */
export interface RecordParts {
  readonly memory: PersistedNodeState;
  readonly agents: AgentMetadataCache;
  readonly changes: ChangeLog;
  readonly attributes: TransientAttributes;
}

/** The resources for which this node has a history, and the cleanup operations on them. */
export class ResourceSlots {
  /** Resources that may arrive by live migration without a local operation. No probe can rule them out. */
  expected: ReadonlyMap<string, unknown> = new Map();
  /** Whether the history of a possibly active resource was removed since the last scan for orphans. */
  hasForgotten = false;
  readonly #slots = new Map<string, ResourceSlot>();
  /** Slots whose history was removed while the resource was active. Kept until the next operation, normally a probe. */
  readonly #unproven = new Map<string, ResourceSlot>();
  readonly #parts: RecordParts;

  constructor(parts: RecordParts) {
    this.#parts = parts;
  }

  get(resource: string): ResourceSlot | undefined {
    return this.#slots.get(resource);
  }

  /** Returns a resource's slot, including one that has no history any more but may be active. */
  known(resource: string): ResourceSlot | undefined {
    return this.#slots.get(resource) ?? this.#unproven.get(resource);
  }

  all(): IterableIterator<ResourceSlot> {
    return this.#slots.values();
  }

  /** Returns the slot of an action's resource, creating it from the persisted state if necessary. */
  open(action: GraphAction, resource: NonNullable<GraphAction['resource']>): ResourceSlot {
    const { memory, agents, changes } = this.#parts;
    const before = this.#slots.get(resource.id);
    if (before) {
      before.lastAction = action;
      // A start with a different agent is unrelated to the previous instance.
      if (action.operation === 'start' && !isSameAgent(before.history.resource, resource))
        this.reset(before, resource);
      return before;
    }
    const unproven = this.#unproven.get(resource.id);
    const slot = new ResourceSlot({ ...action, resource }, unproven?.toPersisted() ?? memory.take(resource));
    const known = agents.of(slot.history.resource);
    if (known) slot.history.complete(known);
    if (unproven) slot.activeSince = unproven.activeSince;
    slot.isInherited = unproven ? unproven.isInherited : slot.instance !== undefined;
    this.#unproven.delete(slot.id);
    this.#slots.set(slot.id, slot);
    // The leader may not know of the removal yet, and the next operation may leave no record, so report a change.
    if (changes.removed.delete(slot.id)) changes.changed(slot.id);
    return slot;
  }

  /** Resets a slot to the configured resource, because its previous instance is gone. */
  reset(slot: ResourceSlot, resource: NonNullable<GraphAction['resource']>): void {
    slot.instance = undefined;
    slot.history = new OperationHistory(resource);
    const known = this.#parts.agents.of(resource);
    if (known) slot.history.complete(known);
  }

  /** Yields the resources that earlier records show as possibly active, and that have no history until a probe. */
  *unprobed(): Generator<PersistedResource> {
    yield* this.#parts.memory.untaken();
    for (const slot of this.#unproven.values()) {
      const remembered = slot.toPersisted();
      if (remembered) yield remembered;
    }
  }

  /** Returns the slot of a possibly active resource in order to stop it, reopening the slot if necessary. */
  toStop(resource: string): ResourceSlot | undefined {
    const inherited = this.inherited().find(({ id }) => id === resource);
    const action = inherited ? probeOf(inherited) : this.#unproven.get(resource)?.lastAction;
    return action?.resource ? this.open(action, action.resource) : this.#slots.get(resource);
  }

  /** Adds the missing digests to the records that were made before an agent's metadata was read. */
  completeHistories(): void {
    const { agents, changes } = this.#parts;
    for (const slot of this.#slots.values()) {
      const facts = agents.of(slot.history.resource);
      if (facts && slot.history.complete(facts)) changes.changed(slot.id);
    }
  }

  /** Returns the instances that an earlier incarnation left on this boot of the host, until they are probed. */
  inherited(): PersistedResource[] {
    return [...this.#parts.memory.untaken()].filter(({ copy }) => copy !== undefined);
  }

  /** Returns the resources that this incarnation has started, found or expects. */
  activeResources(): string[] {
    return this.#active().map(({ id }) => id);
  }

  /** Returns every service that may be active here, whichever incarnation started it, most recently started first. */
  possiblyActive(): string[] {
    const own = this.#active().filter(({ history }) => history.resource.class !== 'stonith');
    return [...own, ...this.inherited()]
      .sort((left, right) => (right.activeSince ?? 1) - (left.activeSince ?? 1))
      .map(({ id }) => id);
  }

  #active(): ResourceSlot[] {
    return [...this.#slots.values(), ...this.#unproven.values()].filter(
      ({ id, activeSince }) => activeSince > 0 || this.expected.has(id),
    );
  }

  /** Returns true unless the local instance is known not to be promoted. A monitor that fails no longer shows that. */
  mayBePromoted(resource: string): boolean {
    const slot = this.#slots.get(resource);
    const role = slot?.history.role;
    return role !== 'stopped' && (role !== 'unpromoted' || slot?.hasFailedMonitor === true);
  }

  /** Returns true if an operation other than a recurring one is running or queued. */
  hasOneTimeJob(resource: string): boolean {
    const slot = this.#slots.get(resource);
    return [slot?.running?.job, ...(slot?.queue ?? [])].some((job) => job?.intervalMs === 0);
  }

  /** Clears the matching failures and fail counts, or all of them if called without arguments. */
  cleanup(resource?: string, operation?: string, intervalMs?: number): void {
    const { attributes, changes } = this.#parts;
    if (attributes.clearFailures(resource, operation, intervalMs)) changes.forced = true;
    for (const slot of this.#slots.values()) {
      if (resource !== undefined && slot.id !== resource) continue;
      slot.rerunFailedMonitors();
      if (slot.history.forgetCheckedMigration()) changes.changed(slot.id);
      if (!slot.history.hasFailure) continue;
      if (slot.clearance !== 'pending') slot.history.forgetFailures();
      changes.changed(slot.id);
    }
  }

  /** Removes a failure that was not the service's own. Unlike a cleanup, this leaves the fail counts. */
  withdrawFailure(slot: ResourceSlot): void {
    const { changes } = this.#parts;
    slot.rerunFailedMonitors();
    slot.history.forgetFailures();
    changes.changed(slot.id);
    changes.unsolicited = true;
  }

  /**
   * Performs an operator's cleanup: removes the whole history of failed resources, so that they are probed again.
   * Clearing only the failure would leave a failed stop as the newest record.
   */
  cleanupByOperator(resource?: string, operation?: string): void {
    const failed = [...this.#slots.values()].filter(
      ({ id, history }) => history.hasFailure && (resource === undefined || resource === id),
    );
    this.cleanup(resource, operation);
    for (const slot of failed) if (slot.idle) this.#drop(slot);
  }

  /** Removes the history of one resource or of all, so that the leader probes again. Busy resources are skipped. */
  forget(resource?: string): void {
    const slots = resource === undefined ? [...this.#slots.values()] : [this.#slots.get(resource)];
    for (const slot of slots) if (slot?.idle) this.#drop(slot);
  }

  /**
   * After a stop, discards the stale history of the same service under another name. Such a history arises when a
   * running resource is renamed, and a probe of the new name finds the instance before it is stopped under the old
   * name.
   *
   * @param isDeleted the stopped resource is no longer configured, so its successor may also have other parameters
   */
  forgetAliases(stopped: ResourceSlot, instance: StartedInstance, isDeleted: boolean): void {
    for (const other of [...this.#slots.values()]) {
      if (!other.instance?.found) continue;
      const isSuccessor =
        isDeleted &&
        isSameAgent(stopped.history.resource, other.history.resource) &&
        mayBeOneService(instance.parameters, other.instance.parameters);
      if (
        !isSuccessor &&
        !isSameUnderTwoNames({ slot: stopped, instance }, { slot: other, instance: other.instance })
      )
        continue;
      if (other.idle) this.forgetAndNotify(other.id);
      else other.belongedToOtherName = true;
    }
  }

  /** Returns true if a monitor's result only reflects a past or ongoing stop of the instance under another name. */
  isStopOfOtherName(slot: ResourceSlot, { operation }: Job, { rcCode }: AgentResult): boolean {
    const { belongedToOtherName, instance } = slot;
    slot.belongedToOtherName = false;
    if (operation !== 'monitor') return false;
    if (belongedToOtherName) return true;
    if (!instance?.found || rcCode === OCF.ok) return false;
    return [...this.#slots.values()].some(
      (other) =>
        other.instance !== undefined &&
        other.running?.job.operation === 'stop' &&
        isSameUnderTwoNames({ slot, instance }, { slot: other, instance: other.instance }),
    );
  }

  /** Removes a history without a command, and flags that in the report so the leader does not rely on it forever. */
  forgetAndNotify(resource: string): void {
    this.forget(resource);
    this.#parts.changes.unsolicited = true;
  }

  /** Removes a history. An active resource stays tracked, because only a probe or stop proves that it has stopped. */
  #drop(slot: ResourceSlot): void {
    this.#slots.delete(slot.id);
    if (slot.activeSince > 0) {
      this.#unproven.set(slot.id, slot);
      this.hasForgotten = true;
    }
    this.#parts.changes.dropped(slot.id);
  }
}

interface NamedInstance {
  readonly slot: ResourceSlot;
  readonly instance: StartedInstance;
}

/** Returns true if two resource names refer to one service. False if there are no parameters to compare. */
function isSameUnderTwoNames(one: NamedInstance, other: NamedInstance): boolean {
  return (
    one.slot.id !== other.slot.id &&
    Object.keys(one.instance.parameters).length > 0 &&
    isSameAgent(one.slot.history.resource, other.slot.history.resource) &&
    hasSameParameters(one.instance, other.instance)
  );
}
