import type { ConfiguredNode, NodeState, ResourceHistory } from '@holdfast/model';
import type { ResourceInstance } from './resource-instance.ts';

/** `cluster` for a full cluster node, `remote` for a remote or guest node behind a connection resource. */
export type NodeKind = 'cluster' | 'remote';

/** The state of one node during a scheduler run. */
export class NodeInstance {
  readonly index: number;
  readonly id: string;
  readonly name: string;
  readonly kind: NodeKind;
  readonly configured: ConfiguredNode | undefined;
  /** Whether the node is known only from an orphaned connection whose history is not unpacked yet. */
  late: boolean;
  status: NodeState | undefined = undefined;
  /** The histories to compare with the configuration, omitting mere "not running" results. Set by unpacking. */
  historiesToCompare: ResourceHistory[] | undefined = undefined;
  /** Permanent and transient node attributes. Transient values take precedence. */
  readonly attributes = new Map<string, string>();
  /** Cache of failure attribute names by resource, and the attribute count it is valid for (`fail-counts.ts`). */
  failureNames: ReadonlyMap<string, readonly string[]> | undefined = undefined;
  failureNamesAttributeCount = 0;
  /** Cache of the operations recorded as failed, by history id. See `hasBlockingFailure`. */
  readonly recordedFailures = new Map<string, ReadonlySet<string>>();
  readonly utilization = new Map<string, number>();
  /** Capacity not yet consumed by assigned resources. */
  readonly capacityLeft = new Map<string, number>();

  online = false;
  unclean = false;
  /** Whether the cluster has never seen the node, so that it has no `node_state`. */
  unseen = true;
  pending = false;
  standby = false;
  /** Whether the node is in standby because an operation with `on-fail=standby` failed. */
  standbyOnFail = false;
  maintenance = false;
  /** Whether the node is offline while its resources keep running, as on a node in maintenance. */
  unattended = false;
  /** Whether the node is unattended, and nothing is known of the instances that it owns. */
  lost = false;
  shutdown = false;
  expectedUp = false;
  isDc = false;
  unpacked = false;
  remoteRequiresReset = false;
  remoteWasFenced = false;
  remoteMaintenance = false;
  /** Whether resources may be probed on the node. */
  discoveryEnabled = true;
  /** The score that `node-health-strategy` gives the node, or 0 if it is healthy. */
  health = 0;
  /** The value by which colocations without `node-attribute` compare this node: its name, once known. */
  colocationKey: string | undefined = undefined;
  /** Whether the node is a bundle replica, where only the bundled resource runs. */
  bundleNode = false;
  /** Whether the node's replica has been unpacked. Resources unpacked later are not allowed on it. */
  replicaUnpacked = false;
  /** The node's own score (`node score=`), which is added to every resource's score here. */
  baseScore = 0;
  /** Fencing priority: the sum of the priorities of the resources active here. */
  priority = 0;

  connection: ResourceInstance | undefined = undefined;
  /** Primitives active on the node, in history order. */
  readonly running: ResourceInstance[] = [];
  /** Primitives assigned to the node, newest first. */
  assigned: ResourceInstance[] = [];
  /** Number of primitives assigned here. On a tie, the node with fewer wins. */
  assignedCount = 0;
  /** Id of the resource whose failure is the recorded reason for fencing the node. */
  fenceCause: string | undefined = undefined;

  constructor(init: {
    index: number;
    id: string;
    name: string;
    kind: NodeKind;
    configured?: ConfiguredNode | undefined;
    late?: boolean;
  }) {
    this.index = init.index;
    this.id = init.id;
    this.name = init.name;
    this.kind = init.kind;
    this.configured = init.configured;
    this.late = init.late ?? false;
  }

  get isRemoteKind(): boolean {
    return this.kind === 'remote';
  }

  /** Whether this is a guest node, which runs in a container or virtual machine that the cluster manages. */
  get isGuest(): boolean {
    return this.kind === 'remote' && this.connection?.launcher !== undefined;
  }

  /** Whether this is a remote node other than a guest node. */
  get isRemote(): boolean {
    return this.kind === 'remote' && this.connection?.launcher === undefined;
  }
}
