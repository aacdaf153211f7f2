import { ReplicatedDlm } from '@holdfast/dlm';
import {
  EMPTY_REVISIONED_CONFIGURATION,
  type RevisionedConfiguration,
  type WithdrawnService,
} from '@holdfast/model';
import { AuditTrail, DashboardCredentials, DrainLock } from '@holdfast/operator-state';
import type { RecoveryReport } from '@holdfast/protocol';
import type { Owner, StopFencingRecord } from '@holdfast/protocol/log';
import { Claims } from './claims.ts';
import { NO_CLUSTER_TIMING } from './cluster-timing.ts';
import type { FencingConfirmation, Invitation, NodeRecord } from './node-record.ts';
import { OwnershipRecords } from './ownership-records.ts';
import { RemovedNodes } from './removed-nodes.ts';
import { ReplacedIdentities } from './replaced-identities.ts';
import { ReplicatedAttributes } from './replicated-attributes.ts';
import { RetiredResources } from './retired-resources.ts';
import { SiteTickets } from './site-tickets.ts';
import { StagedChanges } from './staged-changes.ts';
import { EMPTY_HASH } from './state-hash.ts';
import { UnprobedResources } from './unprobed-resources.ts';

/** The fields of `ReplicatedState`, on which the functions that apply single commands work. */
export class StateFields {
  readonly members = new Map<string, NodeRecord>();
  readonly invitations = new Map<string, Invitation>();
  readonly ownershipRecords = new OwnershipRecords();
  /** Per instance, the incarnations that may be running it. An instance without owners has no entry. */
  readonly owners: ReadonlyMap<string, readonly Owner[]> = this.ownershipRecords.owners;
  readonly confirmations = new Map<string, FencingConfirmation>();
  /** By resource. */
  readonly stopFencings = new Map<string, StopFencingRecord>();
  readonly removed = new RemovedNodes();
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
  /** The services that have lost `guarantee=availability`, until every node has stored the change at `index`. */
  withdrawn: { readonly index: number; readonly services: readonly WithdrawnService[] } | undefined;
  readonly unprobed = new UnprobedResources();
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
  nodeVersion = 0;
  /** Like `nodeVersion`, but only for identities, addresses, votes and invitations, not for the state of a node. */
  listVersion = 0;

  /** Returns true if any incarnation of a node may own an instance or use a cluster filesystem. */
  mayBeInUse(node: string): boolean {
    return this.ownershipRecords.mayHold(node) || this.dlm.lockspacesOf(node).length > 0;
  }

  /** Updates a node's record, and drops its transient attributes if it is no longer admitted. */
  updateNode(member: NodeRecord, changes: Partial<NodeRecord>): void {
    // A node that fails has not shut down cleanly, so its resources must be recovered.
    const hasFailed = changes.status === 'lost' || changes.status === 'fenced';
    this.members.set(member.name, { ...member, ...changes, ...(hasFailed && member.locks && { locks: [] }) });
    if (changes.status !== undefined && changes.status !== 'admitted') this.attributes.forget(member.name);
    this.nodeVersion++;
    if ('addresses' in changes || 'voter' in changes) this.listVersion++;
  }
}
