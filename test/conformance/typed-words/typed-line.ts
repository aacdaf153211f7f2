export interface TypedLine {
  /** The category under which the line is counted in the summary table. */
  readonly kind: string;
  readonly line: string;
  /** Whether the line is a query, whose output is compared instead of the resulting CIB. */
  readonly isQuestion?: true;
}
