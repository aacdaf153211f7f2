import type { InstanceOperationOptions } from '../status/cluster-status.ts';

/** The XML element that represents an action in the graph: `rsc_op`, `crm_event` or `pseudo_event`. */
export type GraphActionKind = 'resource' | 'cluster' | 'pseudo';

export interface GraphAction {
  /** Unique within the graph. */
  readonly id: number;
  readonly kind: GraphActionKind;
  /** `start`, `stop`, `monitor`, `promote`, `demote`, `notify`, `cancel`, `delete`, `migrate_to`, `migrate_from`, `reload-agent`, `stonith`, `clear_failcount`, `do_shutdown`, `lrm_delete`, or a pseudo operation. */
  readonly operation: string;
  readonly operationKey: string;
  readonly internalOperationKey?: string;
  readonly onNode?: string;
  readonly onNodeUuid?: string;
  readonly routerNode?: string;
  /** `cib` if the action deletes resource history without involving the executor. */
  readonly mode?: string;
  readonly resource?: {
    readonly id: string;
    readonly longId?: string;
    readonly class: string;
    readonly provider?: string;
    readonly type: string;
  };
  /** Parameters for the agent plus `CRM_meta_*`. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Names of the parameters set on the operation rather than on the resource. Set only in a live cluster. */
  readonly ownParameters?: readonly string[];
  // In this name, which is sent to other nodes, "copy" means the instance.
  /** Operation options to record for the instance being started or probed. Set only in a live cluster. */
  readonly copyOptions?: InstanceOperationOptions;
  /** Time since which the resource has been locked to its node (`shutdown-lock`), in epoch seconds. */
  readonly shutdownLock?: string;
  /** For `maintenance_nodes`: ids of the nodes, and whether they enter (`1`) or leave (`0`) maintenance. */
  readonly maintenance?: readonly { readonly id: string; readonly inMaintenance: string }[];
  /** Ids of the nodes that are expected to be down after the action. */
  readonly downed: readonly string[];
}

/** One action together with the actions that must be complete before it. */
export interface Synapse {
  readonly id: number;
  /** Defaults to 0. */
  readonly priority?: number;
  readonly action: GraphAction;
  /** Ids of actions that must be complete first. */
  readonly inputs: readonly number[];
}

/** The transition graph: a directed acyclic graph of actions and their ordering. */
export interface ActionGraph {
  /** cluster-delay, fencing-timeout, failed-stop-offset, failed-start-offset, batch-limit, migration-limit, ... */
  readonly header: Readonly<Record<string, string>>;
  readonly synapses: readonly Synapse[];
}
