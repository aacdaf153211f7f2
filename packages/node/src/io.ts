import type { Pledge, WitnessObject } from '@holdfast/consensus';
import type { ActionGraph, ClusterInformation, RevisionedConfiguration } from '@holdfast/model';
import type { InstanceState, NodeStanding, TicketNeed } from '@holdfast/policy-engine';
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
import type { ApiRequest, ApiResponse, AuditRecord, LostService, ReasonParts } from '@holdfast/protocol';
import type { RememberedPeer } from './lives/peer-memory.ts';

/**
 * Inputs and outputs of one cluster member. `ClusterNode.step(input)` returns outputs in the order in which they must be
 * carried out. Nothing here performs I/O: the daemon and the simulator do.
 *
 * `nowMs` is a monotonic clock of this process; it never goes back. `wallMs` is epoch time, used only for what people
 * read and for time rules, never for safety.
 */
export type NodeInput =
  | { readonly kind: 'start'; readonly nowMs: number; readonly wallMs: number; readonly stored: StoredState }
  | { readonly kind: 'tick'; readonly nowMs: number; readonly wallMs: number }
  /** A decoded, validated envelope from an admitted peer, with the link it came in on. */
  | {
      readonly kind: 'message';
      readonly nowMs: number;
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
  /** A process of a resource on this host has ended. That proves nothing, but is worth a monitor. */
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
  /** Answer to `foresee`. */
  | {
      readonly kind: 'foreseen';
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
  /** The store of witness objects has answered, or has not in time. */
  | {
      readonly kind: 'witnessObject';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly action: ObjectQuestion['action'];
      readonly object: WitnessObject;
      readonly answer: ObjectAnswer;
    }
  /** SIGTERM: leave cleanly within the time given. */
  | { readonly kind: 'shutdown'; readonly nowMs: number; readonly timeoutMs: number };

/** One thing that a step wants done outside of the node. */
export type NodeOutput =
  /** Everything this step has for one peer on one link comes as one envelope. Without `link`: the best link. */
  | { readonly kind: 'send'; readonly to: string; readonly link?: number; readonly message: unknown }
  | { readonly kind: 'gossip'; readonly topic: string; readonly payload: unknown }
  /** Write and fsync, then feed back `persisted` with the token. Batches complete in order. */
  | { readonly kind: 'persist'; readonly token: number; readonly batch: readonly StoreOperation[] }
  | { readonly kind: 'runAgent'; readonly run: AgentRun }
  | { readonly kind: 'cancelAgent'; readonly runId: number }
  | { readonly kind: 'runFence'; readonly run: FenceRun }
  | { readonly kind: 'cancelFence'; readonly runId: number }
  | { readonly kind: 'compute'; readonly token: number; readonly input: ClusterInformation }
  /** This member may lead soon: the policy engine is to be at hand, and know this. There is no answer. */
  | { readonly kind: 'prepare'; readonly input: ClusterInformation }
  /**
   * Asks for what would run nowhere once this cluster has settled, when nothing urgent is to be computed. Nobody waits
   * for the answer, `foreseen`, and nothing is decided by it. `lost`: what may still be on that node does not count.
   */
  | {
      readonly kind: 'foresee';
      readonly token: number;
      readonly input: ClusterInformation;
      readonly lost: string | null;
    }
  | { readonly kind: 'watchdog'; readonly action: 'arm' | 'pet' | 'disarm'; readonly timeoutMs?: number }
  | { readonly kind: 'witnessObject'; readonly question: ObjectQuestion }
  | { readonly kind: 'answer'; readonly requestId: number; readonly response: ApiResponse }
  /** The admission list changed. */
  | { readonly kind: 'peers'; readonly peers: readonly TransportPeer[] }
  | { readonly kind: 'log'; readonly record: LogRecord }
  /** A change of the configuration was applied here for the first time: for who keeps versions. */
  | { readonly kind: 'configured'; readonly change: CommittedChange }
  /** The computation with this token became a transition with something to do: its input is worth keeping. */
  | { readonly kind: 'keepInput'; readonly token: number; readonly transition: string }
  /**
   * End this life: a clean leave is complete, or this member must not go on. `again`: nothing is wrong, and the next life
   * may begin at once.
   */
  | { readonly kind: 'exit'; readonly clean: boolean; readonly reason: string; readonly again?: true };

/** A question to the store of witness objects (rule 19). Answered in any case, within some seconds. */
export interface ObjectQuestion {
  /**
   * - `prepare`: creates the markers, before a voter list names the object.
   * - `create`: tries to win the tie for this member.
   * - `look`: reports who has claimed the object, if anybody.
   * - `keep`: restores an object that this member has won.
   * - `try`: tests the store. Some ignore the condition of a create, or do not apply it atomically.
   */
  readonly action: 'prepare' | 'create' | 'look' | 'keep' | 'try';
  readonly object: WitnessObject;
  /** Credentials of the store; empty: none. */
  readonly settings: { readonly keyId: string; readonly secret: string };
}

/** Exactly one of both, unless the object does not exist. */
export interface ObjectAnswer {
  /** Member that has created it. */
  readonly owner?: string;
  /** Why the store cannot be counted on, in words for people. */
  readonly problem?: string;
  /** The store has failed its trial; asking again would not help. */
  readonly unsafe?: true;
  /** The store has lost the object or one of its markers. */
  readonly vanished?: true;
}

/** A change of the configuration with what it changed. */
export interface CommittedChange {
  /** Of the log entry. */
  readonly index: number;
  readonly before: RevisionedConfiguration;
  readonly after: RevisionedConfiguration;
  /** JSON of the ConfigurationChange, where the entry has it as one piece. */
  readonly change?: unknown;
  /** It came in parts, or replaced much at once. */
  readonly isLarge: boolean;
  /** Audit records of the entry. */
  readonly records: readonly AuditRecord[];
}

/** The part of a policy result that the node needs. */
export interface PolicyAnswer {
  readonly graph: ActionGraph;
  /** One line per decision for logs and status. */
  readonly summary: readonly string[];
  /** Resource or instance id -> why it is stopped or blocked. */
  readonly reasons: Readonly<Record<string, string>>;
  /** The parts of those `reasons` that list every node; `remedy` is the end of the text. Default: none. */
  readonly unplaced?: Readonly<
    Record<string, Required<Pick<ReasonParts, 'byNode'>> & { readonly remedy: string }>
  >;
  /** Primitives that depend on a ticket which is revoked or in standby. Default: none. */
  readonly awaitedTickets?: Readonly<Record<string, TicketNeed>>;
  /** Instances of globally-unique clones. Default: none. */
  readonly uniqueInstances?: readonly string[];
  /** Moves and restarts of resources that go on until machines are fenced, by resource. Default: none. */
  readonly postponed?: Readonly<Record<string, PostponedMove>>;
  /** State of every copy of every primitive, as the engine found it. */
  readonly instances: readonly InstanceState[];
  /** Standing of every node, as the engine found it. */
  readonly nodes: readonly NodeStanding[];
  /** Fence devices and the nodes that location rules keep them from. Default: none. */
  readonly fenceBans?: Readonly<Record<string, readonly string[]>>;
  /** Why nodes are to be fenced, by node. Default: none is. */
  readonly fenceReasons?: Readonly<Record<string, string>>;
  /** Resources that are to run, and have failed on every node that may run them. Default: none. */
  readonly exhausted?: Readonly<Record<string, readonly string[]>>;
  /**
   * Parts of the configuration that the engine did not take as written: limits, things without effect. Default: none.
   */
  readonly warnings?: readonly string[];
  /** Explanation as data, kept with the transition. */
  readonly explanation: unknown;
  /** Set when the engine refused the input; then the graph is empty. */
  readonly error?: string;
}

/** A move or restart of a resource that runs well, in words, and the members that have to be fenced before. */
export interface PostponedMove {
  readonly plan: string;
  readonly fencing: readonly string[];
}

/** Fixed facts of one member, from its local configuration. Times in milliseconds. */
export interface NodeOptions {
  readonly name: string;
  readonly clusterUuid: string;
  readonly clusterName: string;
  readonly peerId: string;
  /** Own addresses, index = link number. */
  readonly addresses: readonly string[];
  /** Default 200. */
  readonly heartbeatIntervalMs: number;
  /** Silence on all links after which a member is lost. Default 1000. */
  readonly detectionTimeoutMs: number;
  /** Local time at an epoch time in milliseconds, as seconds ahead of UTC. Default: 0 */
  readonly utcOffsetSeconds?: (wallMs: number) => number;
  /** Seed of the node's own random draws (election timeouts); the daemon passes real entropy. */
  readonly randomSeed: number;
  /** Default 0: twice the number of processor cores, as told by the daemon in `cores`. */
  readonly maxParallelActions: number;
  readonly cores: number;
  /** Newest feature level this member speaks; given in tests of mixed versions. @default FEATURE_LEVEL */
  readonly featureLevel?: number;
  /** Changes with each boot of the machine; empty when the host cannot tell. What is `transient` ends with it. */
  readonly bootId: string;
  /** Random name of this life, never used before: tells a restored store from the one it was copied from (rule 16). */
  readonly lifeId: string;
}

/**
 * A view into one member for checkers, metrics and tests: `ClusterNode.inspect()`. Cheap; called often by the simulator.
 */
export interface NodeInspection {
  readonly name: string;
  readonly incarnation: number;
  readonly role: 'follower' | 'candidate' | 'leader' | 'learner';
  readonly term: number;
  readonly leader: string | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The level the cluster works at: nothing that only a newer one can read may be produced (S14). */
  readonly featureLevel: number;
  /** Hash of the replicated state at `appliedIndex` (S5). */
  readonly stateHash: string;
  /** Rule 6 and the lease of rule 5: may this member execute new starts now? */
  readonly authority: boolean;
  /** Exclusive instances -> holders the replicated state still counts as possible (node and incarnation). */
  readonly holders: ReadonlyMap<string, readonly { readonly node: string; readonly incarnation: number }[]>;
  readonly voters: readonly string[];
  /**
   * True once that list is known to be committed: until then every decision needs a majority of the one before, too.
   */
  readonly votersCommitted: boolean;
  /** Promises on this member's disk that others may count on; undefined while they are changing. */
  readonly pledge: Pledge | undefined;
  /** The other members' lives and promises, as this member's disk has them (rule 16). */
  readonly remembered: ReadonlyMap<string, RememberedPeer>;
}
