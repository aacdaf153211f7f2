export type NoQuorumPolicy = 'stop' | 'freeze' | 'ignore' | 'demote' | 'fence';
type HealthStrategy = 'none' | 'migrate-on-red' | 'only-green' | 'progressive' | 'custom';
type PlacementStrategy = 'default' | 'utilization' | 'balanced' | 'minimal';

/** The parsed cluster options, with defaults applied. */
export interface ClusterOptions {
  /** All configured options under their current names, for rules and the graph header. */
  readonly raw: ReadonlyMap<string, string>;
  readonly symmetric: boolean;
  readonly noQuorumPolicy: NoQuorumPolicy;
  readonly fencingEnabled: boolean;
  readonly fencingAction: 'reboot' | 'off';
  readonly fencingTimeoutMs: number;
  readonly haveWatchdog: boolean;
  readonly concurrentFencing: boolean;
  readonly startupFencing: boolean;
  readonly priorityFencingDelayMs: number;
  readonly nodePendingTimeoutMs: number;
  readonly fenceRemoteWithoutQuorum: boolean;
  readonly maintenanceMode: boolean;
  readonly stopAllResources: boolean;
  readonly stopRemovedResources: boolean;
  readonly cancelRemovedActions: boolean;
  readonly removeAfterStop: boolean;
  readonly startFailureIsFatal: boolean;
  readonly enableStartupProbes: boolean;
  readonly shutdownLock: boolean;
  readonly shutdownLockLimitMs: number;
  readonly clusterName: string | undefined;
  readonly clusterDelay: string;
  readonly batchLimit: string;
  readonly migrationLimit: number;
  readonly placementStrategy: PlacementStrategy;
  readonly healthStrategy: HealthStrategy;
  readonly healthBase: number;
  readonly healthGreen: number;
  readonly healthYellow: number;
  readonly healthRed: number;
}
