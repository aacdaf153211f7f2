import type { WarningLevel } from '@holdfast/protocol';

/**
 * Weight of a problem: `critical` is an outage or one that nothing would heal, `warning` wants a look, `note` is advice
 * or what somebody decided.
 */
export type ProblemLevel = WarningLevel;

/** Something that is not as it should be, the same for all that it names. */
export interface Problem {
  readonly level: ProblemLevel;
  /** Resources or members. Empty: the text is the whole sentence. */
  readonly subjects: readonly string[];
  /** Trouble that the subjects have: `does not run`. With several of them `manyText` is used. */
  readonly text: string;
  readonly manyText?: string;
  /** Time at which it began, if it still is so. Epoch milliseconds. */
  readonly sinceMs?: number;
  /** Time at which it happened, if it is over. Epoch milliseconds. */
  readonly atMs?: number;
  readonly cause?: string;
  /** Command that helps, or shows more. */
  readonly help?: string;
  /** The command of `help` is refused until the cluster has quorum. */
  readonly needsQuorum?: true;
}
