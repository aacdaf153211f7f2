import type { TicketChange } from '@holdfast/model';
import type { Author } from '../author.ts';
import type { ApiError } from '../control.ts';
import type { DashboardAuthority, DashboardToken } from '../dashboard-auth.ts';
import type { DlmBatch } from '../dlm.ts';
import type { DrainChange } from './drain-change.ts';
import type { StopFencingRecord } from './stop-fencing-record.ts';

/** Changed attributes with their new values; null for a deletion. */
export type AttributeChanges = Readonly<Record<string, string | null>>;

/** A node incarnation that may be running an instance. */
export interface Owner {
  readonly node: string;
  readonly incarnation: number;
  /** Set if the instance may arrive by live migration, without any operation on that node. */
  readonly arriving?: true;
  /** The source of the live migration, until the target is known to have completed it. */
  readonly from?: { readonly node: string; readonly incarnation: number };
  /** Log index since which the instance may arrive. Only in the state, not in commands. */
  readonly since?: number;
}

/** An ownership record: an instance or promoted role, and a node incarnation that may be running it. */
export interface OwnershipRecord extends Owner {
  readonly instance: string;
}

/** Why an ownership record was released. Stored in the log for auditing (S2). */
export type ReleaseEvidence = 'stopped' | 'probed' | 'unsafe';

/**
 * A command in the replicated log. Commands are deterministic: applied in order, they give every node the same state.
 * Timestamps are read by the proposer and are part of the command.
 */
export type ReplicatedCommand =
  | {
      readonly kind: 'configure';
      readonly change: unknown;
      readonly origin: string;
      /** The parameters that agents mark `private`, for the audit record. */
      readonly privateNames?: readonly string[];
      readonly atMs: number;
      readonly by?: Author;
    }
  /** One part of a change that is too large for one entry. See `StagedChanges`. */
  | {
      readonly kind: 'stage';
      readonly id: string;
      /** Zero-based part number. */
      readonly part: number;
      readonly operations: readonly unknown[];
    }
  /** Applies a staged change whose parts are all present, or with `dryRun` only validates it. */
  | {
      readonly kind: 'configureStaged';
      readonly id: string;
      readonly parts: number;
      readonly dryRun: boolean;
      readonly origin: string;
      /** The parameters that agents mark `private`, for the audit record. */
      readonly privateNames?: readonly string[];
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Discards an abandoned staged change. Void if another part has arrived since. */
  | { readonly kind: 'unstage'; readonly id: string; readonly parts: number }
  /** Sets a permanent node attribute; null removes it. */
  | {
      readonly kind: 'nodeAttribute';
      readonly node: string;
      readonly name: string;
      readonly value: string | null;
      readonly by?: Author;
      readonly atMs?: number;
    }
  | {
      readonly kind: 'addMember';
      readonly name: string;
      readonly peerId: string;
      readonly addresses: readonly string[];
      readonly voter: boolean;
      readonly witness: boolean;
      /** The invitation that the join consumes; null for the founder. */
      readonly ticketPeerId: string | null;
      readonly atMs: number;
    }
  /** Issues an invitation for one node to join. */
  | {
      readonly kind: 'ticket';
      readonly peerId: string;
      readonly name: string | null;
      readonly voter: boolean;
      readonly witness: boolean;
      /** Epoch milliseconds. */
      readonly expiresAtMs: number;
      /** Number of further nodes that may use the invitation. It is reissued after each join. Absent: 0. */
      readonly more?: number;
      readonly by?: Author;
      readonly atMs?: number;
    }
  // In the stored names of the next four commands, "page" means the dashboard.
  /** Adds a dashboard access token. */
  | {
      readonly kind: 'pageToken';
      readonly token: DashboardToken;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** Revokes a dashboard access token. */
  | {
      readonly kind: 'pageTokenEnd';
      readonly id: string;
      readonly name: string;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** Sets the dashboard CA, unless the existing one may still sign. */
  | {
      readonly kind: 'pageAuthority';
      readonly authority: DashboardAuthority;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** Retires the dashboard CA, so that the next one proposed replaces it. */
  | { readonly kind: 'pageAuthorityEnd'; readonly by?: Author; readonly atMs: number }
  /** Changes a ticket of this site; null deletes it. */
  | {
      readonly kind: 'siteTicket';
      readonly id: string;
      readonly change: TicketChange | null;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** Admits an incarnation of a node (rule 6). */
  | {
      readonly kind: 'admit';
      readonly node: string;
      readonly incarnation: number;
      /** Random id of the incarnation. Absent in logs that predate incarnation ids. */
      readonly life?: string;
      /** Highest feature level that the incarnation supports. Absent: 1. */
      readonly featureLevel?: number;
      /** Absent in logs of 0.1.0. */
      readonly atMs?: number;
    }
  /** Raises the cluster's feature level (S14). Void unless every node supports it. */
  | { readonly kind: 'featureLevel'; readonly level: number }
  /** Records that all nodes have applied the `unsafe-recovery` change at `index` (rule 17). Void if superseded. */
  | { readonly kind: 'unsafeKnown'; readonly index: number }
  /** Records that the incarnation's probes are complete, so that it may start resources (rule 6). */
  | {
      readonly kind: 'probed';
      readonly node: string;
      readonly incarnation: number;
      /** The probes cover everything that needed one at this log index. From level 10. */
      readonly index?: number;
    }
  /** These primitives and bundles may have been started by hand, so earlier probes no longer count. From level 10. */
  | { readonly kind: 'unprobed'; readonly resources: readonly string[] }
  /** A monitor has found these resources running, so their recovery adds no instance. From level 10. */
  | { readonly kind: 'unprobedEnd'; readonly resources: readonly string[] }
  /** Records the timeout of the incarnation's armed watchdog, or null for none (rule 11). */
  | {
      readonly kind: 'watchdog';
      readonly node: string;
      readonly incarnation: number;
      readonly timeoutMs: number | null;
      /** Sequence number within the incarnation; older announcements are void. Absent in old logs: the next number. */
      readonly round?: number;
    }
  /** Records the incarnation's detection timeout (rule 11). */
  | {
      readonly kind: 'timing';
      readonly node: string;
      readonly incarnation: number;
      readonly detectionMs: number;
    }
  /** Declares a node lost, and orders it to stop feeding its watchdog. Void unless one is armed. */
  | { readonly kind: 'reset'; readonly node: string; readonly incarnation: number }
  /** Declares a node lost. With `unsafe`, its ownership records are released without fencing (rule 17's opt-out). */
  | {
      readonly kind: 'lost';
      readonly node: string;
      readonly incarnation: number;
      readonly unsafe: boolean;
      /** Instances that `unsafe` does not release, because the node does not stop them. */
      readonly keeps?: readonly string[];
      readonly atMs: number;
    }
  | {
      readonly kind: 'leaving';
      readonly node: string;
      readonly incarnation: number;
      readonly demote: boolean;
    }
  /** Changes the addresses on which a node's daemon listens. */
  | {
      readonly kind: 'addresses';
      readonly node: string;
      readonly addresses: readonly string[];
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Records whether a node should vote. The leader then changes the voter list (rule 4). */
  | {
      readonly kind: 'vote';
      readonly node: string;
      readonly voter: boolean;
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Changes the timing of all nodes. */
  | {
      readonly kind: 'clusterTiming';
      readonly toleranceMs?: number;
      readonly detectionMs?: number;
    }
  /** Removes a node that has left, was fenced, or was never admitted. */
  | {
      readonly kind: 'removeMember';
      readonly node: string;
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Replicates changes to an incarnation's transient attributes; null removes one. */
  | {
      readonly kind: 'attributes';
      readonly node: string;
      readonly incarnation: number;
      readonly changes: AttributeChanges;
    }
  /** Acquires or updates a claim on a name; null releases it. Void if another instance holds it. */
  | {
      readonly kind: 'claim';
      readonly name: string;
      readonly node: string;
      readonly incarnation: number;
      // The stored name for the instance.
      /** OCF_RESOURCE_INSTANCE of the claimant; empty if the request did not come from an agent. */
      readonly copy: string;
      readonly value: string | null;
    }
  /** Releases the claim made at `index` because its instance has stopped. Void for a newer claim. */
  | { readonly kind: 'claimEnd'; readonly name: string; readonly index: number }
  /** Applies operations of a node's DLM controller. Refused unless the incarnation is admitted. */
  | { readonly kind: 'dlm'; readonly node: string; readonly incarnation: number; readonly batch: DlmBatch }
  /** Removes the DLM controller that this incarnation registered, because its host has rebooted. */
  | { readonly kind: 'dlmDrop'; readonly node: string; readonly incarnation: number }
  /** Takes, advances or frees the lock of `node drain`. Void unless the drain's phase allows it. */
  | ({ readonly kind: 'drain'; readonly by?: Author } & DrainChange)
  /** Reserves resources for a node that shuts down or, without `sinceSeconds`, ends their locks. */
  | {
      readonly kind: 'shutdownLocks';
      readonly node: string;
      readonly resources: readonly string[];
      readonly sinceSeconds?: number;
    }
  /** Records that a failed stop costs this node, and may therefore cost no other. */
  | ({ readonly kind: 'stopFencing' } & StopFencingRecord)
  /** Removes that record, after a cleanup or the deletion of the resource. */
  | { readonly kind: 'stopFencingEnd'; readonly resource: string }
  /** Every node has stored the change at `index`, which took `guarantee=availability` from a service. */
  | { readonly kind: 'withdrawalStored'; readonly index: number }
  /** Records that a node has stopped its resources and left. */
  | {
      readonly kind: 'left';
      readonly node: string;
      readonly incarnation: number;
      /** Instances that keep running on the node because they are in maintenance. Absent: none. */
      readonly keeps?: readonly string[];
    }
  // `holdings` is the stored name for ownership records, here and in `release`.
  /** Grants ownership: the incarnations may run these instances from this entry on (S2). */
  | { readonly kind: 'grant'; readonly holdings: readonly OwnershipRecord[] }
  | {
      readonly kind: 'release';
      readonly holdings: readonly OwnershipRecord[];
      readonly evidence: ReleaseEvidence;
    }
  /** Confirms that an incarnation has been fenced (rule 8). The method `operator` is a manual confirmation. */
  | {
      // The stored name for a fencing confirmation.
      readonly kind: 'proof';
      readonly target: string;
      readonly targetIncarnation: number;
      readonly method: 'off' | 'reset' | 'fabric' | 'watchdog' | 'operator';
      readonly device: string;
      readonly atMs: number;
      /** Duration of the fencing in ms, used to time the next tie. Absent: unknown. */
      readonly tookMs?: number;
      /** Set if the target had acknowledged a `reset`. */
      readonly wasReset?: true;
      /** Instances that the target keeps, as they do not need the fabric (rule 18). Absent: none. */
      readonly keeps?: readonly string[];
      /** The devices that must be switched on to complete a reboot. */
      readonly powerOn?: readonly string[];
    }
  /** Records that the `powerOn` of a fencing confirmation was carried out, or has failed. */
  | { readonly kind: 'poweredOn'; readonly target: string; readonly atMs: number; readonly error?: string }
  /** Records an operator's decision, with name and reason (S11). */
  | {
      readonly kind: 'audit';
      readonly action: string;
      readonly who: string;
      readonly reason: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Marks the store of this identity as older than state that it has acknowledged (rule 16). */
  | {
      readonly kind: 'outdated';
      readonly node: string;
      readonly peerId: string;
      readonly problem: string;
      readonly atMs: number;
    }
  | {
      readonly kind: 'stopAll';
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Forced recovery: the survivor continues alone, and writes acknowledged after `lastIndex` are lost (rule 10). */
  | {
      readonly kind: 'recover';
      readonly survivor: string;
      readonly epoch: number;
      readonly operator: string;
      readonly reason: string;
      readonly atMs: number;
      readonly lastIndex: number;
    };

/** The outcome of one command, which is the same on every node. */
export type CommandOutcome =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: ApiError };
