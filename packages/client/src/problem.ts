import type { WarningLevel } from '@holdfast/protocol';

/**
 * The severity of a problem. `critical`: an outage, or one that could not be recovered from. `warning`: needs
 * attention. `note`: advice, or the result of an operator's decision.
 */
export type ProblemLevel = WarningLevel;

/** A problem that affects one or more resources or nodes in the same way. */
export interface Problem {
  readonly level: ProblemLevel;
  /** The affected resources or nodes. If empty, `text` is a complete sentence. */
  readonly subjects: readonly string[];
  /** The predicate for a single subject, such as `is not running`. `manyText` is the plural. */
  readonly text: string;
  readonly manyText?: string;
  /** When an ongoing problem started. Epoch milliseconds. */
  readonly sinceMs?: number;
  /** When a past problem occurred. Epoch milliseconds. */
  readonly atMs?: number;
  readonly cause?: string;
  /** A command that fixes the problem or shows details. */
  readonly help?: string;
  /** Set if the command in `help` is refused until the cluster has quorum. */
  readonly needsQuorum?: true;
}
