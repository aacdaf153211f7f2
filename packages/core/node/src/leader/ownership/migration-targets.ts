import {
  asHandedOver,
  asStopped,
  assessOwnership,
  endsWithProbe,
  hasArrived,
  hasLeft,
  isFoundActive,
  isInterrupted,
  type MigrationProgress,
  migrateToOf,
  migrationCheckOf,
  newestRecord,
  predatesMigration,
  progressOf,
  provesStopped,
  type ReportedState,
  type ReportRegistry,
  readTransitionKey,
  withFailedMigration,
  withoutFailedMigration,
  withoutTimes,
} from '@holdfast/cluster-state';
import type { ResourceHistory } from '@holdfast/model';
import type { OwnershipRecord } from '@holdfast/protocol/log';
import type { Uses } from '../../node-context.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';
import { sendReprobe } from '../transitions/resource-cleanup.ts';

type Context = Uses<'timing' | 'timers' | 'outbox' | 'replica' | 'maintenanceScope' | 'nowMs'>;

/**
 * Tracks what may have arrived on the targets of live migrations. `migrate_to` runs on the source, so a virtual machine
 * can appear on the target after its last probe and without any operation there. The target's earlier history therefore
 * proves nothing. The only valid evidence is an operation that this leader ordered after no migration could be in
 * progress any more. If there is none, the target is reprobed.
 */
export class MigrationTargets {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #current: ActiveTransitions;
  /** Per ownership record name, the last transition that dispatched an action for it. */
  readonly #dispatched: ReadonlyMap<string, number>;
  /** Per ownership record name, the transition since which no migration to that node is in progress. */
  readonly #quietSince = new Map<string, number>();
  readonly #reprobeAtMs = new Map<string, number>();

  constructor(
    context: Context,
    parts: { reports: ReportRegistry; current: ActiveTransitions; dispatched: ReadonlyMap<string, number> },
  ) {
    this.#context = context;
    this.#reports = parts.reports;
    this.#current = parts.current;
    this.#dispatched = parts.dispatched;
  }

  /**
   * Returns true if the target has reported applying the grant, and so knows that the instance may arrive. Returns
   * undefined if that incarnation of the target is gone. The migration waits for this, because a target that is cut off
   * earlier would not know what to stop, and would keep feeding the watchdog whose timeout counts as its fencing (rules
   * 11 and 15).
   */
  isAnnounced({ instance, node, incarnation }: OwnershipRecord): boolean | undefined {
    const { members, owners } = this.#context.replica.state;
    const record = members.get(node);
    const here = record?.status === 'admitted' && record.incarnation === incarnation;
    const entry = here ? this.#reports.current(node, incarnation) : undefined;
    const owner = owners
      .get(instance)
      ?.find((each) => each.node === node && each.incarnation === incarnation && each.arriving);
    if (!entry || !owner) return undefined;
    // Rule 6 applies to the target too: its probes must be recorded first.
    return record?.probed === true && entry.appliedIndex >= (owner.since ?? 0);
  }

  /** Returns true if the target's newest operation was ordered after the instance could last have arrived. */
  isFresh(target: OwnershipRecord, entry: ReportedState): boolean {
    const quietSince = this.#quietSince.get(ownershipRecordName(target));
    if (quietSince === undefined) return false;
    // The instance had arrived, and has left again. A reprobe would erase the record of that.
    if (!target.from && hasLeft(entry.histories.get(target.instance))) return this.isQuiet(target);
    const { term } = this.#context.replica.consensus;
    const newest = newestOrder(entry, target.instance);
    const from = Math.max(quietSince, this.#dispatched.get(ownershipRecordName(target)) ?? 0);
    if (newest?.term !== term || newest.transition <= from) return false;
    return this.isQuiet(target);
  }

  /** Returns true if a migration to this owner was interrupted, and no stop has succeeded there since. */
  needsStop(target: OwnershipRecord, entry: ReportedState): boolean {
    const history = entry.histories.get(target.instance);
    const { state } = this.#context.replica;
    if (!history || !isInterrupted(state, target, history, this.#atSource(target))) return false;
    const isStopped = provesStopped(history) && newestRecord(history)?.operation === 'stop';
    return !(isStopped && this.isFresh(target, entry));
  }

  /** Returns how far the migration to this owner has come, according to its source. */
  #progress(target: OwnershipRecord): MigrationProgress {
    return progressOf(this.#atSource(target), target.node);
  }

  /** Returns true if `migrate_to` has failed, but probes have since found the instance on the target only. */
  hasTakenOver(target: OwnershipRecord, entry: ReportedState): boolean {
    const isActive = isFoundActive(entry.histories.get(target.instance));
    return isActive && this.#progress(target) === 'gone' && this.isFresh(target, entry);
  }

  /** Returns a node's history for the policy engine, adjusted for what is known of a migration from or to that node. */
  read(member: string, entry: ReportedState, history: ResourceHistory): ResourceHistory {
    const { ownershipRecords, owners } = this.#context.replica.state;
    const isOpen = ownershipRecords.arriving.has(history.id);
    const owner = (isOpen ? owners.get(history.id) : [])?.find(({ node, from }) => node === member && from);
    const own =
      migrationCheckOf(history) && !this.#isOnBothSides(history.id)
        ? withoutFailedMigration(history)
        : history;
    if (!owner?.from) return isOpen && this.#hasArrivedElsewhere(history) ? asHandedOver(own) : own;
    const target = { instance: history.id, ...owner };
    if (this.needsStop(target, entry)) return withFailedMigration(own, owner.from.node);
    return this.#readTarget(target, entry, own);
  }

  /** Hides the records of a migration target that say nothing about the outcome of the migration. */
  #readTarget(target: OwnershipRecord, entry: ReportedState, history: ResourceHistory): ResourceHistory {
    const progress = this.#progress(target);
    if (progress === 'unknown') return history;
    if (progress === 'sent') return this.#awaitsMigrateFrom(target, entry) ? withoutTimes(history) : history;
    if (progress !== 'sending' && this.isFresh(target, entry)) return history;
    const isProbed = endsWithProbe(history);
    // Without records, the policy engine probes the target before it starts the instance anywhere.
    if (progress !== 'sending' && this.#quietSince.has(ownershipRecordName(target)))
      return isProbed || provesStopped(history) ? { ...history, operations: [] } : history;
    // A probe during the transfer finds the paused, incomplete instance.
    return isProbed && isFoundActive(history) ? asStopped(history) : history;
  }

  /** Returns true if the instance has stayed on the source of a failed migration and may be on its target too. */
  #isOnBothSides(instance: string): boolean {
    const { owners, members } = this.#context.replica.state;
    return (owners.get(instance) ?? []).some((owner) => {
      const target = { instance, ...owner };
      const entry = this.#reports.current(owner.node, members.get(owner.node)?.incarnation ?? 0);
      const history = entry?.histories.get(instance);
      if (!entry || !history || this.#progress(target) !== 'stayed') return false;
      return (
        assessOwnership(entry, instance) === 'held' && endsWithProbe(history) && this.isFresh(target, entry)
      );
    });
  }

  /** Returns true if the node to which this history's last migration went has completed it. */
  #hasArrivedElsewhere(history: ResourceHistory): boolean {
    const atTarget = this.#reports.get(migrateToOf(history)?.migrateTarget ?? '')?.histories.get(history.id);
    return atTarget !== undefined && hasArrived(atTarget);
  }

  /** Returns true if the source has sent the instance, and nothing has been ordered on the target since. */
  #awaitsMigrateFrom(target: OwnershipRecord, entry: ReportedState): boolean {
    const history = entry.histories.get(target.instance);
    if (!history || this.#progress(target) !== 'sent') return false;
    return predatesMigration(history, this.#atSource(target));
  }

  /** Returns the instance's history as reported by the current incarnation of the migration's source. */
  #atSource({ instance, from }: OwnershipRecord): ResourceHistory | undefined {
    const source = this.#context.replica.state.members.get(from?.node ?? '');
    return source && this.#reports.current(source.name, source.incarnation)?.histories.get(instance);
  }

  /** Returns true if nothing is in progress that could bring the instance to this owner. */
  isQuiet(target: OwnershipRecord): boolean {
    return this.#isQuiet(target, this.#current.migrating());
  }

  /** Reprobes the targets whose evidence that nothing arrived is stale. Returns those whose evidence is fresh. */
  advance(): readonly string[] {
    const { state } = this.#context.replica;
    if (state.ownershipRecords.arriving.size === 0 && this.#quietSince.size === 0) return [];
    const settled: string[] = [];
    const known = new Set<string>();
    const migrating = this.#current.migrating();
    for (const instance of state.ownershipRecords.arriving) {
      for (const owner of state.owners.get(instance) ?? []) {
        if (!owner.arriving) continue;
        known.add(ownershipRecordName({ instance, ...owner }));
        if (this.#isSettled({ instance, ...owner }, migrating)) settled.push(owner.node);
      }
    }
    for (const name of [...this.#quietSince.keys()]) if (!known.has(name)) this.#forget(name);
    return settled;
  }

  /** Returns true if the target's newest report proves that nothing has arrived. */
  #isSettled(target: OwnershipRecord, migrating: ReadonlySet<string>): boolean {
    const { instance, node } = target;
    const name = ownershipRecordName(target);
    const record = this.#context.replica.state.members.get(node);
    const entry = record?.status === 'admitted' && this.#reports.current(node, record.incarnation);
    if (!entry || !this.#isQuiet(target, migrating)) {
      this.#forget(name);
      return false;
    }
    if (!this.#quietSince.has(name)) this.#quietSince.set(name, this.#current.newest);
    const isReleased = assessOwnership(entry, instance, target.incarnation) === 'released';
    const isInDoubt = isReleased && !this.needsStop(target, entry);
    // The next transition completes a migration that has been sent. Without a history it would be ordered again.
    if (!isInDoubt || this.#awaitsMigrateFrom(target, entry)) {
      this.#reprobeAtMs.delete(name);
      return false;
    }
    if (this.isFresh(target, entry)) {
      this.#reprobeAtMs.delete(name);
      return true;
    }
    const { nowMs, timing, timers } = this.#context;
    if (!timers.hasPassed('reprobe of a migration target', this.#reprobeAtMs.get(name) ?? nowMs))
      return false;
    this.#reprobeAtMs.set(name, timers.after('reprobe of a migration target', timing.repeatMs));
    sendReprobe(this.#context, node, instance);
    return false;
  }

  #forget(name: string): void {
    this.#quietSince.delete(name);
    this.#reprobeAtMs.delete(name);
  }

  /** Returns true if every other owner is admitted, all nodes have reported, and no migration is pending. */
  #isQuiet({ instance, node }: OwnershipRecord, migrating: ReadonlySet<string>): boolean {
    if (migrating.has(instance)) return false;
    const { members, owners } = this.#context.replica.state;
    for (const other of owners.get(instance) ?? []) {
      if (other.node === node) continue;
      const record = members.get(other.node);
      if (record?.status !== 'admitted' || record.incarnation < other.incarnation) return false;
      // Once a later incarnation has been probed, the operations of the owning incarnation have finished.
      if (record.incarnation > other.incarnation && !record.probed) return false;
    }
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted') continue;
      const entry = this.#reports.current(name, incarnation);
      if (!entry || entry.inFlight.includes(`${instance}_migrate_to_0`)) return false;
    }
    return true;
  }
}

/** Returns the term and transition that ordered the instance's newest operation. */
function newestOrder(entry: ReportedState, instance: string): ReturnType<typeof readTransitionKey> {
  const history = entry.histories.get(instance);
  return readTransitionKey((history && newestRecord(history)?.transitionKey) ?? '');
}

/** Returns the unique name of an ownership record: instance, node and incarnation. */
export function ownershipRecordName({ instance, node, incarnation }: OwnershipRecord): string {
  return `${instance}@${node}#${incarnation}`;
}
