import type { TicketChange } from '@holdfast/model';
import type { ApiError, Author, PageAuthority, PageToken } from '@holdfast/protocol';
import type { AttributeChanges } from './told-attributes.ts';

/** One possible holder of an exclusive instance: a life of a member. */
export interface Holder {
  readonly node: string;
  readonly incarnation: number;
  /** It may come there by a live migration, without an operation on that member. Absent: it may not. */
  readonly arriving?: true;
  /** The source of that migration, until the target is known to have completed it. From level 7. */
  readonly from?: { readonly node: string; readonly incarnation: number };
  /** Log index since which it may come there. Only in the state, not in commands. */
  readonly since?: number;
}

/** An exclusive instance and a life of a member that may hold it. */
export interface Holding extends Holder {
  readonly instance: string;
}

/** Why a holding ended; kept in the log for the audit (S2). */
export type ReleaseEvidence = 'stopped' | 'probed' | 'unsafe';

/**
 * Content of the replicated log's command entries. Deterministic: applied in order, every member reaches the same
 * state. Wall-clock stamps were read by the proposer and travel with the command.
 */
export type ReplicatedCommand =
  | {
      readonly kind: 'configure';
      readonly change: unknown;
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** One part of a change too large for one entry: see StagedChanges. */
  | {
      readonly kind: 'stage';
      readonly id: string;
      /** From 0. */
      readonly part: number;
      readonly operations: readonly unknown[];
    }
  /** All parts are there: the change is applied here, or with `dryRun` only checked. */
  | {
      readonly kind: 'configureStaged';
      readonly id: string;
      readonly parts: number;
      readonly dryRun: boolean;
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Its sender has given up; void if another part has come. */
  | { readonly kind: 'unstage'; readonly id: string; readonly parts: number }
  /** Permanent node attribute; null removes it. */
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
      /** The invitation that is used up; null for the founder. */
      readonly ticketPeerId: string | null;
      readonly atMs: number;
    }
  /** Invites one machine. */
  | {
      readonly kind: 'ticket';
      readonly peerId: string;
      readonly name: string | null;
      readonly voter: boolean;
      readonly witness: boolean;
      /** Epoch milliseconds. */
      readonly expiresAtMs: number;
      /** So many machines may use it after the next one: with each that joins it is given out again. Absent: 0. */
      readonly more?: number;
      readonly by?: Author;
      readonly atMs?: number;
    }
  /** Somebody may use the page with this token. From level 3. */
  | { readonly kind: 'pageToken'; readonly token: PageToken; readonly by?: Author; readonly atMs: number }
  /** Not any more. From level 3. */
  | {
      readonly kind: 'pageTokenEnd';
      readonly id: string;
      readonly name: string;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** The authority of the cluster for its pages; the first one stays while it may sign. From level 4. */
  | {
      readonly kind: 'pageAuthority';
      readonly authority: PageAuthority;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** It signs no more, and the next one that is proposed takes its place. From level 5. */
  | { readonly kind: 'pageAuthorityEnd'; readonly by?: Author; readonly atMs: number }
  /** A ticket of this site is changed, or with null forgotten. From level 4. */
  | {
      readonly kind: 'siteTicket';
      readonly id: string;
      readonly change: TicketChange | null;
      readonly by?: Author;
      readonly atMs: number;
    }
  /** Rule 6: a leader acknowledges this life of a member. */
  | {
      readonly kind: 'admit';
      readonly node: string;
      readonly incarnation: number;
      /** Random name of this life. Absent in logs from before lives had names. */
      readonly life?: string;
      /** Newest level this life speaks. Absent: 1. */
      readonly featureLevel?: number;
      /** Absent in logs before 0.4.0; older members pass over it. */
      readonly atMs?: number;
    }
  /** S14: every member speaks this level, so that it may be used. Void when one does not. */
  | { readonly kind: 'featureLevel'; readonly level: number }
  /** Rule 17: every member knows what `unsafe-recovery` asks of it since that entry. Void for an older one. */
  | { readonly kind: 'unsafeKnown'; readonly index: number }
  /** Rule 6: the probes of this life are recorded; it may be given starts. */
  | { readonly kind: 'probed'; readonly node: string; readonly incarnation: number }
  /** Rule 11: this life has armed (or with null has no) watchdog. */
  | {
      readonly kind: 'watchdog';
      readonly node: string;
      readonly incarnation: number;
      readonly timeoutMs: number | null;
      /** Number of that word in this life; older ones are void. Absent in old logs: newer than the one before. */
      readonly round?: number;
    }
  /** The member is out of reach. With `unsafe` its holdings end without proof (rule 17's opt-out). */
  | {
      readonly kind: 'lost';
      readonly node: string;
      readonly incarnation: number;
      readonly unsafe: boolean;
      readonly atMs: number;
    }
  | {
      readonly kind: 'leaving';
      readonly node: string;
      readonly incarnation: number;
      readonly demote: boolean;
    }
  /** Its daemon listens elsewhere now. From level 2. */
  | {
      readonly kind: 'addresses';
      readonly node: string;
      readonly addresses: readonly string[];
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Takes a member off the list that has ended for good: left, proven off, or never there. From level 2. */
  | {
      readonly kind: 'removeMember';
      readonly node: string;
      readonly origin: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /**
   * Changes of the attributes that this life has until its machine boots, for others to read; null removes one. From
   * level 2.
   */
  | {
      readonly kind: 'attributes';
      readonly node: string;
      readonly incarnation: number;
      readonly changes: AttributeChanges;
    }
  /**
   * A copy takes a name that only one in the cluster has, or says something else with it; null: it gives it back. Void
   * while another copy has it. From level 4.
   */
  | {
      readonly kind: 'claim';
      readonly name: string;
      readonly node: string;
      readonly incarnation: number;
      /** OCF_RESOURCE_INSTANCE of the copy; empty when nobody's agent said it. */
      readonly copy: string;
      readonly value: string | null;
    }
  /** That claim is over: its copy has ended. Void for a newer one. From level 4. */
  | { readonly kind: 'claimEnd'; readonly name: string; readonly index: number }
  /** The member stopped everything and left. */
  | {
      readonly kind: 'left';
      readonly node: string;
      readonly incarnation: number;
      /** Instances that go on there, left alone in maintenance. Absent: none. From level 2. */
      readonly keeps?: readonly string[];
    }
  /** S2: this life may hold the instance from here on. */
  | { readonly kind: 'grant'; readonly holdings: readonly Holding[] }
  | {
      readonly kind: 'release';
      readonly holdings: readonly Holding[];
      readonly evidence: ReleaseEvidence;
    }
  /** Rule 8: proof that this life has ended. `operator` is the method of a manual confirmation. */
  | {
      readonly kind: 'proof';
      readonly target: string;
      readonly targetIncarnation: number;
      readonly method: 'off' | 'reset' | 'fabric' | 'watchdog' | 'operator';
      readonly device: string;
      readonly atMs: number;
      /** Milliseconds that the device took; for the next tie. Absent: not known. Older members pass over it. */
      readonly tookMs?: number;
      /** Rule 18: what the target holds all the same, as it is not behind the fabric. Absent: nothing. From level 2. */
      readonly keeps?: readonly string[];
    }
  /** S11: what a person decided, with the name and the reason. */
  | {
      readonly kind: 'audit';
      readonly action: string;
      readonly who: string;
      readonly reason: string;
      readonly atMs: number;
      readonly by?: Author;
    }
  /** Rule 16: the store of this identity is older than what it has promised. */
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
  /** Rule 10: the survivor goes on alone; what others acknowledged after `lastIndex` is lost. */
  | {
      readonly kind: 'recover';
      readonly survivor: string;
      readonly epoch: number;
      readonly operator: string;
      readonly reason: string;
      readonly atMs: number;
      readonly lastIndex: number;
    };

/** Outcome of one command, the same on every member. */
export type CommandOutcome =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly error: ApiError };
