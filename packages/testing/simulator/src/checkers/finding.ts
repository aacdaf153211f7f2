/** A violation of an invariant, reported by a checker. */
export interface Finding {
  /** Name of the invariant, e.g. `S1-exclusive`. */
  readonly checker: string;
  readonly atMs: number;
  readonly message: string;
}

export type Report = (checker: string, message: string) => void;
