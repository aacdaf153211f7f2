import type { EventSource, History } from '@holdfast/history';
import type { FirstRecord } from '@holdfast/node';
import type { Logger, Store, StoredState } from '@holdfast/ports';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { FrameFilter } from '../driver/envelope-port.ts';
import type { NodeExit } from '../driver/node-driver.ts';
import type { DaemonMetrics } from './daemon-metrics.ts';
import type { DaemonIdentity, NodeAdapters } from './node-adapters.ts';
import type { NodeFaults } from './node-faults.ts';

export interface NodeRuntimeOptions {
  readonly configuration: LocalConfiguration;
  readonly paths: StatePaths;
  readonly adapters: NodeAdapters;
  readonly identity: DaemonIdentity;
  readonly first: FirstRecord;
  readonly store: Store;
  readonly stored: StoredState;
  readonly filter: FrameFilter;
  readonly history: History;
  readonly logger: Logger;
  readonly metrics: DaemonMetrics;
  readonly events: EventSource;
  readonly faults: NodeFaults;
  readonly onExit: (exit: NodeExit) => void;
  readonly onFatal: (error: unknown) => void;
  readonly onActivity: () => void;
  /** Called with the cluster's new identity if a forced recovery has excluded this node. */
  readonly onLeftBehind: (cluster: string) => void;
}
