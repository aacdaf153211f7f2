/** State of one server, as reported by the load balancer of its pool. */
export interface PoolServerState {
  /** Display name: the node name, or the name given in the configuration. */
  readonly name: string;
  /** `ADDRESS:PORT`. Without a port, the port that the client connected to is used. */
  readonly place: string;
  readonly weight: number;
  /**
   * `up` gets new clients; `off` is healthy but has no weight or is not needed; `sorry` is the fallback server, in use
   * because no other is available.
   */
  readonly state: 'up' | 'down' | 'off' | 'sorry';
  /** Time since which the server has been in this state, in epoch milliseconds. */
  readonly sinceMs: number;
  /** Recent number of open connections, or of requests if the balancer parses them. Absent if unknown. */
  readonly connections?: number;
  /** Why the last health check failed. Set while the server is down or has started to fail its checks. */
  readonly problem?: string;
}

/** State of a pool of servers, as reported by one load balancer. */
export interface PoolState {
  /** The virtual IP with its ports. */
  readonly service: string;
  /** The load balancer: `nftables`, `haproxy` or `ipvs`. Absent in reports of versions that had only nftables. */
  readonly backend?: string;
  readonly servers: readonly PoolServerState[];
}
