import type { ClusterInformation, ErrorCode } from '@holdfast/model';
import type { Author } from './author.ts';
import type { ClaimRequest } from './claim.ts';
import type { PageTokenChange } from './page-token.ts';
import type { SiteTicketChange } from './site-ticket.ts';

/**
 * Body of POST /v1/configuration beside the change itself. The answer to a dry run is an error (AGENT_REFUSES) where
 * the agents say that the change cannot work, else it has their `warnings`.
 */
export interface ChangeOptions {
  /** Check only. @default false */
  readonly dryRun?: boolean;
  /** A dry run does not ask the agents. @default false */
  readonly force?: boolean;
}

/** Something that was changed or done to a machine, as every member remembers it. */
export interface AuditRecord {
  readonly action: string;
  readonly who: string;
  /** Command of a person, or the reason that was given. */
  readonly reason: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** Member through which it was asked for. Absent: the cluster did it, or it was written by version 0.1.0. */
  readonly host?: string;
  /** One line for each value that differs. */
  readonly difference?: readonly string[];
}

/** A request that reaches the node core, and who asked for it. */
export type ApiRequest = ApiQuestion & { readonly by?: Author };

/** `change` is a ConfigurationChange of @holdfast/model as JSON. */
type ApiQuestion =
  | PageTokenChange
  | SiteTicketChange
  | ClaimRequest
  /**
   * The newest status that the member knows; `ofLeader`: as the leader has it now, for who acts on what has just been done.
   * A leader of version 0.2.0 refuses that. `ofSelf`: for who asks about the services of this machine alone; they are known
   * also while a leader is elected. Never sent to another member.
   */
  | { readonly kind: 'status'; readonly ofLeader?: true; readonly ofSelf?: true }
  | { readonly kind: 'configuration' }
  | { readonly kind: 'change'; readonly change: unknown; readonly dryRun?: boolean; readonly origin: string }
  /**
   * One part of a change that is too large for one request or log entry: some of its operations. Parts are sent in
   * order, each once the one before was answered; sent again, a part counts once. `changeStaged` applies them together.
   */
  | {
      readonly kind: 'stage';
      /** Chosen by the client, never used before. */
      readonly id: string;
      /** From 0. */
      readonly part: number;
      readonly operations: readonly unknown[];
    }
  | {
      readonly kind: 'changeStaged';
      readonly id: string;
      readonly parts: number;
      readonly dryRun?: boolean;
      readonly origin: string;
    }
  | {
      readonly kind: 'cleanup';
      readonly resource?: string;
      readonly node?: string;
      readonly operation?: string;
      /** Also looks anew whether it runs where it is stopped as far as anybody knows. Leaders before 0.4.0 do not. */
      readonly refresh?: boolean;
      readonly origin: string;
    }
  /** A copy on that node has failed, whatever its monitors say: it is recovered. To another node from level 4 on. */
  | { readonly kind: 'fail'; readonly resource: string; readonly node: string; readonly origin: string }
  | {
      readonly kind: 'fence';
      readonly node: string;
      readonly action: 'off' | 'reboot';
      readonly origin: string;
    }
  /** A named operator states that the node is powered off (rule 8); recorded with the name and the reason. */
  | {
      readonly kind: 'confirmFenced';
      readonly node: string;
      /** The life that is meant: filled in by the member that is asked, from what it knows then. */
      readonly incarnation?: number;
      readonly operator: string;
      readonly reason: string;
    }
  /** Admits new members for a limited time; the answer holds what the join token needs. */
  | {
      readonly kind: 'token';
      readonly ticketPeerId: string;
      readonly name?: string;
      readonly voter: boolean;
      readonly witness: boolean;
      readonly validMs: number;
      /** So many machines may join with it. Absent: one. */
      readonly machines?: number;
      readonly origin: string;
    }
  | { readonly kind: 'removeMember'; readonly node: string; readonly origin: string }
  /** One `host:port` per link. */
  | {
      readonly kind: 'memberAddresses';
      readonly node: string;
      readonly addresses: readonly string[];
      readonly origin: string;
    }
  /** Sent by a joiner over the join protocol: exchanges its invitation for membership. */
  | {
      readonly kind: 'join';
      readonly ticketPeerId: string;
      readonly peerId: string;
      readonly name: string;
      readonly addresses: readonly string[];
      /** Newest feature level that the machine speaks. @default not compared */
      readonly featureLevel?: number;
    }
  /** This member leaves: resources move away first, then the daemon ends. */
  | { readonly kind: 'leave'; readonly timeoutMs: number }
  | { readonly kind: 'stopAll'; readonly origin: string }
  | {
      readonly kind: 'attribute';
      readonly node: string;
      readonly name: string;
      readonly value: string | null;
      /** With `reboot`, `value++` and `value+=N` count on from the present value. */
      readonly lifetime: 'forever' | 'reboot';
      /**
       * Of `reboot` only: from now on a change of it counts for placement once the name has kept still for so long on all
       * members. Milliseconds; absent: as it is.
       */
      readonly dampenMs?: number;
      readonly origin: string;
    }
  /** `change` as in a change; without it only the present is told. */
  | { readonly kind: 'preview'; readonly change?: unknown }
  | { readonly kind: 'explain'; readonly resource?: string }
  | { readonly kind: 'transition'; readonly id?: string };

/**
 * One member asks the leader from which log index on its own state answers a read that is asked now (S4). So a read
 * costs the leader a number, however large the configuration is.
 */
export interface ReadIndexRequest {
  readonly kind: 'readIndex';
}

/** Answer of the leader to a ReadIndexRequest. */
export interface ReadIndexAnswer {
  readonly index: number;
}

/** Value of POST /v1/preview: inputs of the policy engine, from which `planOf` of @holdfast/simulate tells a plan. */
export interface PreviewAnswer {
  readonly now: ClusterInformation;
  /** Differences after the change; null without one. */
  readonly after: {
    readonly configuration: Partial<ClusterInformation['configuration']>;
    readonly status?: ClusterInformation['status'];
  } | null;
}

/** Value of POST /v1/remove-member. `leaving`: its resources move away; ask again until it is `removed`. */
export interface RemoveMemberAnswer {
  readonly state: 'leaving' | 'removed';
}

/** Answer to an ApiRequest. */
export type ApiResponse =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly error: ApiError };

/** A catalogue error with its texts filled in. */
export interface ApiError {
  readonly code: ErrorCode;
  readonly message: string;
  readonly why: string;
  readonly action: string;
  readonly details: Readonly<Record<string, string | number>>;
}
