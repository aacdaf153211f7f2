/** One run of a fence agent on this host. */
export interface FenceRun {
  readonly runId: number;
  /** Agent name, e.g. `fence_ipmilan`. */
  readonly agent: string;
  /** The id of the fence device, under which its `lrm://` secrets are kept; absent if it is not configured. */
  readonly device?: string;
  /** `off`, `on`, `reboot`, `status`, `monitor`, `list`, `metadata`, `validate-all`. */
  readonly action: string;
  /** The target as mapped by the host map; absent for `monitor`, `list` and `metadata`. */
  readonly target?: string;
  /** Name of the agent's target argument. Default: from the agent's metadata (`port` or `plug`). */
  readonly targetArgument?: string;
  /**
   * A query that must succeed before the action runs: `list` must include the target, and `status` must report its
   * state. Absent if the configuration already establishes that the device controls the target.
   */
  readonly targetCheck?: 'list' | 'status';
  /** The agent's action name for the `targetCheck` query. @default the value of `targetCheck` */
  readonly checkAction?: string;
  /** Maximum number of attempts of that query. @default 1 */
  readonly checkAttempts?: number;
  /** The part of `timeoutMs` that is reserved for that query, and limits it. Default: it shares the whole. */
  readonly checkTimeoutMs?: number;
  /** The target's node name, for agents that take a `nodename` argument. @default `target` */
  readonly nodeName?: string;
  /** Maximum number of attempts within the timeout. @default 1 */
  readonly attempts?: number;
  readonly parameters: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** The result of a fence agent run. */
export interface FenceResult {
  readonly runId: number;
  /** Exit code of the agent; undefined when it timed out or crashed. */
  readonly rcCode?: number;
  readonly timedOut: boolean;
  readonly execTimeMs: number;
  /** The agent's output, truncated to a limit. */
  readonly output: string;
  readonly reason?: string;
}

/** Runs fence agents, passing their arguments on standard input. Every run has exactly one result. */
export interface FenceRunner {
  start(onResult: (result: FenceResult) => void): Promise<void>;
  run(run: FenceRun): void;
  cancel(runId: number): void;
  stop(): Promise<void>;
}
