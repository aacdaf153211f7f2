import type { ClusterInformation } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';
import type { SeedResult } from './run-seed.ts';
import { Bootstrap } from './workload/bootstrap.ts';
import { type ClusterDesign, drawClusterDesign, type FixedDesign } from './workload/cluster-design.ts';
import { type Extras, NO_EXTRAS, withExtras } from './workload/extras.ts';
import { JoinProcedure } from './workload/join-procedure.ts';
import type { FenceFaults } from './world/fence-device.ts';
import type { ForecastLoss } from './world/forecast.ts';
import { ObjectStore } from './world/object-store.ts';
import { SeededRandom } from './world/random.ts';
import { World } from './world/world.ts';

/** Options for a scripted run. */
export interface ScenarioOptions {
  readonly seed: number;
  readonly computePolicy: (input: ClusterInformation) => PolicyAnswer;
  /** Parts of the cluster that are not drawn from the seed. */
  readonly design: FixedDesign;
  /** Optional simulation features. Default: none. */
  readonly extras?: Extras;
  /** Modifies the randomly drawn design. Default: no change. */
  readonly reshape?: (drawn: ClusterDesign) => ClusterDesign;
  /** Computes which services could not run if a node were lost. Default: no forecasts. */
  readonly computeForecast?: ForecastLoss;
  /** Hosts that cannot reach the fence device from the start. Default: none. */
  readonly outOfReach?: FenceFaults['outOfReach'];
  /**
   * Whether the script alone injects faults and judges stops: the object store has no random faults, L3 is not
   * checked, and the cluster is handed over after 3 s instead of 20 s. Default false.
   */
  readonly isCalm?: boolean;
  /** Number of trace lines to keep. Default 0. */
  readonly traceLines?: number;
}

/** A started and settled cluster for one seed, for tests that inject a specific fault. */
export class Scenario {
  readonly world: World;

  /** @throws Error when the cluster does not come up */
  constructor(options: ScenarioOptions) {
    const random = new SeededRandom(options.seed);
    const { extras = NO_EXTRAS, reshape = (drawn) => drawn, computeForecast } = options;
    this.world = new World({
      random: random.fork(),
      design: reshape(withExtras(drawClusterDesign(random.fork(), options.design), extras)),
      computePolicy: options.computePolicy,
      codec: false,
      traceLines: options.traceLines ?? 0,
      extras,
    });
    this.world.computeForecast = computeForecast;
    const { fencing } = this.world;
    fencing.faults = { ...fencing.faults, outOfReach: options.outOfReach ?? new Set() };
    if (options.isCalm) {
      this.world.objects = new ObjectStore(this.world.queue, random.fork());
      this.world.objects.isHealthy = true;
    }
    const bootstrap = new Bootstrap(this.world);
    bootstrap.start();
    this.run(60_000, () => bootstrap.done);
    if (!bootstrap.done) throw new Error('the cluster did not come up in a minute');
    if (this.world.design.shape !== 'unsafe' && !options.isCalm) this.world.watchMajorities();
    this.run(options.isCalm ? 3000 : 20_000);
  }

  get nowMs(): number {
    return this.world.queue.nowMs;
  }

  /** Advances virtual time by `forMs`, stopping early on a finding or when the condition becomes true. */
  run(forMs: number, isDone: () => boolean = () => false): void {
    const { queue, checkers } = this.world;
    queue.runUntil(queue.nowMs + forMs, () => checkers.findings.length > 0 || isDone());
  }

  /** Returns the outcome of the run. */
  result(seed: number): SeedResult {
    const { world } = this;
    return {
      seed,
      findings: world.checkers.findings,
      shape: world.design.shape,
      faults: [],
      events: world.queue.executed,
      simulatedMs: world.queue.nowMs,
      computations: world.computations,
      elections: world.checkers.leaders.elections,
      fencings: world.fencing.executed,
      acknowledgedWrites: 0,
      digest: world.trace.digest,
      trace: world.trace.lines(),
    };
  }

  /** Joins a host whose disk is empty, and runs until it has authority. */
  join(name: string, via: string): void {
    new JoinProcedure({ world: this.world, name, via: () => via, onJoined: () => undefined }).start();
    this.run(60_000, () => this.world.host(name).node?.inspect().authority === true);
  }

  /** Sets the message loss probability of all links, for each direction. */
  lose(probability: (from: string, to: string) => number): void {
    const { design, network } = this.world;
    for (const from of design.hostNames) {
      for (const to of design.hostNames) {
        if (from === to) continue;
        for (const link of this.world.linkNumbers())
          network.quality(from, to, link).loss = probability(from, to);
      }
    }
  }

  /** Lets a host run for only `runMs` out of every `everyMs`, until `untilMs`. */
  starve(
    name: string,
    times: { readonly runMs: number; readonly everyMs: number; readonly untilMs: number },
  ): void {
    const { queue } = this.world;
    const host = this.world.host(name);
    host.starved = queue.nowMs < times.untilMs;
    if (!host.starved) return;
    this.world.observeQuorum();
    host.pause();
    queue.after(times.everyMs - times.runMs, () => {
      host.resume();
      queue.after(times.runMs, () => this.starve(name, times));
    });
  }
}
