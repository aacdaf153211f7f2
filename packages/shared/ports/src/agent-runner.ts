/** One run of a resource agent on this host. */
export interface AgentRun {
  /** Caller-chosen id, unique within this process, that identifies the run in `cancel` and in its result. */
  readonly runId: number;
  /** `ocf`, `systemd`, `service` or `lsb`. */
  readonly class: string;
  readonly provider?: string;
  readonly type: string;
  /** OCF_RESOURCE_INSTANCE, including the instance number for globally unique clones. */
  readonly resource: string;
  /** `start`, `stop`, `monitor`, `promote`, `demote`, `notify`, `meta-data`, `validate-all`, ... */
  readonly operation: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Resource parameters and `CRM_meta_*` attributes, as in the transition graph. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Set to capture standard output in the result's `output`. Otherwise it is captured only for meta-data runs. */
  readonly isWatched?: true;
}

/** The steps of a database agent's action `setup` that change nothing. */
export const READING_SETUP_STEPS = [
  'survey',
  'check',
  'check-settings',
  'verify',
  'pending',
  'local-data',
  'check-release',
  'check-backups',
  'check-restore',
  'check-upgrade',
  'versions',
  'job',
] as const;

/**
 * A run that changes no resource. Only such a run may bypass the node core; any other is a `resourceAction` request.
 * A recurring monitor is not among them, because some agents repair their service in it.
 */
export type ReadOnlyRun = Omit<AgentRun, 'runId' | 'operation' | 'intervalMs'> & {
  readonly intervalMs: 0;
} & (
    | { readonly operation: 'monitor' | 'validate-all' | 'inspect' }
    | {
        readonly operation: 'setup';
        readonly attributes: { readonly step: (typeof READING_SETUP_STEPS)[number] };
      }
  );

/**
 * Why a node has not run an action that an operator has requested.
 *
 * - `noLease`: the node may not act on its own.
 * - `notRunning`: the instance is not known to run there.
 * - `active`: the instance may be running there already.
 * - `busy`: the cluster is probing, starting, stopping or moving it there.
 * - `notGranted`: the log does not assign it to the node.
 * - `ownedElsewhere`: the log assigns it to another node.
 * - `inUse`: the action is for a new resource, and this one exists.
 */
export type ActionRefusal =
  'noLease' | 'notRunning' | 'active' | 'busy' | 'notGranted' | 'ownedElsewhere' | 'inUse';

/** The response to a `resourceAction` request. */
export type ActionOutcome = AgentResult | { readonly refusal: ActionRefusal };

/** The result of a resource agent run. */
export interface AgentResult {
  readonly runId: number;
  /** The OCF exit code; 1 after a timeout or crash. */
  readonly rcCode: number;
  /** 0 done, 1 cancelled, 2 timeout, 4 error (crashed or could not be run), 7 agent not installed. */
  readonly opStatus: number;
  readonly exitReason?: string;
  readonly execTimeMs: number;
  readonly queueTimeMs: number;
  /** Standard output, truncated to a limit. Present only for meta-data and `isWatched` runs. */
  readonly output?: string;
  /** The tail of standard error; absent if it was empty. */
  readonly errorOutput?: string;
  /** Whether the process could not be killed or its outcome is unknown, so the resource may be active. */
  readonly unknown?: boolean;
  /** Whether the run failed before the agent began its action, so that nothing on this host has changed. */
  readonly notExecuted?: boolean;
  /** Set if the agent's file is missing or cannot run, so that the result says nothing about the service. */
  readonly agentFault?: 'missing' | 'broken';
}

/** Runs resource agents as local processes. Every run has exactly one result; results are unordered. */
export interface AgentRunner {
  /**
   * Starts the runner. `onProcessEnded` is called when a process of a resource exits, if the runner can detect that. It
   * is only a hint: a monitor must determine the state of the resource.
   */
  start(onResult: (result: AgentResult) => void, onProcessEnded?: (resource: string) => void): Promise<void>;
  run(run: AgentRun): void;
  /** Cancels a run with SIGTERM, then SIGKILL. The run still produces a result (opStatus 1). */
  cancel(runId: number): void;
  stop(): Promise<void>;
}
