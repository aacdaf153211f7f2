import { NEVER, type StoreOperation } from '@holdfast/ports';
import { type AgentOf, isSameAgent } from './agent-metadata-cache.ts';
import { ArmedWatchdogRecord } from './armed-watchdog-record.ts';
import type { PersistedResource } from './persisted-resource.ts';
import type { ResourceSlot } from './resource-slot.ts';
import type { StartedInstance } from './started-instance.ts';
import type { TransientAttributes } from './transient-attributes.ts';

interface IncarnationRecord {
  /** The boot of the host during which this was written; empty if the host provides no boot id. */
  readonly bootId: string;
  readonly incarnation: number;
  readonly lastCallId: number;
}

/** The in-memory state from which `PersistedNodeState` is written. */
export interface PersistableState {
  readonly attributes: TransientAttributes;
  readonly slots: { known(resource: string): ResourceSlot | undefined };
  readonly lastCallId: number;
}

const INCARNATION_RECORD_KEY = 'member/life';
const ATTRIBUTES_KEY = 'member/attributes';
const RESOURCE_PREFIX = 'member/resource/';
/** Debounce interval for writes, so that hundreds of results cost only a few. Milliseconds. */
const DEBOUNCE_MS = 200;

/**
 * Persists node-owned state: fail counts and other transient attributes, and the agent, parameters,
 * options and digests that each resource was started with.
 *
 * A daemon that restarts while its host stays up finds the same services with the same failures, so all of this state
 * stays valid. A reboot or a clean leave discards it. Fencing also discards the attributes, because a failed resource
 * has then been started from scratch or moved to another node. This matches Pacemaker's `reboot` lifetime. Nothing
 * waits for these writes: a crash may lose the latest changes, which a probe and the next failure restore.
 */
export class PersistedNodeState {
  readonly watchdog: ArmedWatchdogRecord;
  readonly #bootId: string;
  readonly #incarnation: number;
  readonly #persist: (batch: readonly StoreOperation[]) => void;
  readonly #remembered = new Map<string, PersistedResource>();
  readonly #changed = new Set<string>();
  readonly #onDisk = new Set<string>();
  readonly #written = new WeakSet<StartedInstance>();
  #record: IncarnationRecord | undefined;
  #restored: Readonly<Record<string, string>> = {};
  #attributesVersion = 0;
  #dueMs = NEVER;

  constructor(options: {
    records: ReadonlyMap<string, unknown>;
    bootId: string;
    incarnation: number;
    persist: (batch: readonly StoreOperation[]) => void;
  }) {
    const { records, bootId, incarnation, persist } = options;
    this.watchdog = new ArmedWatchdogRecord(options);
    this.#bootId = bootId;
    this.#incarnation = incarnation;
    this.#persist = persist;
    this.#record = records.get(INCARNATION_RECORD_KEY) as IncarnationRecord | undefined;
    for (const key of records.keys()) if (key.startsWith(RESOURCE_PREFIX)) this.#onDisk.add(key);
    if (!this.#record) return;
    // Two unknown boot ids count as equal: a stale fail count costs a cleanup, but a lost one may cause a restart loop.
    if (this.#record.bootId !== bootId) {
      this.forgetAll();
      return;
    }
    this.#restored = (records.get(ATTRIBUTES_KEY) as Record<string, string> | undefined) ?? {};
    for (const key of this.#onDisk) {
      const resource = records.get(key) as PersistedResource;
      this.#remembered.set(resource.id, resource);
      if (resource.copy) this.#written.add(resource.copy);
    }
  }

  /** Transient attributes of the previous incarnation. */
  get attributes(): Readonly<Record<string, string>> {
    return this.#restored;
  }

  /** The last persisted call id. This incarnation numbers its calls above it. */
  get lastCallId(): number {
    return this.#record?.lastCallId ?? 0;
  }

  /** The newest incarnation that wrote this state. */
  get writtenBy(): number {
    return this.#record?.incarnation ?? 0;
  }

  /** Removes and returns the persisted state of a resource, to seed its history in this incarnation. */
  take(resource: AgentOf & { readonly id: string }): PersistedResource | undefined {
    const known = this.#remembered.get(resource.id);
    this.#remembered.delete(resource.id);
    // A record of a different agent is useful only if it has start parameters, as that instance must be probed first.
    return known?.copy !== undefined || (known && isSameAgent(known, resource)) ? known : undefined;
  }

  /** Returns the resources of earlier incarnations that have no history in this one yet. */
  untaken(): IterableIterator<PersistedResource> {
    return this.#remembered.values();
  }

  /** Whether an earlier incarnation started an instance that this one has not probed. */
  get hasUnprobed(): boolean {
    return this.#remembered.size > 0;
  }

  /** Marks a resource's history as changed or removed. */
  note(resource: string): void {
    this.#changed.add(resource);
  }

  /** Discards all persisted state, because the host has rebooted or the node has left. */
  forgetAll(): void {
    this.#remembered.clear();
    for (const key of this.#onDisk) this.#changed.add(key.slice(RESOURCE_PREFIX.length));
    this.forgetAttributes();
  }

  /**
   * Discards only the attributes, after the node was fenced without a reboot. Non-exclusive instances may have survived
   * the fencing, and one whose resource has since been deleted can be found only through its persisted record.
   */
  forgetAttributes(): void {
    this.#restored = {};
    this.#record = undefined;
    this.#attributesVersion = -1;
  }

  /** Writes the pending changes once the debounce interval has passed. */
  advance(nowMs: number, of: PersistableState): void {
    if (this.#changed.size === 0 && this.#attributesVersion === of.attributes.version) return;
    if (this.#dueMs === NEVER) this.#dueMs = nowMs + DEBOUNCE_MS;
    if (nowMs >= this.#dueMs || [...this.#changed].some((id) => this.#isUnrecordedStart(id, of)))
      this.write(of);
  }

  /** A start is written at once, because a later incarnation without quorum can stop only what it finds here. */
  #isUnrecordedStart(id: string, { slots }: PersistableState): boolean {
    const slot = slots.known(id);
    return slot?.instance !== undefined && !slot.instance.found && !this.#written.has(slot.instance);
  }

  write(of: PersistableState): void {
    this.#dueMs = NEVER;
    this.#record = { bootId: this.#bootId, incarnation: this.#incarnation, lastCallId: of.lastCallId };
    const batch: StoreOperation[] = [{ op: 'put', key: INCARNATION_RECORD_KEY, value: this.#record }];
    if (this.#attributesVersion !== of.attributes.version) {
      this.#attributesVersion = of.attributes.version;
      batch.push({ op: 'put', key: ATTRIBUTES_KEY, value: of.attributes.toRecord() });
    }
    for (const id of this.#changed) this.#writeResource(id, of.slots.known(id), batch);
    this.#changed.clear();
    this.#persist(batch);
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  #writeResource(id: string, slot: ResourceSlot | undefined, batch: StoreOperation[]): void {
    const key = `${RESOURCE_PREFIX}${id}`;
    const value = slot ? slot.toPersisted() : this.#remembered.get(id);
    if (value) {
      batch.push({ op: 'put', key, value });
      this.#onDisk.add(key);
      if (value.copy) this.#written.add(value.copy);
    } else if (this.#onDisk.delete(key)) {
      batch.push({ op: 'delete', key });
    }
  }
}
