import type { OperatorAction } from '../actions/operator-action.ts';

/** The outcome of a `holdfast` command. */
export interface ActionResult {
  readonly ok: boolean;
  readonly lines: readonly string[];
  /** The lines of standard error: warnings, or the error with its suggested fix. */
  readonly complaints: readonly string[];
}

/** A `db` command that the dashboard's server is running, or has run recently. */
export interface ProcedureView {
  readonly action: OperatorAction;
  /** By the server's clock, in epoch milliseconds. */
  readonly startedAtMs: number;
  /** The output so far. */
  readonly lines: readonly string[];
  /** Absent while the command is running. */
  readonly result?: ActionResult;
}
