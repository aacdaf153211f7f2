/** Lowest feature level at which a resource's failed stops get at most one node fenced. */
export const STOP_FENCING_LEVEL = 9;

/** The node incarnation that is fenced because a resource has failed to stop on it. */
export interface StopFencingRecord {
  /** The id of the primitive. */
  readonly resource: string;
  readonly node: string;
  readonly incarnation: number;
}
