/** An event, and the calls that follow from it. */
export interface Step {
  /** Replaces the scenario's resources, constraints and options. In crm syntax; `ORIGIN` is a time 16 s ahead. */
  readonly configure?: string;
  /** Shell scripts by host, in order. They can use Pacemaker's tools, and run before `configure`. */
  readonly run?: Readonly<Record<string, string>>;
  /** Stops the cluster software of a host cleanly. */
  readonly shutDown?: string;
  readonly powerOff?: string;
  /** Brings back a host that is off or shut down. */
  readonly rejoin?: string;
  /**
   * All calls except routine monitors, by label. The calls of one element, separated by commas, may run in any order,
   * but only after those of the previous element have ended.
   */
  readonly calls: readonly string[];
  /** Holdfast's calls, where they differ, and the words with which the manual's table of differences begins. */
  readonly holdfast?: { readonly calls: readonly string[]; readonly difference: string };
  /** Seconds from the beginning of one call, or of the `event`, to that of another. */
  readonly waits?: readonly (readonly [from: string, to: string, seconds: number])[];
  /** Seconds for which the step is watched at least, to show that something does not happen. */
  readonly lasts?: number;
}

export interface Scenario {
  readonly name: string;
  /** Whether the clusters are unfit for another scenario afterwards. */
  readonly leavesDamage?: true;
  /** The number of nodes, if not three. Such a scenario must set `leavesDamage`. */
  readonly nodes?: 2;
  readonly steps: readonly Step[];
}

/** Returns a recorded resource that prefers m1, and then m2. `more` continues its definition. */
export function service(id: string, more = '', monitor = 'op monitor interval=2s timeout=20s'): string {
  return `primitive ${id} ocf:test:recorder ${more} ${monitor}\n${preferences(id)}`;
}

export function preferences(id: string): string {
  return `location ${id}-on-m1 ${id} 200: m1\nlocation ${id}-on-m2 ${id} 100: m2\n`;
}

/** Returns a command that makes the next call of an action exit with a code. */
export function failNext(id: string, action: string, code = 1): string {
  return `echo ${code} > /srv/${id}.${action}.exit`;
}
