import type { ClusterInformation } from '@holdfast/model';
import { FIRST_RECORD_KEY, OUTDATED_KEY, type PolicyAnswer } from '@holdfast/node';
import type { LogRecord } from '@holdfast/ports';
import type { ApiRequest, ApiResponse, NodeContact } from '@holdfast/protocol';
import { Checkers } from '../checkers/all-checkers.ts';
import type { ClusterDesign, ClusterTiming } from '../workload/cluster-design.ts';
import { type Extras, NO_EXTRAS } from '../workload/extras.ts';
import { addHost, type SharedParts } from './add-host.ts';
import { hostsWithMajority, QuorumTracker } from './connectivity.ts';
import { EventQueue } from './event-queue.ts';
import type { FaultHooks } from './fault-hooks.ts';
import { FenceDevice, HEALTHY_FENCING } from './fence-device.ts';
import type { ForecastLoss } from './forecast.ts';
import type { SimulatedHost } from './host.ts';
import { Messenger } from './messenger.ts';
import { type Deliver, SimulatedNetwork } from './network.ts';
import { NodeEffects } from './node-effects.ts';
import type { ObjectStore } from './object-store.ts';
import { PromotionScores } from './promotion-scores.ts';
import type { SeededRandom } from './random.ts';
import type { HostServices } from './services.ts';
import type { SimulatedWatchdog } from './simulated-watchdog.ts';
import { Trace } from './trace.ts';
import type { EffectObserver, ResetObserver, WorldContext } from './world-context.ts';

/** Cluster UUID of every simulated cluster. */
export const CLUSTER_UUID = '00000000-0000-4000-8000-000000000001';

export interface WorldOptions {
  readonly random: SeededRandom;
  readonly design: ClusterDesign;
  readonly computePolicy: (input: ClusterInformation) => PolicyAnswer;
  /** Whether messages use the peer protocol's encoding (`CodecSample`) and disks use JSON, as in a daemon. */
  readonly codec: boolean;
  /** Number of trace lines to keep; 0 keeps none. */
  readonly traceLines: number;
  /** Optional simulation features. Default: none. */
  readonly extras?: Extras;
  /** Whether a daemon that exits cleanly flushes its store and stays down, as under systemd. Default false. */
  readonly keepsCleanExits?: boolean;
}

/** A simulated cluster: hosts, links, disks, services and a fence device on one virtual clock and one seed. */
export class World implements WorldContext {
  readonly queue = new EventQueue(() => this.checkers.report('assertion', 'time does not go on'));
  readonly hosts = new Map<string, SimulatedHost>();
  readonly services = new Map<string, HostServices>();
  readonly network: SimulatedNetwork;
  readonly streams: Messenger['streams'];
  readonly fencing: FenceDevice;
  readonly checkers: Checkers;
  readonly trace: Trace;
  readonly design: ClusterDesign;
  readonly random: SeededRandom;
  readonly extras: Extras;
  computations = 0;
  readonly scores = new PromotionScores((host, request) =>
    this.queue.after(1, () => this.request(host, request, () => undefined)),
  );
  readonly watchdogs = new Map<string, SimulatedWatchdog>();
  /** The timing with which a host's next daemon starts, where it differs from the design's. */
  readonly timings = new Map<string, ClusterTiming>();
  /** Computes which services could not run if a node were lost; undefined disables forecasts. */
  computeForecast: ForecastLoss | undefined;
  /** Hooks for injecting targeted faults; undefined if there are none. */
  faultHooks: FaultHooks | undefined;
  /** The object store, created on first use. */
  objects: ObjectStore | undefined;
  /** Machines that do not boot even when they are powered on. */
  readonly broken = new Set<string>();
  /** Hosts whose daemon an operator has stopped. It starts again with the next boot. */
  readonly stopped = new Set<string>();
  /** Receive every log record of every daemon. */
  readonly logListeners = new Set<(host: string, record: LogRecord) => void>();
  resetObserver: ResetObserver | undefined;
  observer: EffectObserver | undefined;
  readonly #keepsCleanExits: boolean;
  readonly #effects: NodeEffects;
  #majoritiesWatched = false;
  readonly #aliveSinceMs = new Map<string, number>();
  readonly #links: readonly number[];
  readonly #quorum: QuorumTracker;

  constructor(options: WorldOptions) {
    this.random = options.random;
    this.design = options.design;
    this.#keepsCleanExits = options.keepsCleanExits ?? false;
    this.extras = options.extras ?? NO_EXTRAS;
    this.#links = Array.from({ length: this.design.linkCount }, (_, link) => link);
    this.trace = new Trace(options.traceLines);
    const { codec, computePolicy } = options;
    const messenger = new Messenger(this, { clusterUuid: CLUSTER_UUID, codec });
    this.streams = messenger.streams;
    this.#effects = new NodeEffects(this, messenger, computePolicy);
    const deliver: Deliver = (message) => messenger.deliver(message);
    this.network = new SimulatedNetwork({ queue: this.queue, random: this.random.fork(), deliver });
    this.fencing = new FenceDevice({
      queue: this.queue,
      random: this.random.fork(),
      faults: HEALTHY_FENCING,
      power: this,
    });
    this.checkers = new Checkers({
      design: this.design,
      now: () => this.queue.nowMs,
      livingIncarnation: (name) => this.hosts.get(name)?.node?.inspect().incarnation,
      identityOf: (name) => this.hosts.get(name)?.peerId,
      bootOf: (name) => (this.hosts.get(name)?.powered ? this.host(name).boots : undefined),
    });
    const shared: SharedParts = {
      clusterUuid: CLUSTER_UUID,
      codec,
      flushesOnCleanExit: this.#keepsCleanExits,
      migrating: new Set(),
      carryOut: (host, output) => this.#effects.carryOut(host, output),
      daemonEnded: (host, reason, clean) => this.#daemonEnded(host, reason, clean),
    };
    for (const name of this.design.hostNames) addHost(this, name, shared);
    this.#quorum = new QuorumTracker({ hosts: this.hosts, network: this.network, links: this.#links });
  }

  host(name: string): SimulatedHost {
    const host = this.hosts.get(name);
    if (!host) throw new Error(`no host ${name}`);
    return host;
  }

  /** Returns a host's identity and addresses, as its operator knows them. */
  contact(name: string): NodeContact {
    const addresses = this.#links.map((link) => `10.${link}.0.${name.slice(1)}:7000`);
    return { name, peerId: this.host(name).peerId, addresses };
  }

  note(text: string): void {
    this.trace.add(this.queue.nowMs, text);
  }

  /** Reports the quorate hosts to the checkers. Called before and after every change of connectivity. */
  observeQuorum(): void {
    this.checkers.quorum.observe(this.queue.nowMs, this.#quorum.hosts());
  }

  /** Checks each virtual second that hosts without quorum stop their resources. A pause restarts the deadline. */
  watchLosingSides(): void {
    const { nowMs } = this.queue;
    this.observeQuorum();
    for (const host of this.hosts.values()) {
      if (!host.node || host.paused) {
        this.#aliveSinceMs.set(host.name, nowMs);
        continue;
      }
      const aliveMs = nowMs - (this.#aliveSinceMs.get(host.name) ?? 0);
      const aloneMs = Math.min(aliveMs, this.checkers.quorum.withoutQuorumMs(host.name, nowMs));
      const active = this.services.get(host.name)?.activeResources() ?? [];
      const limited = active.filter((each) => !this.design.available?.has(each));
      this.checkers.losing.check(host, aloneMs, limited);
    }
    this.queue.after(1000, () => this.watchLosingSides());
  }

  /** Records, four times per virtual second, which hosts are well connected to a majority. */
  watchMajorities(): void {
    this.#majoritiesWatched = true;
    this.#observeMajorities();
    this.queue.after(250, () => this.watchMajorities());
  }

  #observeMajorities(): void {
    const connected = hostsWithMajority(this.hosts, this.network, this.#links);
    this.checkers.needless.observe(this.queue.nowMs, connected);
  }

  linkNumbers(): readonly number[] {
    return this.#links;
  }

  /** Sends an API request to a node. Returns false if its daemon is down. */
  request(name: string, request: ApiRequest, onResponse: (response: ApiResponse) => void): boolean {
    return this.#effects.request(this.host(name), request, onResponse);
  }

  isOn(name: string): boolean {
    return this.host(name).powered;
  }

  powerOff(name: string, reason: string): void {
    const host = this.host(name);
    if (!host.powered) return;
    this.observeQuorum();
    this.note(`${name} loses power: ${reason}`);
    host.powerOff(reason);
    this.watchdogs.get(name)?.disarm();
    this.checkers.recovery.powerLost(name);
  }

  reset(name: string, reason: string): void {
    if (!this.isOn(name)) return;
    this.powerOff(name, reason);
    this.observer?.reset(name);
  }

  scheduleBoot(name: string, action: string): void {
    const delayMs =
      action === 'reboot' ? 3000 + this.random.exponential(6000) : 15_000 + this.random.exponential(20_000);
    this.queue.after(delayMs, () => this.boot(name));
  }

  boot(name: string): void {
    if (this.broken.has(name) || this.fencing.supplies.areAllOff(name)) return;
    const host = this.host(name);
    if (!host.powered) this.stopped.delete(name);
    host.switchOn();
    this.startDaemon(name);
  }

  startDaemon(name: string): void {
    const host = this.host(name);
    if (this.stopped.has(name)) return;
    // A daemon without a valid store waits for the operator to join it to the cluster.
    if (host.node || !host.powered || !host.disk.has(FIRST_RECORD_KEY) || this.isOutdated(name)) return;
    const timing = this.timings.get(name);
    this.note(
      `${name} starts its daemon${timing ? ` (detection timeout ${timing.detectionTimeoutMs} ms)` : ''}`,
    );
    host.startDaemon();
    this.observeQuorum();
  }

  /** Returns true if the node has detected that its store was rolled back and is waiting for the operator. */
  isOutdated(name: string): boolean {
    return this.host(name).disk.has(OUTDATED_KEY);
  }

  #daemonEnded(host: SimulatedHost, reason: string, clean: boolean): void {
    this.note(`${host.name}: daemon ended (${clean ? 'clean' : 'not clean'}): ${reason}`);
    this.resetObserver?.daemonExited(host.name, reason, clean);
    if (clean && this.#keepsCleanExits) this.stopped.add(host.name);
    // Observe now, so that a loss of the majority between two periodic checks is not missed.
    if (this.#majoritiesWatched) this.#observeMajorities();
    // A supervisor restarts a daemon that exited by itself.
    if (host.powered && reason !== 'killed') {
      this.queue.after(1000 + this.random.exponential(4000), () => this.startDaemon(host.name));
    }
  }
}
