import type { PoolServer } from '@holdfast/pool';
import type { PoolSettings } from './pool-settings.ts';
import type { Share } from './server-shares.ts';

/** The desired state of a virtual service: its settings and the servers that get new connections. */
export interface DesiredService extends PoolSettings {
  readonly shares: readonly Share[];
  /** Healthy servers with weight 0. Clients that are already pinned to them may still connect. */
  readonly resting: readonly PoolServer[];
  /** Healthy servers whose new connections go to the fallback server. They keep their UDP flows. */
  readonly displaced: readonly PoolServer[];
}

/** Identifies a pool on this node. Shared by the agent and the pool's controller process. */
export interface PoolIdentity {
  /** Name of the resource. */
  readonly pool: string;
  /** The virtual IP of the service. */
  readonly address: string;
  /** Path prefix of all the balancer's files, which do not survive a reboot. */
  readonly files: string;
}

/** A load balancer backend. Its methods are never called concurrently. */
export interface Balancer {
  /** Interval between checks that the backend still has the applied configuration. */
  readonly checkIntervalMs: number;
  /** Applies the desired state, whatever the current one. Existing connections are kept. @throws Error */
  apply(wanted: DesiredService): Promise<void>;
  /** Repairs any drift from the last applied state. @returns a description of the drift @throws Error */
  repair(): Promise<string | undefined>;
  /** Returns the open connections of each server by `serverKey`, or undefined if they cannot be counted. */
  connections(servers: readonly PoolServer[]): Promise<ReadonlyMap<string, number> | undefined>;
  /** Stops accepting new connections because another backend has taken over. Keeps existing ones if possible. */
  retire(): Promise<void>;
  /** Returns true if the backend has any state on this node. @throws AgentError if that is unknown */
  isPresent(): Promise<boolean>;
  /** Removes all of the backend's state and connections. Idempotent. */
  remove(): Promise<void>;
}
