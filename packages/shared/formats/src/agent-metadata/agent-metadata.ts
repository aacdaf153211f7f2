/** One parameter of an agent (`parameter` in its meta-data). */
export interface AgentParameter {
  readonly name: string;
  /** `string`, `integer`, `boolean`, `time`, `select`, ... as written. Defaults to `string`. */
  readonly type: string;
  readonly default?: string;
  readonly required: boolean;
  /** No two resources may have equal values for all parameters of this group. OCF 1.0's `unique` is a group of one. */
  readonly uniqueGroup?: string;
  /** Whether a change needs only `reload-agent` instead of a restart. */
  readonly reloadable: boolean;
  /** Whether the value is sensitive, such as a password. */
  readonly private: boolean;
  readonly deprecated: boolean;
  /** Name of the parameter that replaces this deprecated one. */
  readonly replacedWith?: string;
  /** Old name of this parameter, which the agent still accepts (fence agents only). */
  readonly obsoletes?: string;
  /** Allowed values of a `select` parameter. */
  readonly options: readonly string[];
  readonly shortText: string;
  readonly longText: string;
}

/** One action that an agent supports, with the timings that its author recommends. */
export interface AgentAction {
  readonly name: string;
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
  readonly startDelayMs?: number;
  /** The OCF_CHECK_LEVEL that this entry applies to. */
  readonly depth?: string;
  /** The role in its current spelling: `Promoted`, `Unpromoted`, `Started` or `Stopped`. */
  readonly role?: string;
  /** Fence agents: `on` must be run before a node may start resources (unfencing). */
  readonly automatic: boolean;
  /** Fence agents: the action must run on the target node itself. */
  readonly onTarget: boolean;
}

/** An agent's self-description (`meta-data` of OCF agents, `metadata` of fence agents). */
export interface AgentMetadata {
  readonly name: string;
  readonly version: string;
  readonly shortText: string;
  readonly longText: string;
  readonly parameters: readonly AgentParameter[];
  readonly actions: readonly AgentAction[];
  /** Holdfast-specific extensions, if the agent declares any. */
  readonly holdfast?: HoldfastExtensions;
}

/**
 * Holdfast's extensions to OCF metadata, declared in an XML processing instruction that other tools ignore: `<?holdfast
 * pid-file="${HA_RSCTMP}/web-${OCF_RESOURCE_INSTANCE}.pid" resident="1"?>`.
 */
export interface HoldfastExtensions {
  /** File that starts with the PID of the main process while the resource runs. Shell variables are expanded. */
  readonly pidFile?: string;
  /** Whether one process may run one action after another. */
  readonly resident: boolean;
}

/** Returns whether this fence agent must unfence a node before the node may run resources. */
export function needsUnfencing(metadata: AgentMetadata): boolean {
  return metadata.actions.some((action) => action.name === 'on' && action.automatic);
}
