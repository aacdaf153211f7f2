import type { WitnessResponse } from '@holdfast/cluster-state';
import type { Pledge, WitnessObject } from '@holdfast/consensus';
import type {
  ClusterInformation,
  HoldfastError,
  RevisionedConfiguration,
  WatchdogKind,
} from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/planning';
import type {
  AgentResult,
  AgentRun,
  FenceResult,
  FenceRun,
  LogRecord,
  StoredState,
  StoreOperation,
  TransportPeer,
} from '@holdfast/ports';
import type { ApiRequest, ApiResponse, AuditRecord, LostService, StatusReport } from '@holdfast/protocol';
import type { RememberedPeer } from './incarnations/peer-memory.ts';

/**
 * An input to a cluster node. `ClusterNode.step(input)` returns outputs in the order in which they must be carried out.
 * This package performs no I/O; the daemon and the simulator do.
 *
 * `nowMs` is the monotonic clock of this process. `wallMs` is the host's wall clock in epoch milliseconds, from
 * which `ClusterClock` derives the time for display and for date rules. Quorum and fencing use neither of the two.
 */
export type NodeInput =
  | { readonly kind: 'start'; readonly nowMs: number; readonly wallMs: number; readonly stored: StoredState }
  | { readonly kind: 'tick'; readonly nowMs: number; readonly wallMs: number }
  /** A decoded, validated envelope from an admitted peer, with the link it came in on. */
  | {
      readonly kind: 'message';
      readonly nowMs: number;
      /** An idle follower gets no other input, and would otherwise not notice a step of its clock. */
      readonly wallMs?: number;
      readonly from: string;
      readonly link: number;
      readonly message: unknown;
    }
  | {
      readonly kind: 'gossip';
      readonly nowMs: number;
      readonly from: string;
      readonly topic: string;
      readonly payload: unknown;
    }
  /** The persist output with this token is on disk. */
  | { readonly kind: 'persisted'; readonly nowMs: number; readonly token: number }
  | {
      readonly kind: 'agentResult';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly result: AgentResult;
    }
  /** A local process of a resource has exited. This does not prove a failure, but triggers a monitor. */
  | {
      readonly kind: 'processEnded';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly resource: string;
    }
  | {
      readonly kind: 'fenceResult';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly result: FenceResult;
    }
  /** The policy engine has finished (worker thread in the daemon, inline in the simulator). */
  | {
      readonly kind: 'computed';
      readonly nowMs: number;
      readonly token: number;
      readonly result: PolicyAnswer;
    }
  /** The result of a `computeForecast` output. */
  | {
      readonly kind: 'forecastComputed';
      readonly nowMs: number;
      readonly token: number;
      readonly idle: readonly LostService[];
    }
  | {
      readonly kind: 'request';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly requestId: number;
      readonly request: ApiRequest;
    }
  | { readonly kind: 'watchdog'; readonly nowMs: number; readonly armedTimeoutMs: number | null }
  /** The object store has responded to a witness object request, or the request has timed out. */
  | {
      readonly kind: 'witnessObject';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly action: WitnessRequest['action'];
      readonly object: WitnessObject;
      readonly answer: WitnessResponse;
    }
  /** The result of a `probePeer` output. */
  | {
      readonly kind: 'peerProbed';
      readonly nowMs: number;
      readonly token: number;
      readonly finding: PeerFinding;
    }
  /** The cluster has removed, replaced or barred this node: stop what may run without a leader, and exit. */
  | { readonly kind: 'excluded'; readonly nowMs: number; readonly error: HoldfastError }
  /** SIGTERM: leave cleanly within the time given. */
  | { readonly kind: 'shutdown'; readonly nowMs: number; readonly timeoutMs: number };

/** A side effect that a step asks the caller to perform. */
export type NodeOutput =
  /** One envelope with all of this step's messages for a peer and link. Without `link`, the best link is used. */
  | { readonly kind: 'send'; readonly to: string; readonly link?: number; readonly message: unknown }
  | { readonly kind: 'gossip'; readonly topic: string; readonly payload: unknown }
  /** A status report that this node has published as the leader, or received from the leader. */
  | { readonly kind: 'status'; readonly report: StatusReport }
  /** Write and fsync, then feed back `persisted` with the token. Batches complete in order. */
  | { readonly kind: 'persist'; readonly token: number; readonly batch: readonly StoreOperation[] }
  | { readonly kind: 'runAgent'; readonly run: AgentRun }
  | { readonly kind: 'cancelAgent'; readonly runId: number }
  | { readonly kind: 'runFence'; readonly run: FenceRun }
  | { readonly kind: 'cancelFence'; readonly runId: number }
  | { readonly kind: 'compute'; readonly token: number; readonly input: ClusterInformation }
  /** Computes ahead, because a `compute` with this input or a similar one may follow soon. There is no response. */
  | { readonly kind: 'prepare'; readonly input: ClusterInformation }
  /**
   * Requests a low-priority forecast of the resources that would run nowhere once this cluster state has settled.
   * No transition waits for the result (`forecastComputed`) or is based on it. Instances that may remain on
   * the node `lost` do not count.
   */
  | {
      readonly kind: 'computeForecast';
      readonly token: number;
      readonly input: ClusterInformation;
      readonly lost: string | null;
    }
  | {
      readonly kind: 'watchdog';
      readonly action: 'arm' | 'pet' | 'disarm';
      readonly timeoutMs?: number;
      readonly weakest?: WatchdogKind;
    }
  | { readonly kind: 'witnessObject'; readonly question: WitnessRequest }
  /** Names the other of two voters, whose host may have to be probed. Null: there is none. */
  | { readonly kind: 'watchPeer'; readonly watch: PeerWatch | null }
  /** Asks whether the watched host is silent on every network, including that of the fence devices (rule 14). */
  | { readonly kind: 'probePeer'; readonly token: number }
  | { readonly kind: 'answer'; readonly requestId: number; readonly response: ApiResponse }
  /** The admission list changed. */
  | { readonly kind: 'peers'; readonly peers: readonly TransportPeer[] }
  | { readonly kind: 'log'; readonly record: LogRecord }
  /** A configuration change was applied on this node for the first time. Used for the version history. */
  | { readonly kind: 'configured'; readonly change: CommittedChange }
  /** The computation with this token produced a non-empty transition, so its input should be saved. */
  | { readonly kind: 'keepInput'; readonly token: number; readonly transition: string }
  /** Exit the daemon: the node has left or must not continue. */
  | {
      readonly kind: 'exit';
      readonly clean: boolean;
      readonly reason: string;
      /** Nothing is wrong, and the node may restart at once. */
      readonly again?: true;
      /** Why the node no longer belongs to the cluster. A restart does not help. */
      readonly error?: HoldfastError;
    };

/** The other of two voters, and the addresses or host names of the devices that fence either of them. */
export interface PeerWatch {
  readonly peer: string;
  readonly devices: readonly string[];
}

/**
 * - `silent`: the peer's host responds on no network.
 * - `cutOff`: this host cannot send on the network of the fence devices.
 * - `present`: the peer responds, or its silence would show nothing.
 */
export type PeerFinding = 'silent' | 'cutOff' | 'present';

/** A request about a witness object (rule 19). It always gets a response within seconds. */
export interface WitnessRequest {
  /**
   * - `prepare`: creates the markers, before a voter list names the object.
   * - `create`: tries to win the tie for this node.
   * - `look`: reports which node has claimed the object, if any.
   * - `keep`: restores an object that this node has won.
   * - `try`: tests the object store. Some ignore the condition of a create, or do not apply it atomically.
   */
  readonly action: 'prepare' | 'create' | 'look' | 'keep' | 'try';
  readonly object: WitnessObject;
  /** Credentials for the object store; empty strings if there are none. */
  readonly settings: { readonly keyId: string; readonly secret: string };
}

/** A committed configuration change, with the configuration before and after it. */
export interface CommittedChange {
  /** Index of the log entry. */
  readonly index: number;
  readonly before: RevisionedConfiguration;
  readonly after: RevisionedConfiguration;
  /** The `ConfigurationChange` as JSON, if the entry contains it in one piece. */
  readonly change?: unknown;
  /** Whether the change was staged in parts or replaced much of the configuration at once. */
  readonly isLarge: boolean;
  readonly records: readonly AuditRecord[];
}

/** Static settings of one node, from its local configuration. Times are in milliseconds. */
export interface NodeOptions {
  readonly name: string;
  readonly clusterUuid: string;
  readonly clusterName: string;
  readonly peerId: string;
  /** This node's addresses, indexed by link number. */
  readonly addresses: readonly string[];
  /** Default 200. */
  readonly heartbeatIntervalMs: number;
  /** How long a node must be silent on all links to count as lost. Default 1000. */
  readonly detectionTimeoutMs: number;
  /** The silence tolerance of a cluster that this node founds. Default 0. */
  readonly initialToleranceMs?: number;
  /** Returns the local time zone's offset at an epoch time (ms), in seconds ahead of UTC. Default: 0 */
  readonly utcOffsetSeconds?: (wallMs: number) => number;
  /** Seed of the node's random number generator (election timeouts). The daemon passes real entropy. */
  readonly randomSeed: number;
  /** By default, this node runs twice as many actions at once. */
  readonly cores: number;
  /** Highest feature level that this node supports. Set in mixed-version tests. @default FEATURE_LEVEL */
  readonly featureLevel?: number;
  /** Id of the host's current boot; empty if unavailable. Transient state is discarded when the id changes. */
  readonly bootId: string;
  /** Unique random id of this incarnation. Distinguishes a restored store from its original (rule 16). */
  readonly incarnationId: string;
}

/** The result of `ClusterNode.inspect()`, for checkers, metrics and tests. Cheap, as the simulator calls it often. */
export interface NodeInspection {
  readonly name: string;
  readonly incarnation: number;
  readonly role: 'follower' | 'candidate' | 'leader' | 'learner';
  readonly term: number;
  readonly leader: string | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The cluster's feature level. Nothing may be produced that needs a higher level to read (S14). */
  readonly featureLevel: number;
  /** Hash of the replicated state at `appliedIndex` (S5). */
  readonly stateHash: string;
  /** Serializes the replicated state at `appliedIndex`, which is not cheap. Absent during startup. */
  stateText?(): string;
  /** Whether this node may start resources now (rule 6 and the lease of rule 5). */
  readonly authority: boolean;
  /** Per exclusive instance, the nodes and incarnations that may be running it according to the log. */
  readonly owners: ReadonlyMap<string, readonly { readonly node: string; readonly incarnation: number }[]>;
  /** Returns the cluster's time at a time of the monotonic clock. Absent during startup. */
  timeAt?(nowMs: number): number;
  readonly voters: readonly string[];
  /** Whether `voters` is known to be committed. Until then decisions also need a majority of the previous list. */
  readonly votersCommitted: boolean;
  /** Durable state (term, vote, acknowledged index) that peers may rely on; undefined while it is being written. */
  readonly pledge: Pledge | undefined;
  /** The incarnations and durable state of the peers, as recorded in this node's store (rule 16). */
  readonly remembered: ReadonlyMap<string, RememberedPeer>;
}
