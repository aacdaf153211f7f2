import { survives } from '../workload/cluster-shape.ts';
import { JoinProcedure } from '../workload/join-procedure.ts';
import { type FenceFaults, HEALTHY_FENCING } from '../world/fence-device.ts';
import type { LinkQuality } from '../world/network.ts';
import type { SeededRandom } from '../world/random.ts';
import { type AgentFaults, HEALTHY_AGENTS } from '../world/services.ts';
import type { World } from '../world/world.ts';
import { AdminChurn } from './admin-churn.ts';
import { DiskRestore } from './disk-restore.ts';
import type { FaultTarget } from './fault-target.ts';

/** Applies the faults that a nemesis requests to a simulated world. */
export class WorldFaultTarget implements FaultTarget {
  readonly hostNames: readonly string[];
  readonly linkCount: number;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly admin: AdminChurn;
  readonly #standby = new Set<string>();

  constructor(world: World, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
    this.admin = new AdminChurn(world, random.fork());
    this.hostNames = world.design.hostNames;
    this.linkCount = world.design.linkCount;
  }

  after(delayMs: number, action: () => void): void {
    this.#world.queue.after(delayMs, action);
  }

  trace(line: string): void {
    this.#world.note(line);
  }

  killDaemon(name: string, restartMs: number): void {
    const host = this.#world.host(name);
    if (!host.node) return;
    this.#world.observeQuorum();
    host.terminateDaemon('killed', false);
    this.after(restartMs, () => this.#world.startDaemon(name));
  }

  powerLoss(name: string, bootMs: number): void {
    this.#world.powerOff(name, 'power loss');
    this.after(bootMs, () => this.#world.boot(name));
  }

  replaceDisk(name: string, powerOff: boolean): void {
    if (!this.#mayLoseStore()) return;
    const world = this.#world;
    world.observeQuorum();
    if (powerOff) world.powerOff(name, 'its disk is replaced');
    world.note(`${name}: the store is lost`);
    this.#wipeAndRejoin(name);
  }

  restoreDisk(name: string, ageMs: number): void {
    new DiskRestore(this.#world, name).start(ageMs, {
      mayStrike: () => !this.isQuietPhase && this.#mayLoseStore(),
      struck: (since) => {
        this.#restoring = since;
      },
      outdated: () => this.#wipeAndRejoin(name),
    });
  }

  /** Gives a host an empty disk and a new identity, and has the operator rejoin it. */
  #wipeAndRejoin(name: string): void {
    const world = this.#world;
    world.host(name).replaceDisk();
    world.checkers.log.wiped(name);
    world.checkers.losing.storeLost(name);
    this.rejoining.add(name);
    const others = this.hostNames.filter((each) => each !== name);
    const via = () => this.#random.pick(others);
    const join = new JoinProcedure({ world, name, via, onJoined: () => this.rejoining.delete(name) });
    this.after(5000 + this.#random.exponential(5000), () => {
      // A node that left in maintenance with running services is not fenced, so the operator confirms it later.
      this.after(world.design.fencing ? 30_000 : 0, () => this.#confirmOff(name, via));
      join.start();
    });
  }

  /** Removes two nodes and rejoins them as new machines, the second before the first has finished. */
  replaceTwo(one: string, other: string, laterMs: number): void {
    const { roles, shape } = this.#world.design;
    const others = [...roles].filter(([name]) => name !== one && name !== other);
    if (!survives(shape, 'replaceDisk') || !others.some(([, { voter }]) => voter)) return;
    if (!this.#mayLoseStore()) return;
    this.#world.note(`fault: ${one} and ${other} are replaced`);
    this.#leaving += 2;
    this.#replace(one);
    this.after(laterMs, () => this.#replace(other));
  }

  #replace(name: string): void {
    const host = this.#world.host(name);
    host.input((nowMs) => ({ kind: 'shutdown', nowMs, timeoutMs: 20_000 }));
    this.after(21_000, () => {
      // A node that could not leave cleanly may still be needed for quorum, so the operator keeps it.
      if (this.isQuietPhase || !this.#hasLeft(name)) {
        this.#leaving--;
        this.#world.startDaemon(name);
        return;
      }
      const others = this.hostNames.filter((each) => each !== name);
      let isOver = false;
      const proceed = () => {
        if (isOver) return;
        isOver = true;
        this.#leaving--;
        this.#wipeAndRejoin(name);
      };
      this.#world.request(
        this.#random.pick(others),
        { kind: 'removeMember', node: name, origin: 'nemesis' },
        proceed,
      );
      // Wait long for a response, because a removal still in flight would remove the new machine of the same name.
      this.after(40_000, proceed);
    });
  }

  /** Whether the quiet phase has started, which cancels faults that are still scheduled. */
  isQuietPhase = false;

  /** Whether a disk restore is in progress and its outcome is not known yet. */
  #restoring = false;

  /** Number of nodes that are leaving, or have left and not returned. */
  #leaving = 0;

  readonly rejoining = new Set<string>();

  fillDisk(name: string, lastsMs: number): void {
    const host = this.#world.host(name);
    host.diskRefuses = true;
    this.after(lastsMs, () => {
      host.diskRefuses = false;
    });
  }

  crashLoop(name: string, times: number): void {
    if (times === 0 || this.isQuietPhase) return;
    this.killDaemon(name, 100);
    this.after(150 + this.#random.exponential(500), () => this.crashLoop(name, times - 1));
  }

  /** Powers a host off by hand and confirms its fencing, repeating until it has rejoined. */
  #confirmOff(name: string, via: () => string): void {
    if (!this.rejoining.has(name)) return;
    this.#world.powerOff(name, 'turned off by hand');
    const request = {
      kind: 'confirmFenced',
      node: name,
      operator: 'nemesis',
      reason: 'disk replaced',
    } as const;
    this.#world.request(via(), request, () => undefined);
    this.after(5000, () => this.#confirmOff(name, via));
  }

  /** Returns true if losing another store would still leave a majority that can readmit the node. */
  #mayLoseStore(): boolean {
    if (this.rejoining.size > 0 || this.#restoring || this.#leaving > 0) return false;
    const wanted = [...this.#world.design.roles.values()].filter(({ voter }) => voter).length;
    const leader = this.#leader();
    // Until a node knows that the third voter is committed, its campaign needs both voters of the previous list.
    const isKnown =
      wanted > 3 ||
      [...this.#world.hosts.values()].every(({ node }) => node?.inspect().votersCommitted !== false);
    return leader?.voters.length === wanted && leader.votersCommitted && isKnown;
  }

  /** Returns true if a node's daemon has exited and its removal from the voters is committed. */
  #hasLeft(name: string): boolean {
    const leader = this.#leader();
    const isGone = this.#world.host(name).node === null;
    return isGone && leader?.votersCommitted === true && !leader.voters.includes(name);
  }

  #leader() {
    const views = [...this.#world.hosts.values()].map((host) => host.node?.inspect());
    return views.find((view) => view?.role === 'leader');
  }

  pause(name: string, lastsMs: number): void {
    const host = this.#world.host(name);
    if (!host.node || host.paused) return;
    this.#world.observeQuorum();
    host.pause();
    const generation = host.generation;
    this.after(lastsMs, () => {
      if (host.generation !== generation) return;
      this.#world.note(`${name} goes on`);
      host.resume();
    });
  }

  starve(name: string, lastsMs: number): void {
    const host = this.#world.host(name);
    const endMs = this.#world.queue.nowMs + lastsMs;
    const turn = () => {
      host.starved = !this.isQuietPhase && this.#world.queue.nowMs < endMs;
      if (!host.starved) return;
      this.pause(name, 800);
      this.after(1000, turn);
    };
    turn();
  }

  dropInbound(name: string, lastsMs: number): void {
    for (const { from, to, link } of this.#directions()) {
      if (to !== name) continue;
      const quality = this.#world.network.quality(from, to, link);
      quality.loss = 0.8;
      this.after(lastsMs, () => {
        quality.loss = 0;
      });
    }
  }

  cleanLeave(name: string, restartMs: number): void {
    const host = this.#world.host(name);
    // Skip the fault while another node has lost its store, because three voters would be left without a majority.
    if (!host.node || this.rejoining.size > 0 || this.#restoring) return;
    this.#leaving++;
    host.input((nowMs) => ({ kind: 'shutdown', nowMs, timeoutMs: 20_000 }));
    this.after(20_000 + restartMs, () => {
      this.#leaving--;
      this.#world.startDaemon(name);
    });
  }

  toggleStandby(name: string): void {
    const on = !this.#standby.has(name);
    if (on) this.#standby.add(name);
    else this.#standby.delete(name);
    this.#setStandby(name, on);
  }

  endStandby(): void {
    // Reset all nodes, because the outcome of a request without a response is unknown.
    for (const name of this.hostNames) this.#setStandby(name, false);
    this.#standby.clear();
  }

  changeConfiguration(): void {
    const resource = this.#random.pick(this.#world.design.exclusive);
    this.#world.request(
      this.#random.pick(this.hostNames),
      { kind: 'cleanup', resource, origin: 'nemesis' },
      () => {},
    );
  }

  crashService(): void {
    const resource = this.#random.pick(this.#world.design.exclusive);
    for (const services of this.#world.services.values()) if (services.crash(resource)) return;
  }

  jumpWallClock(name: string, byMs: number): void {
    this.#world.host(name).wallOffsetMs += byMs;
  }

  setClockRate(name: string, rate: number): void {
    this.#world.host(name).setClockRate(rate);
  }

  hangDisk(name: string, lastsMs: number): void {
    this.#world.host(name).diskHungUntilMs = this.#world.queue.nowMs + lastsMs;
  }

  slowDisk(name: string, meanMs: number, lastsMs: number): void {
    const host = this.#world.host(name);
    host.diskDelayMs = meanMs;
    this.after(lastsMs, () => {
      host.diskDelayMs = 1;
    });
  }

  cut(options: { from: string; to: string; link?: number; lastsMs: number }): void {
    this.#world.observeQuorum();
    const links = options.link === undefined ? this.#world.linkNumbers() : [options.link];
    const { from, to } = options;
    for (const link of links) this.#world.network.setCut(from, to, link, true);
    this.after(options.lastsMs, () => {
      for (const link of links) this.#world.network.setCut(from, to, link, false);
      this.#world.observeQuorum();
    });
  }

  clogSome(lastsMs: number): void {
    for (const { from, to, link } of this.#directions()) {
      if (!this.#random.chance(0.3)) continue;
      this.after(this.#random.unit() * lastsMs, () => {
        if (this.isQuietPhase) return;
        this.#world.observeQuorum();
        this.#world.network.quality(from, to, link).clogged = true;
      });
      this.after(lastsMs + this.#random.unit() * lastsMs, () => this.#world.network.unclog(from, to, link));
    }
  }

  degrade(change: Partial<LinkQuality>, lastsMs: number): void {
    for (const { from, to, link } of this.#directions()) {
      if (!this.#random.chance(0.5)) continue;
      const quality = this.#world.network.quality(from, to, link);
      Object.assign(quality, change);
      this.after(lastsMs, () => {
        Object.assign(quality, { loss: 0, duplicate: 0, reorder: 0, meanDelayMs: 0.4 });
      });
    }
  }

  disturbAgents(change: Partial<AgentFaults>, lastsMs: number): void {
    for (const services of this.#world.services.values()) {
      services.faults = { ...services.faults, ...change };
      this.after(lastsMs, () => {
        services.faults = HEALTHY_AGENTS;
      });
    }
  }

  disturbFencing(change: Partial<FenceFaults>, lastsMs: number): void {
    this.#world.fencing.faults = { ...this.#world.fencing.faults, ...change };
    this.after(lastsMs, () => {
      this.#world.fencing.faults = HEALTHY_FENCING;
    });
  }

  #setStandby(node: string, on: boolean): void {
    this.#world.request(
      this.#random.pick(this.hostNames),
      {
        kind: 'attribute',
        node,
        name: 'standby',
        value: on ? 'on' : null,
        lifetime: 'forever',
        origin: 'nemesis',
      },
      () => {},
    );
  }

  *#directions(): Iterable<{ from: string; to: string; link: number }> {
    for (const from of this.hostNames) {
      for (const to of this.hostNames) {
        if (from === to) continue;
        for (const link of this.#world.linkNumbers()) yield { from, to, link };
      }
    }
  }
}
