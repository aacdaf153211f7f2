import type { CodeWith, FindingCode } from './finding-catalogue.ts';
import type { Remedy } from './status-warning.ts';

/** The stable name of a kind of incident. It may be the code of a lasting status warning. */
export type IncidentCode = Extract<
  FindingCode,
  CodeWith<{ source: 'status' | 'incident' } | { delay: string }>
>;

/** A problem that needs an operator's attention, from its start until it is over. */
export interface Incident {
  /** Unique in the cluster and the same on every node: `i` followed by six letters and digits. */
  readonly id: string;
  readonly code: IncidentCode;
  /** Does not change while the incident is open. */
  readonly severity: 'critical' | 'warning';
  /** The sentence that `holdfast status` printed when the incident was opened, or when part of it ended. */
  readonly summary: string;
  /** One sentence. Like `help`, it follows the condition while the incident is open. */
  readonly cause: string | null;
  /** The next step, usually a command. It includes the command's precondition. */
  readonly help: string | null;
  /** The command in `help`, if there is one. */
  readonly remedy?: Remedy;
  /** All nodes and resources that the incident has affected so far. */
  readonly nodes: readonly string[];
  readonly resources: readonly string[];
  /** When the problem began, in epoch milliseconds. The incident was opened after a delay. */
  readonly sinceMs: number;
  /** When the problem ended, in epoch milliseconds; absent while the incident is open. */
  readonly resolvedMs?: number;
  /** Who first took note of the incident, as `USER@NODE`, and when, in epoch milliseconds. */
  readonly acknowledged?: { readonly by: string; readonly atMs: number };
}

/** A request to acknowledge an incident. */
export interface AcknowledgeRequest {
  /** The id of an open incident. */
  readonly id: string;
}

/** A period in which a resource did not run as configured. Both times are epoch milliseconds. */
export interface Outage {
  readonly resource: string;
  readonly sinceMs: number;
  readonly untilMs: number;
}
