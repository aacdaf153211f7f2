import type { PoolServer } from '@holdfast/pool';
import type { ServerCheck } from './check-server.ts';
import type { HealthLimits } from './server-health.ts';

/** The supported load balancer backends. */
export const BACKENDS = ['nftables', 'haproxy', 'ipvs'] as const;
export type Backend = (typeof BACKENDS)[number];

/**
 * Scheduling methods for new connections. `source-hash` always picks the same server for a client address, and
 * `flow-hash` for a connection, whichever node balances it.
 */
export const METHODS = ['round-robin', 'least-connections', 'source-hash', 'flow-hash'] as const;
export type Method = (typeof METHODS)[number];

export const MODES = ['tcp', 'http'] as const;
export type Mode = (typeof MODES)[number];

export const FORWARDINGS = ['nat', 'direct', 'tunnel'] as const;
export type Forwarding = (typeof FORWARDINGS)[number];

export interface IpvsSettings {
  /** How packets reach a real server: NAT, direct routing or IP tunneling. */
  readonly forwarding: Forwarding;
  /** IPVS scheduler name, such as `sed`. If absent, it is derived from `method`. */
  readonly scheduler?: string;
  /** Interface for connection synchronization between directors. If absent, there is none. */
  readonly syncInterface?: string;
  /** Sync ID, 0 to 255, shared by the directors that synchronize with each other. */
  readonly syncId: number;
}

/** Settings of one pool, passed from the agent to the controller process. */
export interface PoolSettings {
  /** Name of the resource, under which members register. */
  readonly pool: string;
  readonly backend: Backend;
  readonly address: string;
  readonly protocol: 'tcp' | 'udp';
  readonly ports: readonly number[];
  readonly servers: readonly PoolServer[];
  readonly sorryServer?: PoolServer;
  readonly method: Method;
  readonly stickyMs: number;
  /** With `http`, HAProxy balances individual requests. */
  readonly mode: Mode;
  /** Name of the cookie that HAProxy uses for session persistence. */
  readonly cookie?: string;
  readonly ipvs: IpvsSettings;
  readonly masquerade: boolean;
  readonly forwardsOnlyPools: boolean;
  readonly check: ServerCheck;
  readonly intervalMs: number;
  readonly limits: HealthLimits;
  readonly leastWeight: number;
  readonly slowStartMs: number;
}
