import type {
  ClusterInformation,
  EvaluationContext,
  OperationRecord,
  StopFencing,
  Tag,
} from '@holdfast/model';
import type { Action, ChangeClock } from './action.ts';
import type { ClusterOptions } from './cluster-options.ts';
import type { Colocation, DelayedFailback, Location, Ticket } from './constraints.ts';
import type { NodeInstance } from './node-instance.ts';
import type { Ordering } from './ordering.ts';
import type { ResourceInstance } from './resource-instance.ts';

export interface ScoreLine {
  /** `pcmk__primitive_assign`, ...; `promotion` for promotion scores. */
  readonly phase: string;
  readonly resource: string;
  /** The node name. Undefined is printed as `(inactive)`. */
  readonly node: string | undefined;
  readonly score: number;
}

/** The capacity that a resource consumes on its assigned node. */
export interface UtilizationLine {
  readonly resource: string;
  readonly node: string;
  readonly amounts: ReadonlyMap<string, number>;
}

/** A snapshot of one resource's scores on all its allowed nodes during assignment. */
export interface ScoreTable {
  readonly phase: string;
  readonly resource: string;
  readonly scores: readonly number[];
  readonly present: readonly number[];
  /** For a promotion score, the node (if any) and score that replace the table. */
  readonly single?: { readonly node: string | undefined; readonly score: number };
  /** For a utilization entry, the capacity consumed by the assignment. Such an entry has no scores. */
  readonly taken?: UtilizationLine;
}

export interface FailedOperation {
  readonly resource: ResourceInstance;
  readonly node: NodeInstance;
  readonly record: OperationRecord;
}

/** The working state of one scheduler run: the unpacked input and all decisions. */
export class ClusterState {
  readonly input: ClusterInformation;
  readonly avoidsNeedlessStops: boolean;
  readonly options: ClusterOptions;
  /** The current time in epoch seconds. */
  readonly nowSeconds: number;
  readonly quorate: boolean;
  /** The context for evaluating rules. Set by `unpackCluster`. */
  context!: EvaluationContext;
  readonly nodes: NodeInstance[] = [];
  readonly nodesById = new Map<string, NodeInstance>();
  readonly nodesByName = new Map<string, NodeInstance>();
  dc: NodeInstance | undefined = undefined;
  /** Top-level resources by priority, then in configuration order. Orphans come last. */
  readonly resources: ResourceInstance[] = [];
  /** All resources, including members and instances, in creation order. */
  readonly allResources: ResourceInstance[] = [];
  readonly tags = new Map<string, Tag>();
  readonly templates = new Map<string, string[]>();
  readonly tickets = new Map<string, Ticket>();
  readonly locations: Location[] = [];
  /** Node preferences that `move-back-after` currently suspends. */
  readonly delayedFailbacks: DelayedFailback[] = [];
  readonly colocations: Colocation[] = [];
  readonly orderings: Ordering[] = [];
  /** All actions in creation order; ids start at 1. */
  readonly actions: Action[] = [];
  /** Cluster-wide actions (no resource) by key. */
  readonly clusterActions = new Map<string, Action[]>();
  /** Whether a fence device or a watchdog is configured. */
  haveFenceDevice = false;
  haveUnfencing = false;
  haveRemoteNodes = false;
  /** Problems found in the input, in order of discovery. */
  readonly warnings: string[] = [];
  /** Whether the contributions to each score are recorded. */
  readonly explained: boolean;
  recordScores = true;
  /** See `ComputeOptions.pacemakerCompatible`. */
  readonly pacemakerCompatible: boolean;
  /** Unfencing actions that are executed but omitted from the transition summary. */
  readonly quietFencing = new Set<Action>();
  readonly scoreTables: ScoreTable[] = [];
  /** Failures found in the histories, in the order read. */
  readonly failedOperations: FailedOperation[] = [];
  /** The nodes that a resource avoids after a crash loop, by history id. */
  avoided: readonly { readonly id: string; readonly node: NodeInstance }[] = [];
  /** What should leave a node because of a crash loop, even if it stays because it has nowhere to go. */
  readonly shouldLeave = new Set<ResourceInstance>();
  /** The findings of the nodes that could otherwise take over a resource. */
  readonly unready: {
    readonly id: string;
    readonly node: NodeInstance;
    readonly obstacle: string;
    readonly isAhead: boolean;
    /** Set beside `isAhead` if every node that could take over has a finding. */
    readonly isLastChoice: boolean;
  }[] = [];
  /** The instances that are to be stopped without regard to the resource's other instance. They count as inactive. */
  readonly strays: { readonly resource: ResourceInstance; readonly node: NodeInstance }[] = [];
  /** What each instance starts after. It is filled only if providers are protected. */
  readonly orderedProviders = new Map<ResourceInstance, readonly ResourceInstance[]>();
  /** The ids of the instances that an earlier run gave capacity, although a provider got none. */
  stranded: ReadonlySet<string> = new Set();
  /** The fencings for failed stops that the input does not list yet. */
  readonly newStopFencings: Required<StopFencing>[] = [];
  /** Recorded operations whose comparison with the configuration is deferred until after assignment. */
  readonly deferredChecks: FailedOperation[] = [];
  /** Last failures of bundle connections, to be cleared after assignment if their parameters have changed. */
  readonly deferredFailures: FailedOperation[] = [];
  /** Expired failures of recurring operations, which must be rescheduled. */
  readonly expiredRecurring = new Set<OperationRecord>();
  /** Earliest epoch second at which a rule, timeout or lock changes the outcome, or 0 if none does. */
  recheckBySeconds = 0;
  /** Recursion depth of the current merge of colocation scores, and the number of merges it has made. */
  mergeDepth = 0;
  merges = 0;
  /** Total number of colocations followed while merging scores. */
  colocationsFollowed = 0;
  readonly changes: ChangeClock = { now: 0 };
  /** Work counter for resolving orderings: relations applied plus children visited. */
  orderingSteps = 0;
  /** Number of resources and resource pairs that constraints have expanded to. See `countPairs`. */
  constrainedPairs = 0;
  orderId = 1;
  actionId = 1;
  walk = 1;

  constructor(init: {
    input: ClusterInformation;
    options: ClusterOptions;
    nowSeconds: number;
    quorate: boolean;
    explained?: boolean | undefined;
    pacemakerCompatible?: boolean | undefined;
  }) {
    this.input = init.input;
    this.avoidsNeedlessStops = init.input.avoidsNeedlessStops === true && init.pacemakerCompatible !== true;
    this.options = init.options;
    this.nowSeconds = init.nowSeconds;
    this.quorate = init.quorate;
    this.explained = init.explained ?? false;
    this.pacemakerCompatible = init.pacemakerCompatible ?? false;
  }

  /** Records an epoch second at which the outcome changes through the passage of time alone. */
  recheckBy(seconds: number): void {
    if (seconds > this.nowSeconds && (this.recheckBySeconds === 0 || seconds < this.recheckBySeconds)) {
      this.recheckBySeconds = seconds;
    }
  }
}
