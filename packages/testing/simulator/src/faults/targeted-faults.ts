import type { StoredEntry } from '@holdfast/ports';
import { FEATURE_LEVEL } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { FaultHooks } from '../world/fault-hooks.ts';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import type { WorldFaultTarget } from './world-fault-target.ts';

/** Mean time between two faults that are not triggered by an event, in milliseconds. */
const MEAN_PAUSE_MS = 30_000;
/** Minimum time between two node upgrades, and the mean extra time, in milliseconds. */
const UPGRADE_MS = 10_000;
/** Minimum time between two restarts of the network switch, and the mean extra time, in milliseconds. */
const RESTART_MS = 120_000;
const STREAM = 0x61696d65;
const SWITCH_STREAM = 0x706f7274;

/**
 * Injects faults that random timing rarely produces: killing or pausing the leader, or killing the chosen node, between
 * the grant of a start and its command; two concurrent changes to one resource during fencing; links that fail in turn
 * or lose messages in one direction; two simultaneous node replacements; a rolling upgrade; and a restart of the only
 * network switch, whose ports return one by one.
 */
export class TargetedFaults implements FaultHooks {
  readonly #world: World;
  readonly #target: WorldFaultTarget;
  readonly #random: SeededRandom;
  readonly #switchRandom: SeededRandom;
  #untilMs = 0;

  constructor(world: World, target: WorldFaultTarget, seed: number) {
    this.#world = world;
    this.#target = target;
    this.#random = new SeededRandom(seed ^ STREAM);
    this.#switchRandom = new SeededRandom(seed ^ SWITCH_STREAM);
  }

  /** Makes a third of all clusters start at the previous feature level. Call before the hosts boot. */
  prepare(): void {
    if (!this.#random.chance(0.33)) return;
    for (const host of this.#world.hosts.values()) host.featureLevel = FEATURE_LEVEL - 1;
  }

  start(untilMs: number): void {
    this.#untilMs = untilMs;
    this.#world.faultHooks = this;
    this.#next();
    this.#upgrade([...this.#world.hosts.keys()]);
    this.#nextRestart();
  }

  /** May inject a fault when a leader has appended a start grant to its log but not yet replicated it. */
  appended(name: string, entries: readonly StoredEntry[]): void {
    const { queue } = this.#world;
    const holder = entries.flatMap(grantedTo)[0];
    if (holder === undefined || queue.nowMs >= this.#untilMs) return;
    if (this.#world.host(name).node?.inspect().role !== 'leader' || !this.#random.chance(0.1)) return;
    const kind = this.#random.pick(['pause', 'end', 'endHolder'] as const);
    const lastsMs = this.#random.pick([900, 1500, 5000, 30_000]);
    queue.after(this.#random.unit() * 6, () => {
      this.#world.note(`fault: ${kind} between grant and start, ${name} leads, ${holder} is to start`);
      if (kind === 'pause') this.#target.pause(name, lastsMs);
      else this.#target.killDaemon(kind === 'end' ? name : holder, 200);
    });
  }

  /** May inject concurrent configuration changes while a node is being fenced. */
  fencingStarted(name: string): void {
    const { queue } = this.#world;
    if (queue.nowMs >= this.#untilMs || !this.#random.chance(0.5)) return;
    queue.after(this.#random.unit() * 1000, () => {
      this.#world.note(`fault: two operators change things while ${name} is fenced`);
      this.#target.admin.changeParametersTwice();
    });
  }

  #next(): void {
    const { queue } = this.#world;
    queue.after(this.#random.exponential(MEAN_PAUSE_MS), () => {
      if (queue.nowMs >= this.#untilMs) return;
      const kind = this.#random.pick(['links', 'oneWayLoss', 'replace'] as const);
      if (kind === 'links') this.#failLinksSequentially();
      else if (kind === 'oneWayLoss') this.#loseOneWay();
      else this.#replaceTwo();
      this.#next();
    });
  }

  #nextRestart(): void {
    const { queue } = this.#world;
    queue.after(RESTART_MS + this.#switchRandom.exponential(RESTART_MS), () => {
      if (queue.nowMs >= this.#untilMs) return;
      this.#restartSwitch();
      this.#nextRestart();
    });
  }

  /** Cuts every pair of hosts, and often the fence device too, until both of their switch ports are back. */
  #restartSwitch(): void {
    const { hostNames } = this.#world.design;
    const random = this.#switchRandom;
    const outageMs = 1000 + random.exponential(8000);
    const backMs = () => outageMs + random.unit() * 3000;
    const ports = hostNames.map((name) => ({ name, lastsMs: backMs() }));
    this.#world.note('fault: the switch restarts');
    for (const from of ports)
      for (const to of ports) {
        const lastsMs = Math.max(from.lastsMs, to.lastsMs);
        if (from !== to) this.#target.cut({ from: from.name, to: to.name, lastsMs });
      }
    if (random.chance(0.5)) this.#target.disturbFencing({ outOfReach: new Set(hostNames) }, backMs());
  }

  /** Cuts each link between all hosts in turn, at about the time that the previous one recovers. */
  #failLinksSequentially(): void {
    const { queue, design } = this.#world;
    const lastsMs = 500 + this.#random.exponential(5000);
    const gapMs = this.#random.pick([-100, 0, 50, 500]);
    this.#world.note('fault: links fail in turn');
    for (let turn = 0; turn < 3; turn++) {
      const link = turn % design.linkCount;
      queue.after(turn * (lastsMs + gapMs), () => {
        if (this.#target.isQuietPhase) return;
        for (const from of design.hostNames)
          for (const to of design.hostNames) if (from !== to) this.#target.cut({ from, to, link, lastsMs });
      });
    }
  }

  /** Drops a share of one host's outgoing messages, to one peer or to all. */
  #loseOneWay(): void {
    const { design, network, queue } = this.#world;
    const [from = '', ...others] = this.#random.shuffled(design.hostNames);
    const receivers = this.#random.chance(0.5) ? others : others.slice(0, 1);
    const loss = this.#random.pick([0.3, 0.6, 0.9]);
    const lastsMs = 2000 + this.#random.exponential(15_000);
    this.#world.note(`fault: of what ${from} says to ${receivers.join()} ${loss * 100} % are lost`);
    for (const to of receivers)
      for (const link of this.#world.linkNumbers()) {
        const quality = network.quality(from, to, link);
        quality.loss = loss;
        queue.after(lastsMs, () => {
          quality.loss = 0;
        });
      }
  }

  /** Removes and rejoins two nodes at overlapping times. */
  #replaceTwo(): void {
    const names = this.#world.design.hostNames.filter((name) => !this.#world.design.roles.get(name)?.witness);
    const [one = '', other = ''] = this.#random.shuffled(names);
    this.#target.replaceTwo(one, other, this.#random.unit() * 3000);
  }

  #upgrade([name, ...rest]: readonly string[]): void {
    const { queue } = this.#world;
    const host = name === undefined ? undefined : this.#world.host(name);
    if (host?.featureLevel === undefined) return;
    queue.after(UPGRADE_MS + this.#random.exponential(UPGRADE_MS), () => {
      this.#world.note(`fault: ${host.name} is upgraded`);
      host.featureLevel = undefined;
      this.#target.killDaemon(host.name, 500);
      this.#upgrade(rest);
    });
  }
}

function grantedTo({ kind, payload }: StoredEntry): string[] {
  if (kind !== 'command') return [];
  const { commands } = payload as { readonly commands: readonly ReplicatedCommand[] };
  return commands.flatMap((each) => (each.kind === 'grant' ? each.holdings.map(({ node }) => node) : []));
}
