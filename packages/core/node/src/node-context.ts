import type { MaintenanceScope, QuorumLossAction, ReadOnlyNode, TieState } from '@holdfast/cluster-state';
import type { Membership } from '@holdfast/membership';
import type { Autonomy } from './authority/autonomy.ts';
import type { WitnessObjects } from './authority/witness-objects.ts';
import type { WonWitnessObjects } from './authority/won-witness-objects.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { DirtyFlags } from './dirty-flags.ts';
import type { ErrorBoundaries } from './error-boundaries.ts';
import type { FenceSetup } from './fence-setup.ts';
import type { NodeOptions } from './io.ts';
import type { Lifecycle } from './lifecycle/lifecycle-machine.ts';
import type { FenceMetadataCache } from './local/fence-metadata-cache.ts';
import type { LocalFenceRuns } from './local/local-fence-runs.ts';
import type { Mesh } from './mesh.ts';
import type { OneWayPeers } from './one-way-peers.ts';
import type { Outbox } from './outbox.ts';
import type { Replica } from './replicated/replica.ts';
import type { StalledReports } from './stalled-reports.ts';
import type { Timers } from './timers.ts';
import type { Timing } from './timing.ts';
import type { Waits } from './waits.ts';

/** The services of a running node. The clock values are those of the current input. */
export interface NodeContext {
  readonly options: NodeOptions;
  readonly timing: Timing;
  readonly timers: Timers;
  readonly waits: Waits;
  readonly outbox: Outbox;
  readonly replica: Replica;
  readonly membership: Membership;
  readonly mesh: Mesh;
  /** Returns a seeded random number in [0, 1). */
  readonly random: () => number;
  readonly incarnation: number;
  /** Capabilities of the fence agents in use. */
  readonly fenceAgents: FenceMetadataCache;
  /** Fence agent runs on this host that the log does not record yet. */
  readonly fenceRuns: LocalFenceRuns;
  readonly fenceSetup: FenceSetup;
  readonly lifecycle: Lifecycle;
  readonly maintenanceScope: MaintenanceScope;
  readonly autonomy: Autonomy;
  readonly dirtyFlags: DirtyFlags;
  readonly boundaries: ErrorBoundaries;
  readonly oneWayPeers: OneWayPeers;
  readonly stalledReports: StalledReports;
  readonly witnessObjects: WitnessObjects;
  readonly wonObjects: WonWitnessObjects;
  /** This node's state while it has no quorum. */
  readonly tie: () => TieState;
  readonly quorumLossAction: () => QuorumLossAction;
  /** Whether this node manages the resources that prefer availability itself, instead of a leader (rule 30). */
  readonly availability: { isLocal: boolean };
  readonly clock: ClusterClock;
  readonly nowMs: number;
  /** The cluster's time in epoch milliseconds; used for display, date rules, and everything that expires at a date. */
  readonly wallMs: number;
}

/** The services that a part depends on. Without `replica` it cannot propose, and without `outbox` it cannot send. */
export type Uses<Name extends keyof NodeContext> = Pick<NodeContext, Name>;

/** Narrows the context for planning and status, so that they fail to compile if they ask for more. */
export function readOnly(context: NodeContext): ReadOnlyNode {
  return context;
}
