import type { AttributeBlock } from '../configuration/attributes.ts';
import type { OperationRecord } from './operation-record.ts';

/**
 * Options that later operations of a copy keep, whatever the configuration has become, by the operation's name:
 * `stop` -> { timeout: '60000', 'on-fail': 'block' }. Times in milliseconds; what is at its default is left out.
 */
export type CopyOptions = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** History of one resource on one node (`lrm_resource`). */
export interface ResourceHistory {
  readonly id: string;
  readonly class: string;
  readonly provider?: string;
  readonly type: string;
  readonly container?: string;
  readonly operations: readonly OperationRecord[];
  readonly extra?: Readonly<Record<string, string>>;
  /** The member knows of a copy that was started or found there and is not proven gone. Not part of the CIB. */
  readonly copy?: { readonly options?: CopyOptions };
  /** Digest of the resource's parameters that it was last tried with, where something failed and no copy is known. */
  readonly triedWith?: string;
  /** Nothing of the resource was ever granted to the node or found there. Not part of the CIB. */
  readonly neverRan?: true;
}

/** State of one node as the cluster sees it (`node_state`). Fields hold the CIB's texts. */
export interface NodeState {
  readonly id: string;
  readonly name: string;
  /** In the membership: `true`, `false` or the epoch second of joining. */
  readonly inCcm?: string;
  /** Controller is reachable: `online`, `offline` or an epoch second. */
  readonly crmd?: string;
  /** `down`, `pending`, `member`, `banned`. */
  readonly join?: string;
  readonly expected?: string;
  readonly remoteNode?: boolean;
  readonly nodeFenced?: string;
  /** Its daemon was stopped in maintenance. The resources in its history keep running, unmanaged. */
  readonly unattended?: true;
  readonly transientAttributes: readonly AttributeBlock[];
  readonly transientUtilization?: readonly AttributeBlock[];
  readonly resources: readonly ResourceHistory[];
  /** True when the node_state has an `lrm` element at all. */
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

/** State of the cluster's nodes and tickets as far as it is known (`status`). */
export interface ClusterStatus {
  readonly nodes: readonly NodeState[];
  readonly tickets: readonly TicketState[];
}
