import type { LogRecord } from '@holdfast/ports';
import type { ApiRequest, ApiResponse, NodeContact } from '@holdfast/protocol';
import type { Checkers } from '../checkers/all-checkers.ts';
import type { ClusterDesign, ClusterTiming } from '../workload/cluster-design.ts';
import type { Extras } from '../workload/extras.ts';
import type { EventQueue } from './event-queue.ts';
import type { FaultHooks } from './fault-hooks.ts';
import type { FenceDevice, PowerSwitch } from './fence-device.ts';
import type { ForecastLoss } from './forecast.ts';
import type { SimulatedHost } from './host.ts';
import type { SimulatedNetwork } from './network.ts';
import type { ObjectStore } from './object-store.ts';
import type { PromotionScores } from './promotion-scores.ts';
import type { SeededRandom } from './random.ts';
import type { HostServices } from './services.ts';
import type { SimulatedWatchdog } from './simulated-watchdog.ts';
import type { Trace } from './trace.ts';

/** Receives the events that stop a daemon or reset a machine. */
export interface ResetObserver {
  /** Called when a fence agent on `from` is about to power `target` off. */
  fencing(from: string, target: string): void;
  watchdogExpired(host: string): void;
  daemonExited(host: string, reason: string, clean: boolean): void;
}

/** Receives the effects of the cluster's actions, just after they have occurred. */
export interface EffectObserver {
  /** Called when a fence device or a watchdog has cut the power of a running host. */
  reset(host: string): void;
  /** Called when an agent has started a service, or has stopped one that was running. */
  changed(kind: 'started' | 'stopped', host: string, service: string): void;
}

/** What the parts of a `World` may use of it. The members are described there. */
export interface WorldContext extends PowerSwitch {
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  readonly design: ClusterDesign;
  readonly extras: Extras;
  readonly hosts: Map<string, SimulatedHost>;
  readonly services: Map<string, HostServices>;
  readonly watchdogs: Map<string, SimulatedWatchdog>;
  readonly timings: ReadonlyMap<string, ClusterTiming>;
  readonly network: SimulatedNetwork;
  readonly fencing: FenceDevice;
  readonly scores: PromotionScores;
  readonly checkers: Checkers;
  readonly trace: Trace;
  readonly computeForecast: ForecastLoss | undefined;
  readonly faultHooks: FaultHooks | undefined;
  readonly logListeners: ReadonlySet<(host: string, record: LogRecord) => void>;
  readonly resetObserver: ResetObserver | undefined;
  readonly observer: EffectObserver | undefined;
  computations: number;
  objects: ObjectStore | undefined;
  host(name: string): SimulatedHost;
  contact(name: string): NodeContact;
  linkNumbers(): readonly number[];
  note(text: string): void;
  observeQuorum(): void;
  request(name: string, request: ApiRequest, onResponse: (response: ApiResponse) => void): boolean;
}
