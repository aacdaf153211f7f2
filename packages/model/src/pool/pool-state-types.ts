/** State of one server, as the balancer of its pool tells it. */
export interface PoolServerState {
  /** Name for people: that of a member, or what the configuration calls it. */
  readonly name: string;
  /** `ADDRESS:PORT`; without a port the one that the client asked for. */
  readonly place: string;
  readonly weight: number;
  /**
   * `up` gets new clients; `off` would answer, but has no weight or is not needed; `sorry` serves because the others
   * cannot.
   */
  readonly state: 'up' | 'down' | 'off' | 'sorry';
  /** Epoch milliseconds. */
  readonly sinceMs: number;
  /** Open connections, or requests where the balancer reads them, a few seconds ago. Absent: it cannot tell. */
  readonly connections?: number;
  /** Reason of the last failed check, while it is down or on its way there. */
  readonly problem?: string;
}

/** A pool of servers, as one balancer tells it. */
export interface PoolState {
  /** Service address with its ports. */
  readonly service: string;
  /** Program that balances: `nftables`, `haproxy` or `ipvs`. Absent: told by a version that had the first alone. */
  readonly backend?: string;
  readonly servers: readonly PoolServerState[];
}
