import type { CostKind } from '@holdfast/replication';

/** The request protocol over which nodes coordinate failover drills: DrillMessage. */
export const DRILL_PROTOCOL = '/holdfast/drill/1';

/** The fault that a drill injects: moving the resource, killing its process, or resetting its node. */
export type DrillKind = 'move' | 'kill' | 'node';

/** All drill kinds. */
export const DRILL_KINDS: readonly DrillKind[] = ['move', 'kill', 'node'];

/** The specification of a failover drill. */
export interface DrillWish {
  readonly resource: string;
  readonly kind: DrillKind;
  /**
   * How to check that the service responds: `HOST:PORT`, an http or https URL, `command: WORDS` for a shell command
   * that must exit with 0, or `monitor` for the resource's own monitor.
   */
  readonly probe: string;
  /** What the operator agrees that the drill may cost a database. @default nothing */
  readonly accept?: readonly CostKind[];
}

/** Body of POST /v1/drill. */
export interface DrillRequest extends DrillWish {
  /** A schedule such as `first Sun 03:00`, or five cron fields. If absent, the drill starts now. */
  readonly when?: string;
  /** Time zone of `when`, such as `Europe/Berlin`. @default the receiving node's time zone */
  readonly zone?: string;
  readonly origin: string;
}

/** Response of POST /v1/drill: the drill that was started or scheduled. */
export type DrillAnswer =
  | { readonly id: string; readonly runner: string; readonly forecast: readonly string[] }
  | { readonly planned: PlannedDrill };

/** A scheduled drill. */
export interface PlannedDrill extends DrillWish {
  /** The name by which the schedule is deleted: `RESOURCE-KIND`. */
  readonly name: string;
  readonly when: string;
  readonly zone: string;
  /** The user who scheduled the drill. */
  readonly by: string;
  /** Time of the next run in epoch milliseconds. */
  readonly nextMs: number;
}

/** A drill in progress. */
export interface RunningDrill extends DrillWish {
  readonly id: string;
  readonly by: string;
  /** The node that runs the drill. */
  readonly runner: string;
  readonly beganAtMs: number;
  /** A description of the current step. */
  readonly phase: string;
}

/** Response of GET /v1/drills. */
export interface DrillsReport {
  readonly running: RunningDrill | null;
  readonly planned: readonly PlannedDrill[];
}

/** The report of a finished drill. */
export interface DrillReport extends DrillWish {
  /** `RESOURCE-KIND-TIME` */
  readonly id: string;
  readonly by: string;
  readonly runner: string;
  /** Epoch milliseconds. */
  readonly beganAtMs: number;
  readonly tookMs: number;
  /**
   * `refused`: nothing was changed. `stopped`: an operator cancelled it. `interrupted`: its runner was lost and another
   * node restored the placement. `failed`: the expected result did not occur.
   */
  readonly outcome: 'done' | 'refused' | 'stopped' | 'interrupted' | 'failed';
  /** The reason for any outcome other than `done`. */
  readonly reason?: string;
  /** The policy engine's forecast from before the drill, as sentences. */
  readonly forecast: readonly string[];
  /** Outages seen by the probe, and the phase of each. Durations are accurate to 100 ms. */
  readonly silences: readonly { readonly during: 'drill' | 'return'; readonly lastedMs: number }[];
  /** Sentences that describe deviations from the forecast or from the state before the drill. */
  readonly differences: readonly string[];
}

/** The original placement of a resource, to be restored after a drill. */
export interface DrillHome {
  /** The resource as constraints name it: a group rather than its members. */
  readonly resource: string;
  readonly node: string;
  /** Set if this is the placement of the promoted instance. */
  readonly promoted?: true;
}

/** A running drill as stored in the configuration, with all that another node needs to undo it. */
export interface DrillRecord extends DrillWish {
  readonly id: string;
  readonly by: DrillAuthor;
  readonly runner: string;
  readonly beganAtMs: number;
  readonly forecast: readonly string[];
  /** The node on which the fault is injected. */
  readonly source: string;
  /** The placements to restore; the first is that of the drilled resource. */
  readonly homes: readonly DrillHome[];
  /** The nodes to which the resource is forecast to move; empty if it stays. */
  readonly targets: readonly string[];
}

/** A drill request between nodes. The response is an ApiResponse as JSON. */
export type DrillMessage =
  | { readonly kind: 'begin'; readonly record: DrillRecord }
  /** Queries a drill's current step. The response is null if the receiver is not running that drill. */
  | { readonly kind: 'phase'; readonly id: string }
  | { readonly kind: 'stop'; readonly id: string }
  /** Runs the resource's monitor once if it is active. Returns whether it is healthy (and `promoted`). */
  | { readonly kind: 'monitor'; readonly resource: string; readonly promoted?: true }
  /** Kills a resource's processes to simulate a crash, and returns their number. With `only`, just counts them. */
  | { readonly kind: 'kill'; readonly resource: string; readonly only?: 'count' };

/** The author of a drill, for the audit record; the same fields as `Author`. */
export interface DrillAuthor {
  readonly user: string;
  readonly host: string;
  readonly command: string;
}
