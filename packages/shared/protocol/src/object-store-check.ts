/** Body of POST /v1/witness-store: the object store to test, as given in the cluster options. */
export interface StoreTrialRequest {
  /** Value of option `witness-object`. */
  readonly store: string;
  /** The access key id; if absent, requests are not signed. */
  readonly keyId?: string;
  readonly secret?: string;
}

/** The result of one voter's test of the object store. */
export interface StoreTrial {
  readonly node: string;
  /** Why the object store cannot serve as a tiebreaker; null if it passed the test. */
  readonly problem: string | null;
  readonly tookMs: number;
}

/** Response of POST /v1/witness-store. */
export interface StoreTrialsReport {
  /** The results, sorted by node name. */
  readonly trials: readonly StoreTrial[];
  /** Voters that did not respond, because they are unreachable. */
  readonly unheard: readonly string[];
}
