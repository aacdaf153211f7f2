import { MaintenanceScope, type ReadSnapshot, utcOffsetOf } from '@holdfast/cluster-state';
import { Membership, type OwnProgress } from '@holdfast/membership';
import type { Runner } from '@holdfast/operations';
import type { StoredState, StoreOperation } from '@holdfast/ports';
import { FEATURE_LEVEL } from '@holdfast/protocol';
import { Autonomy } from './authority/autonomy.ts';
import { WitnessObjects } from './authority/witness-objects.ts';
import { WonWitnessObjects } from './authority/won-witness-objects.ts';
import { ClusterClock } from './cluster-clock.ts';
import { DirtyFlags } from './dirty-flags.ts';
import { ErrorBoundaries } from './error-boundaries.ts';
import { FenceSetup } from './fence-setup.ts';
import type { FirstRecord } from './first-record.ts';
import type { IncarnationHistory } from './incarnations/incarnation-history.ts';
import type { NodeOptions } from './io.ts';
import { Lifecycle } from './lifecycle/lifecycle-machine.ts';
import { FenceMetadataCache } from './local/fence-metadata-cache.ts';
import { LocalFenceRuns } from './local/local-fence-runs.ts';
import { Mesh } from './mesh.ts';
import type { NodeContext } from './node-context.ts';
import { OneWayPeers } from './one-way-peers.ts';
import type { Outbox } from './outbox.ts';
import { seededRandom } from './random.ts';
import { Replica } from './replicated/replica.ts';
import type { RequestHandlers } from './request-handlers.ts';
import { StalledReports } from './stalled-reports.ts';
import { Timers } from './timers.ts';
import { deriveTiming } from './timing.ts';
import { Waits } from './waits.ts';

export interface RunningNodeInit {
  readonly options: NodeOptions;
  readonly handlers: RequestHandlers;
  readonly outbox: Outbox;
  readonly stored: StoredState;
  readonly first: FirstRecord;
  /** The snapshot in `stored`, if it has already been parsed. */
  readonly snapshot: ReadSnapshot | undefined;
  readonly incarnation: number;
  /** The first incarnation on this boot of the host; 0 if unknown. */
  readonly bootSince: number;
  readonly nowMs: number;
  readonly wallMs: number;
  /** The incarnations of this store, including the current one. */
  readonly lineage: IncarnationHistory;
  readonly persist: (batch: readonly StoreOperation[], done: (nowMs: number) => void) => void;
  /** Persists a higher incarnation and restarts. Needed if an earlier node of this name had a higher incarnation. */
  readonly raiseIncarnation: (to: number) => void;
}

/** Only `RunningNode` moves the clock. */
export type ClockedContext = NodeContext & { nowMs: number; wallMs: number };

/** What the services read of the parts, which are created after them. */
interface LaterParts extends Pick<NodeContext, 'tie' | 'quorumLossAction'> {
  readonly ownProgress: () => OwnProgress | undefined;
}

/** Creates the services that the parts of one incarnation share. */
export function createContext(init: RunningNodeInit, runner: Runner, later: LaterParts): ClockedContext {
  const { options, outbox, stored, first, snapshot, incarnation, nowMs, wallMs, persist } = init;
  const timing = deriveTiming(options);
  const random = seededRandom(options.randomSeed);
  const { heartbeatMs, detectionMs } = timing;
  const self = options.name;
  const membership = new Membership(
    { self, incarnation, intervalMs: heartbeatMs, timeoutMs: detectionMs },
    [],
    random,
    nowMs,
    later.ownProgress,
  );
  const replica = new Replica({
    self,
    heartbeatMs,
    detectionMs,
    random,
    nowMs,
    stored,
    first,
    snapshot,
    outbox,
    featureLevel: options.featureLevel ?? FEATURE_LEVEL,
    persist,
  });
  const write = (batch: readonly StoreOperation[]) => persist(batch, () => undefined);
  const fenceAgents = new FenceMetadataCache(outbox, runner);
  const lifecycle = new Lifecycle();
  const maintenanceScope = new MaintenanceScope(replica.state, {
    wallMs: () => context.wallMs,
    utcOffsetSeconds: () => utcOffsetOf(context),
  });
  const context: ClockedContext = {
    options,
    timing,
    outbox,
    replica,
    membership,
    random,
    incarnation,
    nowMs,
    wallMs,
    fenceAgents,
    lifecycle,
    maintenanceScope,
    timers: new Timers({
      get nowMs() {
        return context.nowMs;
      },
    }),
    waits: new Waits(() => context),
    mesh: new Mesh(replica, self),
    clock: new ClusterClock({ self, timing, state: replica.state, nowMs, wallMs }),
    dirtyFlags: new DirtyFlags(),
    fenceRuns: new LocalFenceRuns(stored.records, write),
    fenceSetup: new FenceSetup(replica, fenceAgents),
    oneWayPeers: new OneWayPeers(self, membership, nowMs),
    stalledReports: new StalledReports(),
    witnessObjects: new WitnessObjects(outbox, replica),
    wonObjects: new WonWitnessObjects(stored.records, write),
    autonomy: new Autonomy(replica, lifecycle, maintenanceScope),
    boundaries: new ErrorBoundaries(
      self,
      (record) => outbox.emit({ kind: 'log', record }),
      () => context.nowMs,
    ),
    availability: { isLocal: false },
    tie: later.tie,
    quorumLossAction: later.quorumLossAction,
  };
  return context;
}
