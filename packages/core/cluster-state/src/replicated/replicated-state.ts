import { ReplicatedDlm } from '@holdfast/dlm';
import {
  EMPTY_REVISIONED_CONFIGURATION,
  type RevisionedConfiguration,
  revisionedConfigurationText,
} from '@holdfast/model';
import {
  AUDITED_LEVEL,
  AuditTrail,
  auditOf,
  authorOf,
  DashboardCredentials,
  DrainLock,
} from '@holdfast/operator-state';
import type { RecoveryReport } from '@holdfast/protocol';
import type { CommandOutcome, Holder, ReplicatedCommand, StopFencingRecord } from '@holdfast/protocol/log';
import type { PreparedChange } from './apply-queue.ts';
import { Claims } from './claims.ts';
import { applyClusterTiming, NO_CLUSTER_TIMING } from './cluster-timing.ts';
import { DONE, VOID } from './command-outcome.ts';
import { commandText, evictLargeText } from './command-text.ts';
import { configure, configureChange, configureStaged, stage } from './configuration-entries.ts';
import {
  applyConfirmation,
  applyDlmBatch,
  applyIncarnationEntry,
  applyPoweredOn,
  markOutdated,
  recover,
} from './incarnation-entries.ts';
import { addMember, invite, moveMember, removeMember, setVote } from './member-list-entries.ts';
import {
  commonFeatureLevel,
  type FencingConfirmation,
  type Invitation,
  type MemberRecord,
} from './member-record.ts';
import { nodeAttributeChange } from './node-attribute-change.ts';
import { OwnershipRecords } from './ownership-records.ts';
import { RemovedMembers } from './removed-members.ts';
import { ReplacedIdentities } from './replaced-identities.ts';
import { ReplicatedAttributes } from './replicated-attributes.ts';
import { RetiredResources } from './retired-resources.ts';
import { setLocks } from './shutdown-locks.ts';
import { applyTicketChange, SiteTickets } from './site-tickets.ts';
import type { ReadSnapshot, SnapshotData } from './snapshot-data.ts';
import { StagedChanges } from './staged-changes.ts';
import { EMPTY_HASH, rollHash } from './state-hash.ts';

/** The state that every node builds from the log (DESIGN section 5). Equal index implies equal state (S5). */
export class ReplicatedState {
  readonly members = new Map<string, MemberRecord>();
  readonly invitations = new Map<string, Invitation>();
  readonly ownershipRecords = new OwnershipRecords();
  /** Per instance, the incarnations that may be running it. An instance without owners has no entry. */
  readonly holders: ReadonlyMap<string, readonly Holder[]> = this.ownershipRecords.holders;
  readonly confirmations = new Map<string, FencingConfirmation>();
  /** By resource. */
  readonly stopFencings = new Map<string, StopFencingRecord>();
  readonly removed = new RemovedMembers();
  readonly audits = new AuditTrail();
  readonly attributes = new ReplicatedAttributes();
  readonly replaced = new ReplacedIdentities();
  readonly dashboardTokens = new DashboardCredentials();
  readonly siteTickets = new SiteTickets();
  readonly claims = new Claims();
  readonly dlm = new ReplicatedDlm();
  readonly drain = new DrainLock();
  configuration: RevisionedConfiguration = EMPTY_REVISIONED_CONFIGURATION;
  /** Resources that were deleted and may still be active. */
  readonly retired = new RetiredResources();
  /** Large changes whose parts have not all arrived yet. */
  readonly staged = new StagedChanges();
  /** Log index of the last change of the configuration. */
  configIndex = 0;
  /** Whether the whole cluster is being stopped, which freezes the voter list (rule 13). */
  stopAll = false;
  /** The last forced recovery (rule 10). */
  recovery: RecoveryReport | null = null;
  /** The cluster's feature level, which never decreases (S14). */
  featureLevel = 1;
  /** Log index of the last change to the `unsafe-recovery` settings, which an isolated node must obey. */
  unsafeSince = 0;
  /** Whether every node has reported applying the change at `unsafeSince`. */
  unsafeKnown = true;
  timing = NO_CLUSTER_TIMING;
  hash = EMPTY_HASH;
  /** Incremented whenever nodes, invitations, addresses, tickets or drains change. */
  memberVersion = 0;
  /** Like `memberVersion`, but only for identities, addresses, votes and invitations, not for the state of a node. */
  listVersion = 0;

  /** Applies one entry, and hashes its commands and outcomes. `prepared` is its change, if that was precomputed. */
  apply(index: number, commands: readonly ReplicatedCommand[], prepared?: PreparedChange): CommandOutcome[] {
    const outcomes = commands.map((command) => {
      const before = this.configuration;
      const outcome = this.#applyOne(index, command, prepared);
      if (this.featureLevel >= AUDITED_LEVEL && outcome.ok && outcome.value !== 'void')
        this.audits.note(command, before.configuration, this.configuration.configuration);
      return outcome;
    });
    const marks = outcomes.map((outcome) => (outcome.ok ? '+' : outcome.error.code)).join();
    this.hash = rollHash(this.hash, `${index}${marks}`, commandText(commands));
    evictLargeText(commands);
    return outcomes;
  }

  /** Serializes the state as JSON. Unchanged parts of a large configuration are not serialized again. */
  snapshotText(): string {
    const removedEntries = this.removed.toJson();
    const removed = removedEntries ? { removed: removedEntries } : {};
    const attributes = this.attributes.entries();
    const dlm = this.dlm.toSnapshot();
    const data: Omit<SnapshotData, 'configuration' | 'staged'> = {
      members: [...this.members.values()],
      tickets: [...this.invitations.values()],
      holders: [...this.holders],
      proofs: [...this.confirmations.values()],
      ...removed,
      audits: this.audits.records,
      replaced: this.replaced.list,
      ...this.dashboardTokens.toSnapshot(),
      ...this.siteTickets.toSnapshot(),
      ...this.claims.toSnapshot(),
      ...(dlm ? { dlm } : {}),
      ...this.drain.toSnapshot(),
      ...this.retired.toSnapshot(),
      configIndex: this.configIndex,
      stopAll: this.stopAll,
      recovery: this.recovery,
      featureLevel: this.featureLevel,
      unsafeSince: this.unsafeSince,
      unsafeKnown: this.unsafeKnown,
      ...(attributes === undefined ? {} : { attributes }),
      ...(this.timing === NO_CLUSTER_TIMING ? {} : { timing: this.timing }),
      ...(this.stopFencings.size > 0 && { stopFencings: [...this.stopFencings.values()] }),
      hash: this.hash,
    };
    const staged = this.staged.size > 0 ? `,"staged":${this.staged.text()}` : '';
    return `${JSON.stringify(data).slice(0, -1)}${staged},"configuration":${revisionedConfigurationText(this.configuration)}}`;
  }

  restore(data: ReadSnapshot): void {
    this.members.clear();
    // Node records written by older versions lack these fields.
    for (const member of data.members)
      this.members.set(member.name, {
        ...member,
        life: member.life ?? null,
        outdated: member.outdated ?? false,
        watchdogRound: member.watchdogRound ?? 0,
      });
    this.invitations.clear();
    for (const each of data.tickets) this.invitations.set(each.peerId, each);
    this.ownershipRecords.restore(data.holders);
    this.confirmations.clear();
    for (const confirmation of data.proofs) this.confirmations.set(confirmation.target, confirmation);
    this.stopFencings.clear();
    for (const each of data.stopFencings ?? []) this.stopFencings.set(each.resource, each);
    this.removed.restore(data.removed);
    this.audits.restore(data.audits);
    this.attributes.restore(data.attributes);
    this.replaced.list = data.replaced ?? [];
    this.dashboardTokens.restore(data);
    this.siteTickets.restore(data.siteTickets);
    this.claims.restore(data);
    this.dlm.restore(data.dlm);
    this.drain.restore(data);
    this.configuration = data.configuration;
    this.retired.restore(data.retired);
    this.staged.restore(data.staged);
    this.configIndex = data.configIndex;
    this.stopAll = data.stopAll;
    this.recovery = data.recovery ?? null;
    this.featureLevel = data.featureLevel ?? 1;
    this.unsafeSince = data.unsafeSince ?? 0;
    this.unsafeKnown = data.unsafeKnown ?? true;
    this.timing = data.timing ?? NO_CLUSTER_TIMING;
    this.hash = data.hash;
    this.memberVersion++;
    this.listVersion++;
  }

  #applyOne(index: number, command: ReplicatedCommand, prepared: PreparedChange): CommandOutcome {
    switch (command.kind) {
      case 'configure':
        return configure(this, index, command.change, prepared);
      case 'stage':
        return stage(this, command);
      case 'configureStaged':
        return configureStaged(this, index, command, prepared);
      case 'unstage':
        if (this.staged.count(command.id) === command.parts) this.staged.drop(command.id);
        return DONE;
      case 'nodeAttribute':
        return configureChange(
          this,
          index,
          nodeAttributeChange(this.configuration.configuration, command.node, command.name, command.value),
        );
      case 'addMember':
        return addMember(this, index, command);
      case 'removeMember':
        return removeMember(this, index, command);
      case 'vote':
        return setVote(this, command);
      case 'clusterTiming':
        return applyClusterTiming(this, index, command);
      case 'addresses':
        return moveMember(this, command);
      case 'ticket':
        return invite(this, command);
      case 'pageToken':
      case 'pageTokenEnd':
      case 'pageAuthority':
      case 'pageAuthorityEnd':
        return { ok: true, value: this.dashboardTokens.apply(command) };
      case 'siteTicket':
        return applyTicketChange(this, command);
      case 'claim':
      case 'claimEnd':
        return this.claims.apply(index, command, this.members);
      case 'dlm':
        return applyDlmBatch(this, index, command);
      case 'dlmDrop':
        this.dlm.drop(index, command.node, command.incarnation);
        return DONE;
      case 'drain':
        if (!this.drain.apply(command)) return VOID;
        this.memberVersion++;
        return DONE;
      case 'grant':
        for (const ownershipRecord of command.holdings) this.ownershipRecords.add(index, ownershipRecord);
        return DONE;
      case 'release':
        for (const ownershipRecord of command.holdings) this.ownershipRecords.remove(ownershipRecord);
        return DONE;
      case 'proof':
        return applyConfirmation(this, index, command);
      case 'poweredOn':
        return applyPoweredOn(this, command);
      case 'shutdownLocks':
        setLocks(this, command.node, command.resources, command.sinceSeconds);
        return DONE;
      case 'stopFencing': {
        const { resource, node, incarnation } = command;
        this.stopFencings.set(resource, { resource, node, incarnation });
        return DONE;
      }
      case 'stopFencingEnd':
        this.stopFencings.delete(command.resource);
        return DONE;
      case 'audit':
        this.audits.add(auditOf(command));
        return DONE;
      case 'stopAll':
        this.stopAll = true;
        this.audits.add({ ...authorOf(command), action: 'stop-all' });
        return DONE;
      case 'featureLevel':
        if (command.level > this.featureLevel && command.level <= commonFeatureLevel(this.members.values()))
          this.featureLevel = command.level;
        return DONE;
      case 'unsafeKnown':
        if (command.index === this.unsafeSince) this.unsafeKnown = true;
        return DONE;
      case 'outdated':
        return markOutdated(this, command);
      case 'recover':
        return recover(this, command);
      default:
        return applyIncarnationEntry(this, command);
    }
  }

  /** Returns true if any incarnation of a node may own an instance or use a cluster filesystem. */
  mayBeInUse(node: string): boolean {
    return this.ownershipRecords.mayHold(node) || this.dlm.lockspacesOf(node).length > 0;
  }

  /** Updates a node's record, and drops its transient attributes if it is no longer admitted. */
  updateMember(member: MemberRecord, changes: Partial<MemberRecord>): void {
    // A node that fails has not shut down cleanly, so its resources must be recovered.
    const hasFailed = changes.status === 'lost' || changes.status === 'fenced';
    this.members.set(member.name, { ...member, ...changes, ...(hasFailed && member.locks && { locks: [] }) });
    if (changes.status !== undefined && changes.status !== 'admitted') this.attributes.forget(member.name);
    this.memberVersion++;
    if ('addresses' in changes || 'voter' in changes) this.listVersion++;
  }
}
