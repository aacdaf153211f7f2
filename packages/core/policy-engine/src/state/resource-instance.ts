import { booleanOr, type Resource } from '@holdfast/model';
import type { Action } from './action.ts';
import type { BundleState, ReplicaState } from './bundle-state.ts';
import type { ChildCache } from './child-cache.ts';
import type { CloneState } from './clone-state.ts';
import type { Colocation, Location, TicketDependency } from './constraints.ts';
import type { NodeInstance } from './node-instance.ts';
import { NodeSet } from './node-set.ts';
import { NodeTable } from './node-table.ts';
import type { OperationConfig } from './operation-config.ts';
import { Role } from './role.ts';

export type ResourceKind = 'primitive' | 'group' | 'clone' | 'bundle';
export type MultipleActive = 'stop_start' | 'stop_only' | 'block' | 'stop_unexpected';

export interface Pin {
  readonly node: NodeInstance;
  readonly reason: string;
  /** Whether the instance must also stay promoted. */
  readonly holdsRole: boolean;
}

/** A resource of any kind, or one instance of a cloned resource. See `role.ts` for the conventions. */
export class ResourceInstance {
  readonly index: number;
  readonly kind: ResourceKind;
  /** Instance id (`web:1`), or the configured id outside clones. May be renumbered while histories are unpacked. */
  id: string;
  /** The id used in histories and operation keys (`web` for an anonymous instance). */
  historyId: string;
  /** Whether a history was matched to this anonymous instance, so that nodes know it as `historyId`. */
  historyKnown = false;
  readonly configured: Resource;
  readonly parent: ResourceInstance | undefined;
  children: ResourceInstance[] = [];

  /** The agent's class, provider and type. Empty for groups, clones and bundles. */
  standard = '';
  provider: string | undefined = undefined;
  agent = '';

  clone: CloneState | undefined = undefined;
  bundle: BundleState | undefined = undefined;
  /** For an implicit resource of a bundle, the replica that it belongs to. */
  replica: ReplicaState | undefined = undefined;

  // ---- from the configuration
  /** Meta attributes after rules, defaults and inheritance. */
  meta = new Map<string, string>();
  operations: OperationConfig[] = [];
  /** Cache of the evaluated meta attributes of the resource's operations. */
  readonly operationMetas: {
    readonly task: string;
    readonly intervalMs: number;
    readonly config: OperationConfig | undefined;
    readonly meta: Map<string, string>;
  }[] = [];
  /** Cache of the last merge of an operation's meta attributes with an action's own. */
  joinedMeta:
    | {
        readonly meta: ReadonlyMap<string, string>;
        readonly own: ReadonlyMap<string, string>;
        readonly joined: ReadonlyMap<string, string>;
      }
    | undefined = undefined;
  readonly utilization = new Map<string, number>();
  /** Cache of evaluated parameters by node index. The key is -1 if they do not depend on a node. */
  readonly parameters = new Map<number, Map<string, string>>();
  /** Whether rules may make the parameters differ between nodes. Undefined until first checked. */
  parametersVary: boolean | undefined = undefined;
  priority = 0;
  stickiness = 0;
  /** Number of failures that bans the resource from a node. 0 disables the check. */
  migrationThreshold = 1_000_000;
  failureTimeoutMs = 0;
  /** Delay before reconnecting to a remote node after a failure. */
  remoteReconnectMs = 0;
  multipleActive: MultipleActive = 'stop_start';
  managed = true;
  maintenance = false;
  critical = true;
  notify = false;
  /** Whether instances are distinguishable from one another (`globally-unique`). */
  unique = false;
  promotable = false;
  /** Whether constraints with another clone or bundle apply only between instances on the same node. */
  interleave = false;
  allowMigrate = false;
  /** Whether the first member's node counts as the group's node. Can be false only with `collocated=false`. */
  hasSingleNode = true;
  /** Copy of `ClusterState.pacemakerCompatible` for the colocation lists, which have no access to the state. */
  pacemakerCompatible = false;
  fenceDevice = false;
  needs: 'nothing' | 'quorum' | 'fencing' | 'unfencing' = 'nothing';
  /** Whether the resource is an orphan: no longer configured, and known only from its history. */
  removed = false;
  /** Whether the resource is an orphan that ran inside a container or guest. */
  removedFiller = false;
  /** For a connection resource, its remote or guest node. */
  remoteNode: NodeInstance | undefined = undefined;
  isRemoteConnection = false;
  /** The container or virtual machine resource that this resource runs in. */
  launcher: ResourceInstance | undefined = undefined;
  /** The resources that run inside this one. */
  launched: ResourceInstance[] = [];
  /** Whether this is a bundle's connection, whose container may run on a remote node. */
  allowRemoteRemotes = false;

  // ---- from the operation history
  role: Role = Role.stopped;
  readonly runningOn: NodeInstance[] = [];
  /** Nodes on which the resource's state is known from the history. */
  readonly knownOn: NodeSet;
  failed = false;
  /** Whether the last monitor reported a degraded state (exit code 190 or 191). */
  degraded = false;
  blocked = false;
  /** Whether it is unmanaged because its agent cannot run. It cannot stop, as if blocked, but its dependents stay. */
  hasBrokenAgent = false;
  /** Why the cluster leaves this active instance alone, although the operator has not unmanaged it. */
  obstacle: string | undefined = undefined;
  /** Set if an obstacle elsewhere forbids its move or restart. It is otherwise managed as usual. */
  pin: Pin | undefined = undefined;
  /** Whether its pin has prevented a move, a stop or a restart. */
  isKept = false;
  /** Whether an earlier run has found that it gets no room wherever its colocation primaries go. */
  drawsInVain = false;
  /** The nodes that are not ready for it or for what must run beside it. Among equal scores, a higher rank loses. */
  unreadiness: Map<NodeInstance, number> | undefined = undefined;
  /** For a failed instance, names a dependent that cannot be acted on. */
  neededBy: string | undefined = undefined;
  /** What an absent node may run without a record: the instance, or only its promoted role. */
  unaccounted: 'instance' | 'role' | undefined = undefined;
  /** The provider until whose start the instance gets no node. */
  awaited: ResourceInstance | undefined = undefined;
  /** Why the instance may not start. */
  startHold: string | undefined = undefined;
  /** Why the instance may not be promoted. */
  promoteHold: string | undefined = undefined;
  /** Whether a failure is being ignored (`on-fail=ignore`). */
  ignoreFailure = false;
  /** Whether recovery from a failure requires a stop. */
  stopByFailure = false;
  /** Name of the operation in progress, for the status display. */
  pendingTask: string | undefined = undefined;
  pendingNode: NodeInstance | undefined = undefined;
  startPending = false;
  danglingMigrations: NodeInstance[] = [];
  partialMigrationSource: NodeInstance | undefined = undefined;
  partialMigrationTarget: NodeInstance | undefined = undefined;
  /** The node that `shutdown-lock` reserves the resource for while that node is down. */
  lockNode: NodeInstance | undefined = undefined;
  lockTimeSeconds = 0;
  /** Whether the resource is multiply active with `multiple-active=stop_unexpected`. */
  stopUnexpected = false;

  // ---- constraints
  readonly allowed: NodeTable;
  readonly locations: Location[] = [];
  /** Colocations in which this resource is the dependent. In `colocatedWithThis` it is the primary. */
  readonly colocations: Colocation[] = [];
  readonly colocatedWithThis: Colocation[] = [];
  readonly tickets: TicketDependency[] = [];
  exclusiveDiscovery = false;

  // ---- decisions
  nextRole: Role = Role.unknown;
  nextRoleReason: string | undefined = undefined;
  assigned = false;
  assigning = false;
  merging = false;
  assignedTo: NodeInstance | undefined = undefined;
  /** The assigned node's score at the time of assignment, or 0 if the assignment was forced. */
  assignedScore = 0;
  /** Set while `scheduleRestart` creates the resource's actions. */
  restarting = false;
  reload = false;
  /** Whether a parameter has changed that only a restart applies. */
  needsRestart = false;
  /** The digest of the parameters that the instance has, if a reload is due. */
  appliedDigest: string | undefined = undefined;
  sortIndex = 0;
  /** Change clock time at which the flags of an action of this resource or a descendant last changed. */
  changedAt = 0;
  childCache: ChildCache | undefined = undefined;
  readonly probedOn: NodeSet;
  /** All actions of this resource, in creation order. */
  readonly actions: Action[] = [];
  readonly actionsByKey = new Map<string, Action[]>();
  readonly actionsByTask = new Map<string, Action[]>();
  /** Cache of operation keys by task, and the resource id that they were built from. */
  readonly #keys = new Map<string, string>();
  #keysId = '';

  constructor(init: {
    index: number;
    kind: ResourceKind;
    id: string;
    historyId?: string;
    configured: Resource;
    parent: ResourceInstance | undefined;
    nodeCount: number;
  }) {
    this.index = init.index;
    this.kind = init.kind;
    this.id = init.id;
    this.historyId = init.historyId ?? init.id;
    this.configured = init.configured;
    this.parent = init.parent;
    this.allowed = new NodeTable(init.nodeCount);
    this.knownOn = new NodeSet(init.nodeCount);
    this.probedOn = new NodeSet(init.nodeCount);
  }

  /** Returns `RSC_TASK_0`, the key of a non-recurring operation. The string is cached and shared. */
  key(task: string): string {
    if (this.#keysId !== this.id) {
      this.#keys.clear();
      this.#keysId = this.id;
    }
    let key = this.#keys.get(task);
    if (key === undefined) {
      key = `${this.id}_${task}_0`;
      this.#keys.set(task, key);
    }
    return key;
  }

  get isPrimitive(): boolean {
    return this.kind === 'primitive';
  }

  get isGroup(): boolean {
    return this.kind === 'group';
  }

  /** Whether this is a group whose members follow the first one, that is, without `collocated=false`. */
  get isCollocated(): boolean {
    return this.kind === 'group' && booleanOr(this.meta.get('collocated'), true);
  }

  get isClone(): boolean {
    return this.kind === 'clone';
  }

  get isBundle(): boolean {
    return this.kind === 'bundle';
  }

  /** Whether this is a clone or bundle, that is, a set of instances. */
  get isCollective(): boolean {
    return this.kind === 'clone' || this.kind === 'bundle';
  }

  /** Whether the instance may be active on a lost node. */
  get isLost(): boolean {
    return this.runningOn.some(({ lost }) => lost);
  }

  /** Returns the primitives in this resource, or the resource itself if it is one. */
  primitives(): ResourceInstance[] {
    return this.isPrimitive ? [this] : this.children.flatMap((child) => child.primitives());
  }

  /** Returns the outermost ancestor, or this resource. A bundle counts only with `includeBundle`. */
  top(includeBundle = false): ResourceInstance {
    let result: ResourceInstance = this;
    while (result.parent !== undefined && (includeBundle || result.parent.kind !== 'bundle')) {
      result = result.parent;
    }
    return result;
  }
}
