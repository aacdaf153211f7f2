import { type GraphAction, OCF } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import { mayBeOneService } from '../replicated/service-identity.ts';
import { type AgentKnowledge, isSameAgent } from './agent-knowledge.ts';
import type { ChangeLog } from './change-log.ts';
import type { MemberMemory } from './member-memory.ts';
import { OperationHistory, provesNotPromoted } from './operation-history.ts';
import type { RememberedResource } from './remembered-resource.ts';
import { type Job, ResourceSlot } from './resource-slot.ts';
import { isSameCopy, type StartedCopy } from './started-copy.ts';
import type { TransientAttributes } from './transient-attributes.ts';

/** Parts of the member that the records of its resources need. */
export interface RecordParts {
  readonly memory: MemberMemory;
  readonly agents: AgentKnowledge;
  readonly changes: ChangeLog;
  readonly attributes: TransientAttributes;
}

/** The resources that this member has records of, and what operators may do to those. */
export class ResourceSlots {
  /** Resources that may come here by a live migration, with nothing being executed here: no probe rules them out. */
  expected: ReadonlyMap<string, unknown> = new Map();
  /** Records of something that may be active were forgotten since this was last looked at. */
  hasForgotten = false;
  readonly #slots = new Map<string, ResourceSlot>();
  /** Without records, but not proven stopped: when these were last known to be active, until a probe has ended. */
  readonly #unproven = new Map<string, ResourceSlot>();
  readonly #parts: RecordParts;

  constructor(parts: RecordParts) {
    this.#parts = parts;
  }

  get(resource: string): ResourceSlot | undefined {
    return this.#slots.get(resource);
  }

  /** Also what there are no records of any more, but what may be active. */
  known(resource: string): ResourceSlot | undefined {
    return this.#slots.get(resource) ?? this.#unproven.get(resource);
  }

  all(): IterableIterator<ResourceSlot> {
    return this.#slots.values();
  }

  /** The slot of an action's resource; a new one begins with what the member remembers. */
  open(action: GraphAction, resource: NonNullable<GraphAction['resource']>): ResourceSlot {
    const { memory, agents, changes } = this.#parts;
    const before = this.#slots.get(resource.id);
    if (before) {
      before.lastAction = action;
      // A start by another agent has nothing to do with what was here.
      if (action.operation === 'start' && !isSameAgent(before.history.resource, resource))
        this.beginAnew(before, resource);
      return before;
    }
    const unproven = this.#unproven.get(resource.id);
    const slot = new ResourceSlot({ ...action, resource }, unproven?.toRemember() ?? memory.take(resource));
    const known = agents.of(slot.history.resource);
    if (known) slot.history.complete(known);
    slot.activeSince = unproven?.activeSince ?? 0;
    this.#unproven.delete(slot.id);
    this.#slots.set(slot.id, slot);
    // The leader may not have heard yet that the record before is gone, and what follows may leave none.
    if (changes.removed.delete(slot.id)) changes.changed(slot.id);
    return slot;
  }

  /** The copy of before is gone: from here on the resource is what the configuration names. */
  beginAnew(slot: ResourceSlot, resource: NonNullable<GraphAction['resource']>): void {
    slot.copy = undefined;
    slot.history = new OperationHistory(resource);
    const known = this.#parts.agents.of(resource);
    if (known) slot.history.complete(known);
  }

  /** Resources that may be active here by earlier records and have none now: only a probe will tell. */
  *unlooked(): Generator<RememberedResource> {
    yield* this.#parts.memory.untaken();
    for (const slot of this.#unproven.values()) {
      const remembered = slot.toRemember();
      if (remembered) yield remembered;
    }
  }

  /** The slot of what may be active here, to be stopped. */
  toStop(resource: string): ResourceSlot | undefined {
    const action = this.#unproven.get(resource)?.lastAction;
    return action?.resource ? this.open(action, action.resource) : this.#slots.get(resource);
  }

  /** An agent has told about itself: records made meanwhile get the digests they lack. */
  completeHistories(): void {
    const { agents, changes } = this.#parts;
    for (const slot of this.#slots.values()) {
      const facts = agents.of(slot.history.resource);
      if (facts && slot.history.complete(facts)) changes.changed(slot.id);
    }
  }

  /** Resources that may be active here, the last started first. */
  activeResources(): string[] {
    const active = [...this.#slots.values(), ...this.#unproven.values()].filter(
      ({ id, activeSince }) => activeSince > 0 || this.expected.has(id),
    );
    return active.sort((left, right) => right.activeSince - left.activeSince).map((slot) => slot.id);
  }

  /** True if the records leave open that the copy here is promoted. */
  mayBePromoted(resource: string): boolean {
    const slot = this.#slots.get(resource);
    if (slot === undefined) return this.#unproven.has(resource);
    return !provesNotPromoted(slot.history.toResourceHistory());
  }

  isBusy(resource: string): boolean {
    return this.#slots.get(resource)?.idle === false;
  }

  /** An operator has seen the failures. Without arguments: all of them. */
  cleanup(resource?: string, operation?: string, intervalMs?: number): void {
    const { attributes, changes } = this.#parts;
    if (attributes.clearFailures(resource, operation, intervalMs)) changes.forced = true;
    for (const slot of this.#slots.values()) {
      if (resource !== undefined && slot.id !== resource) continue;
      slot.askAgain();
      if (!slot.history.hasFailure) continue;
      slot.history.forgetFailures();
      changes.changed(slot.id);
    }
  }

  /**
   * An operator has mended what failed: forgets the whole history of resources with a failure, so that they are probed
   * again. Forgetting the failure alone would leave a failed stop as the last word.
   */
  cleanupByOperator(resource?: string, operation?: string): void {
    const failed = [...this.#slots.values()].filter(
      ({ id, history }) => history.hasFailure && (resource === undefined || resource === id),
    );
    this.cleanup(resource, operation);
    for (const slot of failed) if (slot.idle) this.#drop(slot);
  }

  /** Removes the history of one resource, or all of it, so that the leader probes again. Busy ones are kept. */
  forget(resource?: string): void {
    const slots = resource === undefined ? [...this.#slots.values()] : [this.#slots.get(resource)];
    for (const slot of slots) if (slot?.idle) this.#drop(slot);
  }

  /**
   * A copy was stopped: what is known of the same service under another name is not true any more. That happens to a
   * resource that was renamed while it ran, when its copy is found by the new name before the old one has stopped it.
   *
   * @param isDeleted the stopped resource is no longer configured, so its successor may have other parameters too
   */
  forgetSame(stopped: ResourceSlot, copy: StartedCopy, isDeleted: boolean): void {
    for (const other of [...this.#slots.values()]) {
      if (!other.copy?.found) continue;
      const isSuccessor =
        isDeleted &&
        isSameAgent(stopped.history.resource, other.history.resource) &&
        mayBeOneService(copy.parameters, other.copy.parameters);
      if (!isSuccessor && !isSameUnderTwoNames({ slot: stopped, copy }, { slot: other, copy: other.copy }))
        continue;
      if (other.idle) this.lose(other.id);
      else other.wasAnothers = true;
    }
  }

  /** True if a monitor tells only that the copy found here was another name's, which is being stopped or has been. */
  isAnothersEnd(slot: ResourceSlot, { operation }: Job, { rcCode }: AgentResult): boolean {
    const { wasAnothers, copy } = slot;
    slot.wasAnothers = false;
    if (operation !== 'monitor') return false;
    if (wasAnothers) return true;
    if (!copy?.found || rcCode === OCF.ok) return false;
    return [...this.#slots.values()].some(
      (other) =>
        other.copy !== undefined &&
        other.running?.job.operation === 'stop' &&
        isSameUnderTwoNames({ slot, copy }, { slot: other, copy: other.copy }),
    );
  }

  /** Forgets what no command asked to forget: without a word the leader would go by the old record for good. */
  lose(resource: string): void {
    this.forget(resource);
    this.#parts.changes.unsolicited = true;
  }

  /** To have no record of a resource does not stop it: only a probe or a stop proves that. */
  #drop(slot: ResourceSlot): void {
    this.#slots.delete(slot.id);
    if (slot.activeSince > 0) {
      this.#unproven.set(slot.id, slot);
      this.hasForgotten = true;
    }
    this.#parts.changes.dropped(slot.id);
  }
}

interface NamedCopy {
  readonly slot: ResourceSlot;
  readonly copy: StartedCopy;
}

/** True if one service is known here by two names. Without parameters nothing tells. */
function isSameUnderTwoNames(one: NamedCopy, other: NamedCopy): boolean {
  return (
    one.slot.id !== other.slot.id &&
    Object.keys(one.copy.parameters).length > 0 &&
    isSameAgent(one.slot.history.resource, other.slot.history.resource) &&
    isSameCopy(one.copy, other.copy)
  );
}
