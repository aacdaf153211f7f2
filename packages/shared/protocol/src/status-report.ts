import type { Incident } from './incident.ts';
import type { TicketReport } from './site-ticket.ts';
import type { StatusWarning } from './status-warning.ts';

/** The cluster status as known to one node, with an indication of its age. */
export interface StatusReport {
  readonly cluster: {
    readonly name: string;
    readonly uuid: string;
    /** The last forced recovery (rule 10); absent when there was none. */
    readonly recovery?: RecoveryReport;
  };
  /** The node that produced this response. */
  readonly answeredBy: string;
  readonly leader: string | null;
  readonly term: number;
  readonly quorate: boolean;
  readonly votes: {
    readonly total: number;
    readonly present: number;
    readonly needed: number;
    /** The object store of the witness object that breaks a two-voter tie (rule 19); absent if there is none. */
    readonly object?: string;
  };
  /** Log index this report is based on. */
  readonly appliedIndex: number;
  /** The last entry in the responding node's own log. Present only while that node lacks a majority. */
  readonly lastLogEntry?: { readonly term: number; readonly index: number };
  /** Milliseconds since the leader's last report; 0 on the leader, and null if none has been received. */
  readonly ageMs: number | null;
  /** The cluster's timing in milliseconds. */
  readonly timing?: {
    /** The longest silence for which a node is not fenced; 0 if only the detection timeout applies. */
    readonly toleranceMs: number;
    readonly detectionMs: number;
    /** Whether the cluster's detection timeout overrides the one in the nodes' settings. */
    readonly isOverridden: boolean;
    /** Absent if the resources of some node would wait for an operator. */
    readonly longestFailover?: FailoverTime;
  };
  readonly nodes: readonly NodeReport[];
  readonly resources: readonly ResourceReport[];
  readonly fencing: {
    readonly configured: boolean;
    readonly unsafe: boolean;
    /** Set if every service has `guarantee=availability`, so that none waits for fencing or quorum. */
    readonly unneeded?: true;
    readonly pending: readonly FenceReport[];
    readonly history: readonly FenceReport[];
    /** Fence devices that a node may need to use but cannot reach; absent if none are known. */
    readonly unreached?: readonly UnreachedDevice[];
  };
  readonly failures: readonly FailureReport[];
  /** Tickets that the site knows or that a constraint names. Absent: there are none, or no leader has reported. */
  readonly tickets?: readonly TicketReport[];
  /** Current or last transition. */
  readonly transition: {
    readonly id: string;
    readonly state: 'idle' | 'computing' | 'running' | 'blocked';
    readonly pending: number;
    readonly done: number;
    /** The log index of the newest change that the transition takes into account. Absent before 0.14.0. */
    readonly index?: number;
    /** The resources on which it has yet to act, with their groups, clones and bundles. Absent before 0.14.0. */
    readonly resources?: readonly string[];
  } | null;
  /** What the leader and the responding node are waiting for; absent if nothing. */
  readonly waits?: readonly WaitReport[];
  /** Warnings for the operator, such as missing fencing or blocked resources. Empty if all is well. */
  readonly warnings: readonly string[];
  /** The code, level and subjects of each warning. */
  readonly warningDetails?: readonly StatusWarning[];
  /** The subset of `warnings` that are only advice and do not indicate a current fault. */
  readonly advice?: readonly string[];
  /** The forecast effect of losing each reachable node; absent until computed for the current state. */
  readonly forecast?: readonly LossForecast[];
  /** The nodes that could take over a resource, but are not known to be ready for it. Absent if there are none. */
  readonly readiness?: readonly ReadinessReport[];
  /** The open incidents known to the responding node, oldest first; absent if there are none. */
  readonly incidents?: readonly Incident[];
  /** The links of the responding node to the peers with which it exchanges heartbeats. */
  readonly linkQuality?: readonly LinkQuality[];
}

/** Why some nodes are not known to be ready to take over a resource. */
export interface ReadinessReport {
  readonly resource: string;
  readonly nodes: readonly string[];
  /** `ahead`: a file differs in a way that may do no harm. `unchecked`: a check could not be made. */
  readonly state: 'unready' | 'ahead' | 'unchecked';
  /** A clause. */
  readonly reason: string;
}

/** A wait that delays the recovery from a fault, or a change of the nodes. */
export interface WaitReport {
  /** The kind of wait, such as `tolerance` or `watchdog`. */
  readonly name: string;
  /** The node that the wait concerns. */
  readonly node: string;
  /** What is awaited, as a phrase. */
  readonly awaited: string;
  /** Why, as a clause. */
  readonly reason: string;
  /** When the wait ends at the latest, in epoch milliseconds; absent if only an event ends it. */
  readonly untilMs?: number;
}

/** A node's measurements of one link to one peer. The counts start with the node's daemon. */
export interface LinkQuality {
  readonly peer: string;
  readonly link: number;
  /** A `lossy` link works, but has often delayed or lost heartbeats in the last two minutes. */
  readonly state: 'up' | 'lossy' | 'down';
  /** The quickest ping of about the last 40 s; null if the link is down or none has been answered. */
  readonly roundTripMs: number | null;
  /** The heartbeats that the peer has sent. */
  readonly heartbeats: number;
  /** The heartbeats that the link has delayed or lost, except during a stall of either host. */
  readonly lateHeartbeats: number;
  /** The longest wait for a heartbeat in the last hour; null if none has ever arrived. */
  readonly longestSilenceMs: number | null;
  /** The number of connections after the first, including those after a restart of the peer. */
  readonly reconnections: number;
}

/** Returns whether `report` is older than `known`, since gossip can arrive out of order. */
export function isOutdated(report: StatusReport, known: StatusReport): boolean {
  return report.term < known.term || report.appliedIndex < known.appliedIndex;
}

/** Returns whether the responding node reaches too few voters to elect a leader, so waiting for one is pointless. */
export function lacksMajority({ leader, votes }: Pick<StatusReport, 'leader' | 'votes'>): boolean {
  return leader === null && votes.present < votes.needed;
}

/** A forecast of the steady state that would result if one node failed now. */
export interface LossForecast {
  readonly member: string;
  /** Whether the other nodes would keep quorum. If not, no exclusive resource would be recovered. */
  readonly quorum: boolean;
  // The published name for "a fencing confirmation can be obtained".
  /** Whether the node could be fenced. If not, its exclusive resources would stay blocked. */
  readonly proof: boolean;
  /** Set if `proof` relies on a fence device that no other node is known to reach yet. */
  readonly isFencingUnchecked?: true;
  /** How many services have `guarantee=availability`, and need neither quorum nor fencing; absent if none. */
  readonly availability?: 'some' | 'all';
  /** The running resources that would stay down. */
  readonly stops: readonly LostService[];
  /** Nodes whose loss is tolerated now, but would cost quorum while `member` is down; absent if none. */
  readonly binds?: {
    /** The nodes that become essential if `member` leaves cleanly. */
    readonly left: readonly string[];
    /** The nodes that become essential if `member` is fenced. */
    readonly fenced: readonly string[];
  };
}

/** Returns whether losing the node would stop a resource or cost a quorum that resources need. */
export function isHarmful(loss: LossForecast): boolean {
  return costsNeededQuorum(loss) || loss.stops.length > 0;
}

/** Returns whether losing the node would cost quorum, and some resource does not fail over without it. */
export function costsNeededQuorum({ quorum, availability }: LossForecast): boolean {
  return !quorum && availability !== 'all';
}

/** A resource that would not run anywhere, or would have no promoted instance. */
export interface LostService {
  readonly resource: string;
  /** Set if the resource keeps running, but without a promoted instance. */
  readonly unpromoted?: true;
  /** Set beside `unpromoted` if a database would have a primary, whose commits would wait for replicas. */
  readonly blocksWrites?: true;
  /** Set if it has `guarantee=availability`, so that a lack of fencing or quorum is not the cause. */
  readonly prefersAvailability?: true;
  /** Set if a node could take it over, but is not ready to. A failover would try that node all the same. */
  readonly lacksReadyNode?: true;
  /** Set if it would move, but only to a node on which a check that it tracks is failing. */
  readonly failsCheck?: true;
  /** Set beside `lacksReadyNode` if files only differ there, which may do no harm. It holds up no drain. */
  readonly isUncertain?: true;
  /** The reason, for each node, that the resource cannot run there. */
  readonly reason?: string;
  readonly reasonParts?: ReasonParts;
}

/** The parts of a `reason` that a client needs separately, so that it does not parse the text. */
export interface ReasonParts {
  /** Set if the start is scheduled and waits for another action. */
  readonly waiting?: true;
  /** Present if no node may run the resource: each distinct reason, with the nodes to which it applies. */
  readonly byNode?: readonly { readonly nodes: readonly string[]; readonly why: string }[];
  /** When the cluster retries the start, or why it does not. */
  readonly retry?: string;
}

/** Groups the policy engine's reasons against nodes for `ReasonParts.byNode`. */
export function reasonsByNode(
  nodes: readonly { readonly node: string; readonly whyNot?: string | undefined }[],
): NonNullable<ReasonParts['byNode']> {
  const groups = Map.groupBy(nodes, ({ whyNot }) => whyNot ?? 'not allowed');
  return [...groups].map(([why, group]) => ({ nodes: group.map(({ node }) => node), why }));
}

/** A forced recovery: the operator's decision and the data that may have been lost. */
export interface RecoveryReport {
  /** The number of this recovery, starting at 1. */
  readonly epoch: number;
  readonly survivor: string;
  readonly operator: string;
  readonly reason: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** Index of the survivor's last log entry. Acknowledged writes after it were lost. */
  readonly lastIndex: number;
  /** The nodes that may rejoin only after being wiped, with a new join token. */
  readonly barred: readonly string[];
}

/** The leader's view of one node. */
export interface NodeReport {
  readonly name: string;
  readonly peerId: string;
  /** The `host:port` at which the cluster contacts the node, by link number. */
  readonly addresses?: readonly string[];
  /** The addresses that the responding node was given without quorum. It uses them, and has yet to commit them. */
  readonly pendingAddresses?: readonly string[];
  readonly voter: boolean;
  readonly witness: boolean;
  readonly incarnation: number;
  /**
   * `pending`: no authority yet (rule 6). `unclean`: lost and not fenced. `unknown`: the responding node has no leader
   * and cannot reach this node.
   */
  readonly state: 'online' | 'pending' | 'unclean' | 'fenced' | 'offline' | 'unknown';
  /** Set if the node is `offline` because it was lost, and has either stopped everything or been reset since. */
  readonly watchdogExpired?: true;
  /** The timeout of the node's watchdog on which the other nodes rely, in milliseconds; absent if there is none. */
  readonly watchdogMs?: number;
  readonly standby: boolean;
  /** Whether the node is in standby because an operation with `on-fail=standby` failed on it. */
  readonly standbyOnFail?: boolean;
  readonly maintenance: boolean;
  /** When the node stopped being online, in epoch milliseconds; absent while it is online. */
  readonly sinceMs?: number;
  readonly links: readonly {
    readonly link: number;
    readonly up: boolean;
    readonly lastHeardMs: number | null;
  }[];
}

/** The location and state of a resource. */
export interface ResourceReport {
  /** Instance id, e.g. `web:0` for clone instances. */
  readonly id: string;
  /** Ids of the enclosing resources, outermost first, e.g. [`web-clone`]. */
  readonly parents: readonly string[];
  readonly agent: string;
  readonly role: 'Stopped' | 'Started' | 'Promoted' | 'Unpromoted' | 'Starting' | 'Stopping' | 'Unknown';
  readonly nodes: readonly string[];
  readonly managed: boolean;
  readonly disabled: boolean;
  readonly failed: boolean;
  readonly blocked: boolean;
  /** Set if it is blocked only because its agent cannot run on a node where it may be active. */
  readonly isAgentBroken?: true;
  /** The nodes on which its process has exited while no monitor ran, as in maintenance. It may have been restarted. */
  readonly exitedOn?: readonly string[];
  /** What it keeps when nodes lose contact (rule 30). Absent for fence devices, orphans. */
  readonly guarantee?: 'exclusivity' | 'availability';
  /** Set if it has `guarantee=availability`, is not cloned, and is reported active on several nodes. */
  readonly overlapping?: true;
  /** Whether the resource is in maintenance, and so neither managed nor monitored. */
  readonly maintenance?: boolean;
  // The published name for instances.
  /** The individual instances; absent in reports from older versions. */
  readonly copies?: readonly CopyReport[];
  /** Nodes other than `nodes` on which the resource is not confirmed stopped; absent if there are none. */
  readonly mayRunOn?: readonly string[];
  /** The instances whose restart waits because they keep failing, soonest first. Absent if there are none. */
  readonly backoff?: readonly RestartBackoff[];
  /** Without quorum: the instances that the last leader reported on other nodes, where they may still be running. */
  readonly lastSeen?: readonly CopyReport[];
  /** Why the resource is stopped or blocked, or what its move is waiting for; otherwise null. */
  readonly reason: string | null;
  readonly reasonParts?: ReasonParts;
  /** Since when the resource has been out of service, in epoch milliseconds; absent unless it is. */
  readonly sinceMs?: number;
  /** Present if the resource may be live-migrated (`allow-migrate`). */
  readonly liveMigration?: {
    /** When it was started on its node, in epoch milliseconds; null if it migrated there or was found running. */
    readonly startedAtMs: number | null;
    /** The node that it should move to, if it stays where it is because the migration there has failed. */
    readonly failedTarget?: string;
  };
  /** Set for an orphan: a resource that is no longer configured, shown until its last instance stops. */
  readonly removed?: true;
  /** Set if the resource runs and should have a promoted instance, but none is promoted or promoting. */
  readonly lacksPromoted?: true;
  /** Set if the resource is a DRBD device whose I/O is suspended, so that everything on it hangs. */
  readonly suspended?: true;
  /** The instances of a partly running globally-unique clone that are stopped; absent if none. */
  readonly missing?: readonly LostService[];
  /** Set for a globally-unique clone, in which no instance does the work of another. */
  readonly unique?: true;
  /** The number of anonymous instances or bundle replicas that failures keep from running; absent if 0. */
  readonly lacking?: number;
  /** The ticket for which the resource is stopped as intended: it is in standby or deliberately not granted here. */
  readonly awaitsTicket?: string;
  /** The disabled resource because of which this one is stopped. */
  readonly awaitsResource?: string;
  /** Set if the resource has not served yet since it was added or enabled. */
  readonly isNew?: true;
  /** For a bundle: the reports of its containers and their IP addresses, including those that are stopped. */
  readonly parts?: readonly ResourceReport[];
  /** The ticket for which no instance is promoted, as intended. The unpromoted instances should still run. */
  readonly promotionAwaitsTicket?: string;
}

/** True if the resource is intended to be stopped: by its `target-role`, or because the site lacks its ticket. */
export function isStoppedOnPurpose(resource: Pick<ResourceReport, 'disabled' | 'awaitsTicket'>): boolean {
  return resource.disabled || resource.awaitsTicket !== undefined;
}

// In this published name, "copy" means an instance.
/** One instance of a resource on one node. */
export interface CopyReport {
  /** The instance id: `web`, or `web:1` in a clone. */
  readonly id: string;
  readonly node: string;
  readonly role: ResourceReport['role'] | 'Promoting' | 'Demoting' | 'Migrating';
  readonly failed: boolean;
  /** Whether the instance works, but its agent reports it as degraded and likely to fail. */
  readonly degraded?: boolean;
  /** Whether the instance is an orphan: its resource or clone instance number is no longer configured. */
  readonly removed?: boolean;
  /** Whether the instance is blocked after a failure until an operator intervenes. */
  readonly blocked?: boolean;
  readonly unmanaged?: boolean;
}

/** A fence device that did not respond to a node's check. */
export interface UnreachedDevice {
  readonly member: string;
  readonly device: string;
  /** The fence agent's error message. */
  readonly problem: string;
}

/** A fencing operation against one incarnation of a node. */
export interface FenceReport {
  readonly target: string;
  readonly targetIncarnation: number;
  readonly action: string;
  readonly device: string | null;
  readonly state: 'pending' | 'done' | 'failed';
  readonly requestedBy: string;
  /** The reason that fencing was requested. */
  readonly reason: string;
  /** The device's error message, if fencing failed. */
  readonly error?: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
}

/** The last failure of an operation. */
export interface FailureReport {
  readonly resource: string;
  readonly node: string;
  readonly operation: string;
  readonly rcCode: number;
  readonly exitReason: string | null;
  readonly failCount: number;
  readonly atMs: number;
  /** Milliseconds until the cluster retries the resource on this node; absent if no retry is scheduled. */
  readonly retryInMs?: number;
  /** Set if the resource was in a crash loop on this node, and returns to it only if no other node can run it. */
  readonly isAvoided?: true;
  /** Set if the agent could not run, so that the failure says nothing about the service. */
  readonly isAgentBroken?: true;
}

/** The wait before a resource in a crash loop is started again on a node. */
export interface RestartBackoff {
  readonly node: string;
  /** How many runs in a row have failed soon after their start. */
  readonly failures: number;
  /** The end of the wait, in epoch milliseconds. */
  readonly untilMs: number;
}

/** The longest time from the hang of a node until its resources may start on another, and its parts. Milliseconds. */
export interface FailoverTime {
  readonly totalMs: number;
  readonly detectionMs: number;
  /** The turns of a tie between two nodes, or else the configured delays of fencing. */
  readonly waitMs: number;
  readonly fencingMs: number;
}
