import type { SeededRandom } from '../world/random.ts';
import type { FaultKind, FaultSet } from './fault-set.ts';
import type { FaultTarget } from './fault-target.ts';
import { bridge, cutGroups, isolateOne, oneWayCut, ringOfNeighbours, singleLinkCut } from './partitions.ts';

/** Injects faults at random times until it is stopped. Each fault heals after a while. */
export class Nemesis {
  readonly #world: FaultTarget;
  readonly #random: SeededRandom;
  readonly #faults: FaultSet;
  #active = true;
  readonly injected = new Map<FaultKind, number>();

  constructor(options: { world: FaultTarget; random: SeededRandom; faults: FaultSet }) {
    this.#world = options.world;
    this.#random = options.random;
    this.#faults = options.faults;
  }

  start(): void {
    if (this.#faults.kinds.size > 0) this.#scheduleNext();
  }

  stop(): void {
    this.#active = false;
  }

  #scheduleNext(): void {
    this.#world.after(this.#random.exponential(this.#faults.meanIntervalMs), () => {
      if (!this.#active) return;
      const kind = this.#random.pick([...this.#faults.kinds]);
      this.injected.set(kind, (this.injected.get(kind) ?? 0) + 1);
      this.#world.trace(`fault: ${kind}`);
      this.#inject(kind);
      this.#scheduleNext();
    });
  }

  #inject(kind: FaultKind): void {
    const world = this.#world;
    const random = this.#random;
    const lastsMs = 500 + random.exponential(12_000);
    const host = random.pick(world.hostNames);
    switch (kind) {
      case 'killDaemon':
        world.killDaemon(host, 200 + random.exponential(5000));
        return;
      case 'powerLoss':
        world.powerLoss(host, 1000 + random.exponential(15_000));
        return;
      case 'pause':
        world.pause(host, random.pick([300, 900, 1500, 5000, 30_000]));
        return;
      case 'starve':
        world.starve(host, lastsMs);
        return;
      case 'cleanLeave':
        world.cleanLeave(host, 2000 + random.exponential(10_000));
        return;
      case 'replaceDisk':
        world.replaceDisk(host, true);
        return;
      case 'corruptStore':
        world.replaceDisk(host, false);
        return;
      case 'restoreDisk':
        world.restoreDisk(host, random.integer(2_000, 60_000));
        return;
      case 'diskFull':
        world.fillDisk(host, lastsMs);
        return;
      case 'crashLoop':
        world.crashLoop(host, random.integer(3, 10));
        return;
      case 'serviceCrash':
        world.crashService();
        return;
      case 'wallJump':
        world.jumpWallClock(host, random.integer(-3_600_000, 3_600_000));
        return;
      case 'clockDrift':
        world.setClockRate(host, 0.95 + random.unit() * 0.1);
        return;
      case 'hungDisk':
        world.hangDisk(host, random.pick([3000, 8000, 60_000]));
        return;
      case 'slowDisk':
        world.slowDisk(host, random.pick([5, 30, 200]), lastsMs);
        return;
      default:
        if (this.#injectOperatorAction(kind, host) || this.#injectNetworkFault(kind, lastsMs)) return;
        this.#injectAgentFault(kind, lastsMs);
    }
  }

  /** Performs an operator action. Returns false if the fault kind is not one. */
  #injectOperatorAction(kind: FaultKind, host: string): boolean {
    const world = this.#world;
    switch (kind) {
      case 'standby':
        world.toggleStandby(host);
        return true;
      case 'configuration':
        world.changeConfiguration();
        return true;
      case 'maintenance':
        world.admin.toggleMaintenance(host);
        return true;
      case 'move':
        world.admin.move(host);
        return true;
      case 'reparameter':
        world.admin.changeParameters();
        return true;
      default:
        return false;
    }
  }

  #injectNetworkFault(kind: FaultKind, lastsMs: number): boolean {
    const world = this.#world;
    const random = this.#random;
    switch (kind) {
      case 'partition':
        cutGroups(world, random, lastsMs);
        return true;
      case 'isolate':
        isolateOne(world, random, lastsMs);
        return true;
      case 'oneWayCut':
        oneWayCut(world, random, lastsMs);
        return true;
      case 'ring':
        ringOfNeighbours(world, random, lastsMs);
        return true;
      case 'bridge':
        bridge(world, random, lastsMs);
        return true;
      case 'deaf':
        world.dropInbound(random.pick(world.hostNames), lastsMs);
        return true;
      case 'linkCut':
        singleLinkCut(world, random, lastsMs);
        return true;
      case 'swizzleClog':
        world.clogSome(lastsMs);
        return true;
      case 'loss':
        world.degrade({ loss: random.pick([0.02, 0.1, 0.4]) }, lastsMs);
        return true;
      case 'delay':
        world.degrade({ meanDelayMs: random.pick([5, 40, 200]) }, lastsMs);
        return true;
      case 'reorder':
        world.degrade({ reorder: 0.2 }, lastsMs);
        return true;
      case 'duplicate':
        world.degrade({ duplicate: 0.3 }, lastsMs);
        return true;
      default:
        return false;
    }
  }

  #injectAgentFault(kind: FaultKind, lastsMs: number): void {
    const world = this.#world;
    const random = this.#random;
    const probability = random.pick([0.05, 0.3, 1]);
    switch (kind) {
      case 'agentFailure':
        world.disturbAgents(
          { startFailure: probability / 2, monitorFailure: 0.1, stopFailure: probability / 10 },
          lastsMs,
        );
        return;
      case 'agentGarbage':
        world.disturbAgents({ garbage: probability / 4 }, lastsMs);
        return;
      case 'agentLie':
        world.disturbAgents({ stopLie: probability / 4, monitorLie: probability / 2 }, lastsMs);
        return;
      case 'agentHang':
        world.disturbAgents({ hang: probability / 4 }, lastsMs);
        return;
      case 'fenceFailure':
        world.disturbFencing({ failure: probability }, lastsMs);
        return;
      case 'fenceHang':
        world.disturbFencing({ hang: probability }, lastsMs);
        return;
      case 'fenceLate':
        world.disturbFencing({ late: probability }, lastsMs);
        return;
      case 'fenceTwice':
        world.disturbFencing({ twice: probability }, lastsMs);
        return;
      case 'fenceReach':
        // The fence device stays reachable from at least one host, which varies.
        world.disturbFencing(
          { outOfReach: new Set(random.shuffled(world.hostNames).slice(1)) },
          10 * lastsMs,
        );
        return;
      case 'fenceOutage':
        world.disturbFencing({ failure: 1 }, 60_000 + random.exponential(120_000));
        return;
      default:
        throw new Error(`fault kind ${kind} has no effect`);
    }
  }
}
