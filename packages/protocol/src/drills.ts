/** Name of the transport's request protocol over which members carry out drills together: DrillMessage. */
export const DRILL_PROTOCOL = '/holdfast/drill/1';

/** Trouble that is made: the service is moved, its process is killed, or its machine is reset. */
export type DrillKind = 'move' | 'kill' | 'node';

/** All of them. */
export const DRILL_KINDS: readonly DrillKind[] = ['move', 'kill', 'node'];

/** A drill that somebody wants. */
export interface DrillWish {
  readonly resource: string;
  readonly kind: DrillKind;
  /**
   * Way to tell that the service answers: `HOST:PORT`, an http or https URL, `command: WORDS` for a shell that is to end
   * with 0, or `monitor` for the resource's own one.
   */
  readonly probe: string;
}

/** Body of POST /v1/drill. */
export interface DrillRequest extends DrillWish {
  /** Time by calendar, such as `first Sun 03:00`, or five fields of cron. Absent: now. */
  readonly when?: string;
  /** Time zone of `when`, such as `Europe/Berlin`. @default that of the member that is asked */
  readonly zone?: string;
  readonly origin: string;
}

/** Value of POST /v1/drill: a drill that has begun, or one by calendar and its next time (epoch milliseconds). */
export type DrillAnswer =
  | { readonly id: string; readonly runner: string; readonly forecast: readonly string[] }
  | { readonly planned: PlannedDrill };

/** A drill by calendar. */
export interface PlannedDrill extends DrillWish {
  /** By which it is deleted: `RESOURCE-KIND`. */
  readonly name: string;
  readonly when: string;
  readonly zone: string;
  /** Person who asked for it. */
  readonly by: string;
  /** Epoch milliseconds. */
  readonly nextMs: number;
}

/** A drill under way. */
export interface RunningDrill extends DrillWish {
  readonly id: string;
  readonly by: string;
  /** The member that carries it out. */
  readonly runner: string;
  readonly beganAtMs: number;
  /** Its present step, in words. */
  readonly phase: string;
}

/** Value of GET /v1/drills. */
export interface DrillsReport {
  readonly running: RunningDrill | null;
  readonly planned: readonly PlannedDrill[];
}

/** Record of a drill that has ended. */
export interface DrillReport extends DrillWish {
  /** `RESOURCE-KIND-TIME` */
  readonly id: string;
  readonly by: string;
  readonly runner: string;
  /** Epoch milliseconds. */
  readonly beganAtMs: number;
  readonly tookMs: number;
  /**
   * `refused`: nothing was touched; `stopped`: somebody ended it early; `interrupted`: its member was lost, and another
   * one put everything back; `failed`: what was awaited did not happen.
   */
  readonly outcome: 'done' | 'refused' | 'stopped' | 'interrupted' | 'failed';
  /** Why, unless it is done. */
  readonly reason?: string;
  /** Sentences that the policy engine said before. */
  readonly forecast: readonly string[];
  /** Times without an answer, and what was going on. Milliseconds; exact to 100. */
  readonly silences: readonly { readonly during: 'drill' | 'return'; readonly lastedMs: number }[];
  /** Sentences about what was not as forecast, or is not as it was before. */
  readonly differences: readonly string[];
}

/** Place that something had before a drill, and is to have again. */
export interface DrillHome {
  /** A resource as constraints name it: a group, not its members. */
  readonly resource: string;
  readonly node: string;
  /** The promoted copy is meant. */
  readonly promoted?: true;
}

/** A drill under way, as the configuration has it: all that another member needs to put everything back. */
export interface DrillRecord extends DrillWish {
  readonly id: string;
  readonly by: DrillAuthor;
  readonly runner: string;
  readonly beganAtMs: number;
  readonly forecast: readonly string[];
  /** Node on which the service is disturbed. */
  readonly source: string;
  /** The first is that of the service itself. */
  readonly homes: readonly DrillHome[];
  /** Nodes to which the service is forecast to go; none: it stays. */
  readonly targets: readonly string[];
}

/** Message of one member to another. Answers are an ApiResponse as JSON. */
export type DrillMessage =
  | { readonly kind: 'begin'; readonly record: DrillRecord }
  /** Asks whether it carries out this drill, and how far that is: a text, or null. */
  | { readonly kind: 'phase'; readonly id: string }
  | { readonly kind: 'stop'; readonly id: string }
  /** Runs the resource's monitor once, if it is active here. True if it is healthy and, with `promoted`, promoted. */
  | { readonly kind: 'monitor'; readonly resource: string; readonly promoted?: true }
  /** Kills the processes of a resource, as a crash would; answers how many. `only`: they are counted. */
  | { readonly kind: 'kill'; readonly resource: string; readonly only?: 'count' };

/** For the audit record: as Author. */
export interface DrillAuthor {
  readonly user: string;
  readonly host: string;
  readonly command: string;
}
