import type { TicketReport } from './site-ticket.ts';
import type { StatusWarning } from './status-warning.ts';

/** Knowledge that a member has of the cluster; every part says how fresh it is. */
export interface StatusReport {
  readonly cluster: {
    readonly name: string;
    readonly uuid: string;
    /** The last forced recovery (rule 10); absent when there was none. */
    readonly recovery?: RecoveryReport;
  };
  /** The member that answered. */
  readonly answeredBy: string;
  readonly leader: string | null;
  readonly term: number;
  readonly quorate: boolean;
  readonly votes: {
    readonly total: number;
    readonly present: number;
    readonly needed: number;
    /** Store of the witness object that decides between two voters (rule 19). Absent: none does. */
    readonly object?: string;
  };
  /** Log index this report is based on. */
  readonly appliedIndex: number;
  /** Milliseconds since the leader's last report; 0 on the leader itself. Null: never heard. */
  readonly ageMs: number | null;
  readonly nodes: readonly NodeReport[];
  readonly resources: readonly ResourceReport[];
  readonly fencing: {
    readonly configured: boolean;
    readonly unsafe: boolean;
    readonly pending: readonly FenceReport[];
    readonly history: readonly FenceReport[];
    /** Members that may have to use a device and do not reach it. Absent: none is known. */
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
  } | null;
  /** Sentences an operator has to know: no fencing configured, tie, blocked resources, ... Empty means all is well. */
  readonly warnings: readonly string[];
  /** The code, level and subjects of each warning. Absent from 0.9.0: read it through `warningsOf`. */
  readonly warningDetails?: readonly StatusWarning[];
  /** Those of the warnings that are advice: nothing is wrong now. */
  readonly advice?: readonly string[];
  /** Forecast of the loss of each member in contact, one at a time. Absent: not computed yet for what is so now. */
  readonly forecast?: readonly LossForecast[];
}

/** True if a report says less than another one that is known: gossip comes in any order. */
export function isOutdated(report: StatusReport, known: StatusReport): boolean {
  return report.term < known.term || report.appliedIndex < known.appliedIndex;
}

/** Forecast of what would be so for good if one member ended now. */
export interface LossForecast {
  readonly member: string;
  /** False: the others cannot decide anything, so that nothing is started elsewhere. */
  readonly quorum: boolean;
  /** False: nobody could prove its end, so that what must not run twice stays blocked. */
  readonly proof: boolean;
  /** Services that run now and would not run any more. */
  readonly stops: readonly LostService[];
  /**
   * Members that can be lost now, and not any more while this one is away: the rest would decide nothing. Absent: none.
   */
  readonly binds?: {
    /** After it has left by itself. */
    readonly left: readonly string[];
    /** After it was fenced. */
    readonly fenced: readonly string[];
  };
}

/** True if the loss of that member would matter: it stops something, or everybody. */
export function isHarmful({ quorum, stops }: LossForecast): boolean {
  return !quorum || stops.length > 0;
}

/** A resource that would run nowhere, or would have no promoted copy. */
export interface LostService {
  readonly resource: string;
  /** It goes on without a promoted copy. */
  readonly unpromoted?: true;
  /** The reasons against each node. */
  readonly reason?: string;
  readonly reasonParts?: ReasonParts;
}

/** The parts of a `reason` that a client needs separately, so that it does not parse the text. */
export interface ReasonParts {
  /** The start is scheduled and waits for another action. */
  readonly waiting?: true;
  /** No node may run the resource: each reason once, with the nodes to which it applies. */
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

/** A forced recovery: what a person decided, and what may have been lost by it. */
export interface RecoveryReport {
  /** 1 for the first one. */
  readonly epoch: number;
  readonly survivor: string;
  readonly operator: string;
  readonly reason: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** Log index of the survivor's last entry: acknowledged writes after it are lost. */
  readonly lastIndex: number;
  /** Members that may come back only wiped, with a new token. */
  readonly barred: readonly string[];
}

/** One member as the leader sees it. */
export interface NodeReport {
  readonly name: string;
  readonly peerId: string;
  readonly voter: boolean;
  readonly witness: boolean;
  readonly incarnation: number;
  /**
   * `pending` has no authority yet (rule 6); `unclean` is lost without proof; `unknown`: the member asked has no
   * leader and does not hear this one.
   */
  readonly state: 'online' | 'pending' | 'unclean' | 'fenced' | 'offline' | 'unknown';
  readonly standby: boolean;
  /** It hosts nothing because an operation with `on-fail=standby` failed there. */
  readonly standbyOnFail?: boolean;
  readonly maintenance: boolean;
  /** Since when it is not online; absent while it is. Epoch milliseconds. */
  readonly sinceMs?: number;
  readonly links: readonly {
    readonly link: number;
    readonly up: boolean;
    readonly lastHeardMs: number | null;
  }[];
}

/** One resource instance: where and how it runs. */
export interface ResourceReport {
  /** Instance id, e.g. `web:0` for clone instances. */
  readonly id: string;
  /** Ids of the containers from the outermost inward, e.g. [`web-clone`]. */
  readonly parents: readonly string[];
  readonly agent: string;
  readonly role: 'Stopped' | 'Started' | 'Promoted' | 'Unpromoted' | 'Starting' | 'Stopping' | 'Unknown';
  readonly nodes: readonly string[];
  readonly managed: boolean;
  readonly disabled: boolean;
  readonly failed: boolean;
  readonly blocked: boolean;
  /** In maintenance: neither managed nor watched. */
  readonly maintenance?: boolean;
  /** Each copy by itself. Absent: told by a member of an older version. */
  readonly copies?: readonly CopyReport[];
  /** Why it is not running or blocked, or what its move waits for while it runs, in words; else null. */
  readonly reason: string | null;
  readonly reasonParts?: ReasonParts;
  /** Since when it does not run as it should; absent while it does. Epoch milliseconds. */
  readonly sinceMs?: number;
  /** It is not configured any more, and shown until the last copy has stopped. */
  readonly removed?: true;
  /** It runs and is to have a promoted copy, and none is one or becomes one. */
  readonly lacksPromoted?: true;
  /** It runs, but not these instances of a globally-unique clone: no other copy does their work. Absent: none. */
  readonly missing?: readonly LostService[];
  /** The resource is stopped as intended, because this ticket is in standby or deliberately not granted here. */
  readonly awaitsTicket?: string;
}

/** True if the resource is intended to be stopped: by its `target-role`, or because the site lacks its ticket. */
export function isStoppedOnPurpose(resource: Pick<ResourceReport, 'disabled' | 'awaitsTicket'>): boolean {
  return resource.disabled || resource.awaitsTicket !== undefined;
}

/** One copy of a resource on one node. */
export interface CopyReport {
  /** `web`, or `web:1` of a clone. */
  readonly id: string;
  readonly node: string;
  readonly role: ResourceReport['role'] | 'Promoting' | 'Demoting' | 'Migrating';
  readonly failed: boolean;
  /** It works, but its agent warns of a failure to come. */
  readonly degraded?: boolean;
  /** Nobody wants it any more: its resource, or its place in the clone, is not configured now. */
  readonly removed?: boolean;
  /** Left alone after a failure, until somebody has looked at it. */
  readonly blocked?: boolean;
  readonly unmanaged?: boolean;
}

/** A fence device that did not answer a member when that tried it. */
export interface UnreachedDevice {
  readonly member: string;
  readonly device: string;
  /** Words of the fence agent. */
  readonly problem: string;
}

/** One fencing of one member's life. */
export interface FenceReport {
  readonly target: string;
  readonly targetIncarnation: number;
  readonly action: string;
  readonly device: string | null;
  readonly state: 'pending' | 'done' | 'failed';
  readonly requestedBy: string;
  /** Why it was asked for. */
  readonly reason: string;
  /** Why it failed, in the words of the device. */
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
  /** Milliseconds until the resource is tried again on this node by itself. Absent: no retry is planned there. */
  readonly retryInMs?: number;
}
