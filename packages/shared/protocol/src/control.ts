import type { ClusterInformation, ErrorCode, ErrorFinding } from '@holdfast/model';
import type { CostKind } from '@holdfast/replication';
import type { Author } from './author.ts';
import type { ClaimRequest } from './claim.ts';
import type { DashboardTokenChange } from './dashboard-auth.ts';
import type { DlmRequest } from './dlm.ts';
import type { DrainRequest } from './drain.ts';
import type { SiteTicketChange } from './site-ticket.ts';

/** The consent that planned work needs if it costs a database data or makes its writes wait. */
export interface Consent {
  /** The costs that the caller accepts. Any other fails with CONSENT_REQUIRED. */
  readonly accept?: readonly CostKind[];
}

/**
 * The values of `check` in the query of POST /v1/configuration. `all` is the default. With `warn`, the errors from the
 * agents' metadata become warnings. `none` is for a change that a dry run has checked: the response has no verdict, but
 * costs still need consent, and the leader still refuses an invalid or unsafe configuration.
 */
export const CHECK_LEVELS = ['all', 'warn', 'none'] as const;
export type CheckLevel = (typeof CHECK_LEVELS)[number];

/** Options in the body of POST /v1/configuration. */
export interface ChangeOptions extends Consent {
  /** Whether to validate the change without applying it. @default false */
  readonly dryRun?: boolean;
  /** Whether to accept all costs, and to report the errors from the agents' metadata as warnings. @default false */
  readonly force?: boolean;
  /** The consent that `deletion-protection` requires. @default false */
  readonly allowDeletion?: boolean;
}

/** The record of a configuration change or an action on a node, replicated to all nodes. */
export interface AuditRecord {
  readonly action: string;
  readonly who: string;
  /** The operator's command, or the reason that was given. */
  readonly reason: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** The node that received the request; absent if the cluster acted itself or version 0.1.0 wrote it. */
  readonly host?: string;
  /** One line for each changed value. */
  readonly difference?: readonly string[];
}

/** A request to the node core, with its author. */
export type ApiRequest = ApiRequestBody & {
  readonly by?: Author;
  /** The parameters in a change that agents mark `private`. Set by the daemon that received the request. */
  readonly privateNames?: readonly string[];
};

/** The kinds of API request. A `change` is a ConfigurationChange of @holdfast/model as JSON. */
type ApiRequestBody =
  | DashboardTokenChange
  | SiteTicketChange
  | ClaimRequest
  | DlmRequest
  | DrainRequest
  /**
   * Returns the latest status known to the node. `ofLeader` fetches the leader's current status, for clients that must
   * see their own changes. `ofSelf` is for clients that need only the local
   * resources, which are known even during an election; it is never sent to another node.
   */
  | { readonly kind: 'status'; readonly ofLeader?: true; readonly ofSelf?: true }
  | { readonly kind: 'configuration' }
  | {
      readonly kind: 'change';
      readonly change: unknown;
      readonly dryRun?: boolean;
      readonly allowDeletion?: boolean;
      readonly origin: string;
    }
  /**
   * Uploads some operations of a change that is too large for one request or log entry. Parts are sent in order, each
   * after the previous response, and are idempotent. `changeStaged` applies them atomically.
   */
  | {
      readonly kind: 'stage';
      /** A unique id chosen by the client. */
      readonly id: string;
      /** The zero-based part number. */
      readonly part: number;
      readonly operations: readonly unknown[];
    }
  | {
      readonly kind: 'changeStaged';
      readonly id: string;
      readonly parts: number;
      readonly dryRun?: boolean;
      readonly allowDeletion?: boolean;
      readonly origin: string;
    }
  | {
      readonly kind: 'cleanup';
      readonly resource?: string;
      readonly node?: string;
      readonly operation?: string;
      /** Whether to also reprobe where the resource is believed stopped. */
      readonly refresh?: boolean;
      readonly origin: string;
    }
  /**
   * Runs an action that may change a resource on this node. Only the daemon itself makes this request, and it is never
   * sent to another node. The response is an `ActionOutcome` of @holdfast/ports.
   */
  | {
      readonly kind: 'resourceAction';
      /** `prepare` is the agent's `setup` for a resource that does not exist yet. */
      readonly action: 'reload' | 'setup' | 'prepare' | 'start' | 'stop' | 'promote' | 'demote';
      readonly resource: {
        readonly id: string;
        readonly class: string;
        readonly provider?: string;
        readonly type: string;
      };
      /** The configured parameters and meta attributes. An instance keeps the parameters of its start (rule 20). */
      readonly attributes: Readonly<Record<string, string>>;
      /** Parameters of this action alone. They take precedence over all others. */
      readonly arguments?: Readonly<Record<string, string>>;
      readonly timeoutMs: number;
      /** Set if the operator starts or promotes the instance whatever the lease and the log say. */
      readonly isForced?: boolean;
    }
  /** Marks an instance as failed so that it is recovered. */
  | { readonly kind: 'fail'; readonly resource: string; readonly node: string; readonly origin: string }
  | {
      readonly kind: 'fence';
      readonly node: string;
      /** `on` unfences the node. */
      readonly action: 'off' | 'reboot' | 'on';
      readonly origin: string;
    }
  /** An operator's confirmation that the node is powered off (rule 8), recorded with name and reason. */
  | {
      readonly kind: 'confirmFenced';
      readonly node: string;
      /** The target's incarnation. The node that receives the request fills in the one that it knows. */
      readonly incarnation?: number;
      readonly operator: string;
      readonly reason: string;
    }
  /** Creates a time-limited invitation for new nodes. The response has the data for the join token. */
  | {
      readonly kind: 'token';
      readonly ticketPeerId: string;
      readonly name?: string;
      readonly voter: boolean;
      readonly witness: boolean;
      readonly validMs: number;
      /** Number of nodes that may join with this invitation. Default: one. */
      readonly machines?: number;
      readonly origin: string;
    }
  | { readonly kind: 'removeMember'; readonly node: string; readonly origin: string }
  /** Gives a node a vote, or takes it. */
  | { readonly kind: 'memberVote'; readonly node: string; readonly voter: boolean; readonly origin: string }
  /** Changes the timing of all nodes. What is omitted stays as it is. */
  | {
      readonly kind: 'timing';
      readonly toleranceMs?: number;
      readonly detectionMs?: number;
      readonly origin: string;
    }
  /** One `host:port` per link. */
  | {
      readonly kind: 'memberAddresses';
      readonly node: string;
      readonly addresses: readonly string[];
      readonly origin: string;
    }
  /** Redeems an invitation for membership. Sent by a joiner over the join protocol. */
  | {
      readonly kind: 'join';
      readonly ticketPeerId: string;
      readonly peerId: string;
      readonly name: string;
      readonly addresses: readonly string[];
      /** The highest feature level that the joiner supports. @default not checked */
      readonly featureLevel?: number;
    }
  /** Makes this node leave: its resources move away, then the daemon exits. */
  | { readonly kind: 'leave'; readonly timeoutMs: number }
  | { readonly kind: 'stopAll'; readonly origin: string }
  | {
      readonly kind: 'attribute';
      readonly node: string;
      readonly name: string;
      readonly value: string | null;
      /** The attribute's lifetime. The values `value++` and `value+=N` act as increments only if it is `reboot`. */
      readonly lifetime: 'forever' | 'reboot';
      /**
       * For `reboot` attributes only: a change affects placement only after the attribute has been stable on all nodes
       * for this long. Milliseconds; if absent, the current dampening is kept.
       */
      readonly dampenMs?: number;
      readonly origin: string;
    }
  /**
   * Previews the effect of `change`. Without one, only the current state is returned. With `local`, the node returns
   * what it knows itself; that request is never sent to another node.
   */
  | { readonly kind: 'preview'; readonly change?: unknown; readonly local?: true }
  | { readonly kind: 'explain'; readonly resource?: string }
  | { readonly kind: 'transition'; readonly id?: string };

/**
 * Requests from the leader the log index that a node must apply before serving a linearizable read (ReadIndex, S4). The
 * leader thus sends only a number, however large the configuration is.
 */
export interface ReadIndexRequest {
  readonly kind: 'readIndex';
}

/** The leader's response to a ReadIndexRequest. */
export interface ReadIndexAnswer {
  readonly index: number;
}

/** Response of POST /v1/preview: the inputs of the policy engine. */
export interface PreviewAnswer {
  readonly now: ClusterInformation;
  /** The parts of the input that the change alters; null if no change was given. */
  readonly after: {
    readonly configuration: Partial<ClusterInformation['configuration']>;
    readonly status?: ClusterInformation['status'];
  } | null;
  /** The nodes whose resources are missing from the input, because they have yet to report or probe them. */
  readonly unreported?: readonly string[];
}

/** Response of GET /v1/state. It may be incomplete or outdated, so it is no basis for predicting a transition. */
export interface StateAnswer {
  readonly information: ClusterInformation;
  /** Whether the state comes from the leader. If not, it is the last state that the responding node knows. */
  readonly isCurrent: boolean;
  /** Set if ACLs hide a part of the state from the user. */
  readonly isFiltered?: true;
  readonly lastChange?: LastChange | undefined;
}

/** The time and author of the last configuration change. */
export interface LastChange {
  /** Local time, formatted as Pacemaker prints it. */
  readonly time: string;
  readonly user: string;
  readonly client: string;
  readonly origin: string;
}

/** Response of POST /v1/remove-member. While `leaving`, resources are moving; repeat until `removed`. */
export interface RemoveMemberAnswer {
  readonly state: 'leaving' | 'removed';
}

/** Response of POST /v1/member-vote. Repeat the request until it is `done`. */
export interface MemberVoteAnswer {
  /** `done`: the committed voter list is as requested. */
  readonly state: 'changing' | 'done';
  /** The committed voter list. */
  readonly voters: readonly string[];
  /** What holds back a change that has been recorded. It proceeds once that is resolved. */
  readonly problem?: string;
}

/** The response to an ApiRequest. */
export type ApiResponse =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: ApiError };

/** A catalogue error with its message templates filled in. */
export interface ApiError {
  readonly code: ErrorCode;
  readonly message: string;
  readonly why: string;
  readonly action: string;
  readonly details: Readonly<Record<string, string | number>>;
  /** The first ten faults, if the check of a change has refused it. */
  readonly findings?: readonly ErrorFinding[];
}

/** The response to a change of the timing, which has been committed. */
export interface TimingAnswer {
  /** The nodes that do not use the cluster's detection timeout yet. */
  readonly pending: readonly string[];
  /** The nodes whose watchdogs would still reset them within the tolerance. Absent if there is none. */
  readonly rearming?: readonly string[];
}
