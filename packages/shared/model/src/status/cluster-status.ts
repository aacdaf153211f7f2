import type { AttributeBlock } from '../configuration/attributes.ts';
import type { OperationRecord } from './operation-record.ts';
import type { Absence, Restriction } from './restrictions.ts';

/**
 * Operation options that stay with a running instance even if the configuration changes, by operation name: `stop` -> {
 * timeout: '60000', 'on-fail': 'block' }. Times are in milliseconds; default values are omitted.
 */
export type InstanceOperationOptions = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** History of one resource on one node (`lrm_resource`). */
export interface ResourceHistory {
  readonly id: string;
  readonly class: string;
  readonly provider?: string;
  readonly type: string;
  readonly container?: string;
  readonly operations: readonly OperationRecord[];
  readonly extra?: Readonly<Record<string, string>>;
  // The name under which the instance is sent and stored.
  /** Set if an instance was started or found on the node and is not confirmed stopped. Not part of the CIB. */
  readonly copy?: {
    readonly options?: InstanceOperationOptions;
    /** Set if a changed private parameter counts like any other. Pacemaker's simulations of files ignore one. */
    readonly privateCounts?: true;
  };
  /** Set if a process of the instance has exited while no monitor ran. Placement ignores it. Not part of the CIB. */
  readonly exited?: true;
  /** Set if a transition has cleared the failure of a monitor, and that monitor still fails. Not part of the CIB. */
  readonly failsAgain?: true;
  /** Digest of the parameters of the last attempt. Set if an operation failed and no instance is known. */
  readonly triedWith?: string;
  /** Set if the node was never granted the resource and no instance was ever found there. Not part of the CIB. */
  readonly neverRan?: true;
}

/** The cluster's view of one node (`node_state`). Fields hold the strings used in the CIB. */
export interface NodeState {
  readonly id: string;
  readonly name: string;
  /** Cluster membership: `true`, `false`, or the time of joining in epoch seconds. */
  readonly inCcm?: string;
  /** Whether the node's controller is reachable: `online`, `offline`, or a time in epoch seconds. */
  readonly crmd?: string;
  /** `down`, `pending`, `member`, `banned`. */
  readonly join?: string;
  readonly expected?: string;
  readonly remoteNode?: boolean;
  readonly nodeFenced?: string;
  /** Not part of the CIB. */
  readonly absence?: Absence;
  /** Set if the last attempt to fence the node has failed. Not part of the CIB. */
  readonly hasFailedFencing?: true;
  /** The resources in the node's history keep running without a daemon. Inputs saved before 0.13.0 have this form. */
  readonly unattended?: true;
  /** History ids of the instances that may not be restarted on this node yet. Not part of the CIB. */
  readonly delayedStarts?: readonly string[];
  /** Not part of the CIB. */
  readonly restrictions?: readonly Restriction[];
  readonly transientAttributes: readonly AttributeBlock[];
  readonly transientUtilization?: readonly AttributeBlock[];
  readonly resources: readonly ResourceHistory[];
  /** Whether the `node_state` has an `lrm` element, even an empty one. */
  readonly hasHistory?: boolean;
  readonly extra?: Readonly<Record<string, string>>;
}

/** State of a ticket (`ticket_state`). */
export interface TicketState {
  readonly id: string;
  readonly granted?: string;
  readonly standby?: string;
  readonly lastGranted?: string;
  readonly extra?: Readonly<Record<string, string>>;
}

/** A primitive whose failed stop has caused a node to be fenced. */
export interface StopFencing {
  readonly resource: string;
  /** That node, unless it has restarted since. */
  readonly node?: string;
}

/** The last known state of the cluster's nodes and tickets (`status`). */
export interface ClusterStatus {
  readonly nodes: readonly NodeState[];
  readonly tickets: readonly TicketState[];
  /** If present, the failed stops of a resource get at most one node fenced. Not part of the CIB. */
  readonly stopFencings?: readonly StopFencing[];
}
