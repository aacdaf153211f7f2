/** The node incarnation that is fenced because a resource has failed to stop on it. */
export interface StopFencingRecord {
  /** The id of the primitive. */
  readonly resource: string;
  readonly node: string;
  readonly incarnation: number;
}
