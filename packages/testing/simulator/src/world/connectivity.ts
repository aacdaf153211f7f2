import type { SimulatedHost } from './host.ts';
import type { SimulatedNetwork } from './network.ts';

/**
 * Returns the hosts that are connected, directly or indirectly, to a majority of their own voter list. `up` maps each
 * host whose daemon runs and is not paused to that list. A CPU-starved host counts as up, even if it never runs at the
 * same instant as another one. Two hosts are connected if some link works in both directions.
 */
function quorateHosts(
  up: ReadonlyMap<string, readonly string[]>,
  connected: (a: string, b: string) => boolean,
): string[] {
  const result: string[] = [];
  const seen = new Set<string>();
  for (const start of up.keys()) {
    if (seen.has(start)) continue;
    const component = [start];
    seen.add(start);
    for (let i = 0; i < component.length; i++) {
      const here = component[i] as string;
      for (const other of up.keys()) {
        if (!seen.has(other) && connected(here, other)) {
          seen.add(other);
          component.push(other);
        }
      }
    }
    for (const host of component) {
      const voters = up.get(host) ?? [];
      if (voters.filter((voter) => component.includes(voter)).length * 2 > voters.length) result.push(host);
    }
  }
  return result;
}

/** Computes which hosts have quorum, caching the result until connectivity, a daemon or a voter list changes. */
export class QuorumTracker {
  readonly #hostList: readonly SimulatedHost[];
  readonly #network: SimulatedNetwork;
  readonly #links: readonly number[];
  #version = -1;
  #voters: readonly (readonly string[] | undefined)[] = [];
  #quorate: readonly string[] = [];

  constructor(options: {
    hosts: ReadonlyMap<string, SimulatedHost>;
    network: SimulatedNetwork;
    links: readonly number[];
  }) {
    this.#hostList = [...options.hosts.values()];
    this.#network = options.network;
    this.#links = options.links;
  }

  hosts(): readonly string[] {
    let version = this.#network.version;
    for (const host of this.#hostList) version += host.version;
    const voters = this.#hostList.map((host) => host.node?.inspect().voters);
    const same = version === this.#version && voters.every((each, at) => each === this.#voters[at]);
    if (same) return this.#quorate;
    this.#version = version;
    this.#voters = voters;
    const up = new Map<string, readonly string[]>();
    for (const host of this.#hostList) {
      if (host.node && (!host.paused || host.starved)) up.set(host.name, host.node.inspect().voters);
    }
    const connected = (a: string, b: string) =>
      this.#links.some((link) => this.#network.isConnected(a, b, link));
    this.#quorate = quorateHosts(up, connected);
    return this.#quorate;
  }
}

/**
 * The worst conditions under which an election must still succeed. `daemonAgeMs` is a minimum uptime that excludes a
 * crash-looping daemon, which is up most of the time.
 */
const WORST = { loss: 0.25, reorder: 0.2, meanDelayMs: 40, diskDelayMs: 200, daemonAgeMs: 1000 };

/** Returns the hosts that have a good, direct, two-way connection to a majority of their voters. */
export function hostsWithMajority(
  hosts: ReadonlyMap<string, SimulatedHost>,
  network: SimulatedNetwork,
  links: readonly number[],
): Set<string> {
  const isFit = (host: SimulatedHost | undefined): host is SimulatedHost =>
    host?.node != null &&
    // A daemon has no voter list, and no links, until its incarnation is on disk.
    host.node.inspect().voters.length > 0 &&
    host.daemonAgeMs >= WORST.daemonAgeMs &&
    !host.paused &&
    !host.starved &&
    host.diskDelayMs <= WORST.diskDelayMs;
  const carries = (from: string, to: string, link: number) => {
    const { cut, clogged, loss, reorder, meanDelayMs } = network.quality(from, to, link);
    const isOpen = !cut && !clogged && loss <= WORST.loss;
    return isOpen && reorder <= WORST.reorder && meanDelayMs <= WORST.meanDelayMs;
  };
  const result = new Set<string>();
  for (const host of hosts.values()) {
    if (!isFit(host)) continue;
    const { name } = host;
    const voters = host.node?.inspect().voters ?? [];
    const reachable = voters.filter(
      (other) =>
        other === name ||
        (isFit(hosts.get(other)) &&
          links.some((link) => carries(name, other, link) && carries(other, name, link))),
    );
    if (reachable.length * 2 > voters.length) result.add(name);
  }
  return result;
}
