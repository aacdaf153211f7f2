/** What a resource's panel shows beyond the status. */
export interface ResourceDetails {
  readonly links: readonly ConstraintLink[];
  /** The constraints in crm syntax. */
  readonly constraints: readonly string[];
  /** With secrets hidden; null if the agents cannot be asked which of their parameters are private. */
  readonly parameters: readonly ConfiguredParameter[] | null;
  readonly operations: readonly ConfiguredOperation[];
  /** The latest results, newest first; null if the history cannot be read. */
  readonly results: readonly OperationResult[] | null;
}

/** An edge of the constraint graph. It reads as a sentence: the resource, a label, and the target. */
export interface ConstraintLink {
  /** `needs`: the resource depends on the target. `neededBy`: the reverse. `place`: the target is not a resource. */
  readonly side: 'needs' | 'neededBy' | 'place';
  readonly target: string;
  readonly labels: readonly string[];
  /** The constraints and groups from which the edge results. */
  readonly sources: readonly string[];
}

export interface ConfiguredParameter {
  readonly resource: string;
  readonly name: string;
  readonly value: string;
  /** Whether a rule decides where or when the value applies. */
  readonly isConditional: boolean;
}

export interface ConfiguredOperation {
  readonly resource: string;
  readonly name: string;
  /** As written, such as `interval=10s timeout=20s`. */
  readonly settings: string;
}

export interface OperationResult {
  readonly id: string;
  readonly atMs: number;
  readonly text: string;
  readonly failed: boolean;
  /** The end of the agent's output; absent if it printed nothing. */
  readonly output?: string;
}
