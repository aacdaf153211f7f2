import {
  assessOwnership,
  isFailedProbe,
  isKnownPromoted,
  neverRan,
  newestRecord,
  type ReportedState,
  type ReportRegistry,
  readTransitionKey,
} from '@holdfast/cluster-state';
import { OP_STATUS, ownershipSubject, promotedOwnership, type ResourceHistory } from '@holdfast/model';
import { encodeAuditAction } from '@holdfast/protocol';
import type { Owner, OwnershipRecord } from '@holdfast/protocol/log';
import type { Uses } from '../../node-context.ts';
import { ownershipRecordName } from './migration-targets.ts';
import type { OwnershipTracker } from './ownership-tracker.ts';

type Context = Uses<'outbox' | 'replica' | 'wallMs'>;

/**
 * Records ownership of instances that may be active on a node without a grant: a probe found one that was started by
 * hand. The log must name their owner as for any other instance (S2), or they would be started
 * elsewhere without fencing once the node is lost. A start by hand with `crm_resource` waits for this grant.
 */
export class DiscoveredInstances {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #granting = new Set<string>();
  /** Duplicate instances that have been audited, until the log names their node as an owner. */
  readonly #audited = new Set<string>();
  readonly #ownership: OwnershipTracker;

  constructor(context: Context, reports: ReportRegistry, ownership: OwnershipTracker) {
    this.#context = context;
    this.#reports = reports;
    this.#ownership = ownership;
  }

  /** Checks the histories that a node has reported for instances without a grant. */
  reported(member: string, histories: readonly ResourceHistory[]): void {
    const names: string[] = [];
    for (const history of histories) {
      if (history.class === 'stonith') continue;
      if (isKnownPromoted(history)) names.push(promotedOwnership(ownershipSubject(history.id).resource));
      names.push(history.id);
    }
    if (names.length > 0) this.#grantIfActive(member, names);
  }

  #grantIfActive(member: string, instances: readonly string[]): void {
    const { state, facts } = this.#context.replica;
    const record = state.members.get(member);
    const entry = record?.status === 'admitted' && this.#reports.current(member, record.incarnation);
    if (!entry) return;
    const { incarnation } = record;
    const found: OwnershipRecord[] = [];
    for (const instance of instances) {
      const owners = state.owners.get(instance) ?? [];
      if (owners.some((each) => each.node === member && each.incarnation === incarnation)) {
        this.#audited.delete(`${instance} ${member}`);
        continue;
      }
      const isKnown = (history: ResourceHistory) => !neverRan(state, record, entry, history);
      const ownershipRecord = { instance, node: member, incarnation };
      if (awaitsGrant(entry.histories.get(instance)) && !facts.prefersAvailability(instance)) {
        found.push(ownershipRecord);
        continue;
      }
      if (!isActiveOnNode(entry, instance, isKnown)) continue;
      found.push(ownershipRecord);
      // No audit for a clone that was just deleted, because several instances are expected then.
      const isDeleted = facts.definitionOf(ownershipSubject(instance).resource) === undefined;
      // An instance that an earlier incarnation owned was started by the cluster, under the limits of that time.
      const isNew = !owners.some(({ node }) => node === member);
      const mustBeAlone = facts.isExclusive(instance) && !facts.prefersAvailability(instance);
      if (isNew && mustBeAlone && !isDeleted && !this.#granting.has(ownershipRecordName(ownershipRecord)))
        this.#auditDuplicate(instance, member, owners);
    }
    this.#grant(member, found);
  }

  /**
   * Audits a violation of S1, caused by a manual start or by the init system at boot. The next transition stops the
   * instances, so the incident must be recorded for later analysis.
   */
  #auditDuplicate(instance: string, member: string, owners: readonly Owner[]): void {
    const { replica, outbox, wallMs } = this.#context;
    const others = owners.filter(({ node, arriving }) => node !== member && !arriving);
    const active = others.filter(({ node, incarnation }) => {
      const entry = this.#reports.current(node, incarnation);
      return entry !== undefined && isActiveOnNode(entry, instance, () => true);
    });
    const key = `${instance} ${member}`;
    if (active.length === 0 || this.#audited.has(key)) return;
    this.#audited.add(key);
    const where = `found active on ${member} while it was running on ${active.map(({ node }) => node).join(', ')}`;
    outbox.log('error', 'running-twice', `${instance} was ${where}`, { resource: instance, node: member });
    const who = replica.consensus.self;
    replica.propose([
      {
        kind: 'audit',
        action: encodeAuditAction({ kind: 'runningTwice', instance }),
        who,
        reason: where,
        atMs: wallMs,
      },
    ]);
  }

  #grant(member: string, found: readonly OwnershipRecord[]): void {
    const ownershipRecords = found.filter((each) => !this.#granting.has(ownershipRecordName(each)));
    if (ownershipRecords.length === 0) return;
    for (const each of ownershipRecords) this.#granting.add(ownershipRecordName(each));
    this.#context.replica.propose([{ kind: 'grant', holdings: ownershipRecords }], (outcomes) => {
      for (const each of ownershipRecords) this.#granting.delete(ownershipRecordName(each));
      // Review the node again, because the instance may have been reported as stopped before the grant was committed.
      if (outcomes !== null) this.#ownership.review(member);
    });
  }
}

/** Returns true if a start or promotion is pending that no leader has ordered. */
function awaitsGrant(history: ResourceHistory | undefined): boolean {
  const newest = history && newestRecord(history);
  if (newest?.opStatus !== OP_STATUS.pending || !/^(start|promote)$/.test(newest.operation)) return false;
  return readTransitionKey(newest.transitionKey ?? '')?.term === 0;
}

/**
 * Returns true if the instance was observed or started on the node. A failed probe is no evidence, as every node is
 * probed, and neither is a failed stop with no known instance. A promoted role must have been observed, or an instance
 * that merely failed would block the promotion of all others.
 */
function isActiveOnNode(
  entry: ReportedState,
  instance: string,
  isKnown: (history: ResourceHistory) => boolean,
): boolean {
  const { resource, promotedRole } = ownershipSubject(instance);
  if (!promotedRole) {
    const history = entry.histories.get(instance);
    if (history === undefined || isFailedProbe(history) || !isKnown(history)) return false;
    return assessOwnership(entry, instance) === 'held';
  }
  const instanceHistories = [...entry.histories.values()].filter(
    ({ id }) => ownershipSubject(id).resource === resource,
  );
  return instanceHistories.some(isKnownPromoted);
}
