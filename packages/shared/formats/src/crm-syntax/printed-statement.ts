/** A printed statement: its first line, and the parts that each go on a continuation line. */
export interface PrintedStatement {
  readonly head: string;
  readonly parts: readonly string[];
}
