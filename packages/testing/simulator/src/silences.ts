import { SILENCE_TOLERANCE_MS } from '@holdfast/protocol';
import type { SeedOptions, SeedResult } from './run-seed.ts';
import { Scenario } from './scenario.ts';
import type { ClusterDesign } from './workload/cluster-design.ts';
import { NO_EXTRAS } from './workload/extras.ts';
import { SeededRandom } from './world/random.ts';
import type { World } from './world/world.ts';

const STREAM = 0x73696c65;
const SHAPES = ['pair', 'pair', 'object', 'witness', 'plain', 'plain', 'learners'] as const;
const FAULTS_PER_RUN = 8;
/** Longer than the tolerance and a watchdog's timeout, so that every consequence of a fault has shown. */
const AFTERMATH_MS = 9000;
/** With its address, one of two voters can probe the other on the network of the device. */
const DEVICE_ADDRESS = {
  id: 'power-address',
  rules: [],
  pairs: [{ id: 'power-ip', name: 'ip', value: '192.0.2.1' }],
};
const CHANGING = new Set(['start', 'stop', 'promote', 'demote', 'migrate_to']);

/**
 * Runs a series of faults that a cluster with the default tolerance must survive unharmed (L10). A real failure
 * follows, from which it must recover in time (L9).
 */
export function runSilences(options: Pick<SeedOptions, 'seed' | 'computePolicy' | 'traceLines'>): SeedResult {
  const { seed, computePolicy, traceLines = 0 } = options;
  const random = new SeededRandom(seed ^ STREAM);
  const shape = random.pick(SHAPES);
  const watchdogMs = random.pick([0, 5000]);
  const hasDevice = watchdogMs === 0 || shape === 'pair' || random.chance(0.5);
  const reshape = (drawn: ClusterDesign): ClusterDesign => ({
    ...drawn,
    resources: drawn.resources.flatMap((each) => {
      if (each.kind !== 'primitive' || each.class !== 'stonith') return each;
      return hasDevice ? { ...each, params: [...each.params, DEVICE_ADDRESS] } : [];
    }),
  });
  const scenario = new Scenario({
    seed,
    computePolicy,
    traceLines,
    design: { shape, fencing: true, hosts: random.pick([3, 3, 5]) },
    extras: { ...NO_EXTRAS, watchdogMs, database: random.chance(0.5) },
    reshape,
  });
  const { world } = scenario;
  if (world.objects) world.objects.isHealthy = true;
  new SilenceSeries(scenario, random).run(hasDevice);
  return scenario.result(seed);
}

/** Injects one harmless fault at a time, and reports every reset, exit and change of a service. */
class SilenceSeries {
  readonly #scenario: Scenario;
  readonly #world: World;
  readonly #random: SeededRandom;
  #timing = { toleranceMs: Number(SILENCE_TOLERANCE_MS.initial), detectionMs: 1000 };
  /** The fault that must have no consequences; undefined during the real failure. */
  #fault: string | undefined;

  constructor(scenario: Scenario, random: SeededRandom) {
    const { world } = scenario;
    this.#scenario = scenario;
    this.#world = world;
    this.#random = random;
    world.resetObserver = {
      fencing: (from, target) => this.#harm(`${from} fences ${target}`),
      watchdogExpired: (host) => this.#harm(`the watchdog resets ${host}`),
      daemonExited: (host, reason) => reason === 'killed' || this.#harm(`the daemon of ${host} exits`),
    };
    for (const [host, services] of world.services) {
      services.behavior = {
        begin: ({ operation, resource }) => {
          if (CHANGING.has(operation)) this.#harm(`${host} runs ${operation} of ${resource}`);
          return undefined;
        },
        execute: () => undefined,
        powerLost: () => undefined,
      };
    }
  }

  run(hasDevice: boolean): void {
    const { design, checkers, network } = this.#world;
    const faults = this.#faults();
    for (let count = 0; count < FAULTS_PER_RUN && checkers.findings.length === 0; count++) {
      const [kind, inject] = this.#random.pick(Object.entries(faults));
      const host = this.#random.chance(0.4) ? this.#leader() : this.#random.pick(design.hostNames);
      const { toleranceMs } = this.#timing;
      const forMs = this.#random.chance(0.5) ? toleranceMs : toleranceMs * this.#random.unit();
      this.#fault = `${kind} (${host}, ${Math.round(forMs)} ms)`;
      this.#world.note(`fault: ${this.#fault}`);
      inject(host, forMs);
      network.heal();
      this.#scenario.run(AFTERMATH_MS + 1000 * this.#random.unit());
      if (!design.hostNames.every((name) => this.#hasLease(name))) this.#harm('a node has no lease');
    }
    this.#fault = undefined;
    if (checkers.findings.length === 0) this.#fail(hasDevice);
  }

  #faults(): Record<string, (host: string, forMs: number) => void> {
    const world = this.#world;
    const { hostNames, roles, linkCount } = world.design;
    const wait = (forMs: number) => this.#scenario.run(forMs);
    const pause = (host: string, forMs: number) => {
      world.host(host).pause();
      wait(forMs);
      world.host(host).resume();
    };
    const cutFor = (isCut: (from: string, to: string) => boolean, forMs: number) => {
      this.#cut(isCut);
      wait(forMs);
    };
    return {
      'paused daemon': pause,
      'paused host': (host, forMs) => {
        this.#cut((from, to) => from === host || to === host);
        pause(host, forMs);
      },
      cut: (host, forMs) => cutFor((from, to) => from === host || to === host, forMs),
      'one-way cut': (host, forMs) => cutFor((from, to) => (forMs % 2 < 1 ? from : to) === host, forMs),
      'cut of all links': (_, forMs) => cutFor(() => true, forMs),
      'killed daemon': (host, forMs) => {
        world.host(host).terminateDaemon('killed', false);
        wait(forMs);
        world.startDaemon(host);
      },
      '20 % loss': (host) => {
        const isAll = this.#random.chance(0.5);
        this.#scenario.lose((from, to) => (isAll || from === host || to === host ? 0.2 : 0));
        wait(30_000);
      },
      'stalled streams': (host) => {
        world.streams?.stalled.add(host);
        wait(15_000);
        world.streams?.stalled.clear();
      },
      'change of the timing': (host) => this.#changeTiming(host),
      ...(linkCount > 1 && { 'lossy link': () => this.#degradeLink() }),
      ...([...roles.values()].filter(({ voter }) => voter).length > 2 && {
        'broken path and a pause': (host, forMs) => {
          const leader = this.#leader();
          const path = [leader, this.#random.pick(hostNames.filter((name) => name !== leader))];
          cutFor((from, to) => path.includes(from) && path.includes(to), 20_000);
          pause(host, forMs);
          wait(AFTERMATH_MS);
        },
      }),
    };
  }

  #changeTiming(via: string): void {
    const timing = {
      toleranceMs: this.#random.pick([5000, 7000]),
      detectionMs: this.#random.pick([300, 1000, 3000]),
    };
    this.#world.request(via, { kind: 'timing', ...timing, origin: 'operator' }, (response) => {
      if (response.ok) this.#timing = timing;
      else this.#harm(`the request fails: ${response.error.message}`);
    });
    this.#expectLeases(8000);
  }

  #degradeLink(): void {
    const { network, design } = this.#world;
    const link = this.#random.pick([0, 1]);
    for (const from of design.hostNames)
      for (const to of design.hostNames) network.quality(from, to, link).loss = 0.1;
    // A shorter lease does not outlast TCP's first retransmission.
    if (this.#timing.detectionMs < 1000) this.#scenario.run(20_000);
    else this.#expectLeases(20_000);
  }

  #expectLeases(forMs: number): void {
    const { hostNames } = this.#world.design;
    for (let passedMs = 0; passedMs < forMs; passedMs += 20) {
      this.#scenario.run(20);
      const host = hostNames.find((name) => !this.#hasLease(name));
      if (host !== undefined) this.#harm(`the lease of ${host} expires`);
    }
  }

  /** Lets a node that runs a service lose power or hang, and checks when the service starts elsewhere. */
  #fail(hasDevice: boolean): void {
    const world = this.#world;
    const { hostNames, exclusive, shape } = world.design;
    const service = exclusive[0] ?? '';
    const runs = (name: string) => world.services.get(name)?.isActive(service) === true;
    const host = hostNames.find(runs) ?? '';
    const isOff = this.#random.chance(0.5);
    world.note(`fault: ${isOff ? 'power loss' : 'hang'} of ${host}`);
    world.broken.add(host);
    world.observeQuorum();
    if (isOff) world.powerOff(host, 'power loss');
    else world.host(host).pause();
    world.fencing.faults = { ...world.fencing.faults, outOfReach: new Set([host]) };
    this.#cut((from, to) => from === host || to === host);
    const { toleranceMs, detectionMs } = this.#timing;
    const silenceMs = isOff && hasDevice ? 0 : toleranceMs + 400 + 0.4 * detectionMs;
    // An election may follow the detection, and the S3 tiebreaker takes turns.
    const fencingMs = Math.max(silenceMs, detectionMs) + detectionMs + (shape === 'object' ? 15_000 : 1500);
    const watchdogMs = hasDevice ? 0 : detectionMs + 2 * (toleranceMs + 5000 + detectionMs);
    const isRecovered = () => hostNames.some((name) => name !== host && runs(name));
    this.#scenario.run(fencingMs + watchdogMs, isRecovered);
    if (world.checkers.findings.length === 0)
      world.checkers.expect(
        isRecovered(),
        'L9-recovery-time',
        `${service} was not recovered from ${host} in time`,
      );
  }

  #cut(isCut: (from: string, to: string) => boolean): void {
    const world = this.#world;
    const { hostNames } = world.design;
    world.observeQuorum();
    for (const from of hostNames)
      for (const to of hostNames.filter((name) => name !== from && isCut(from, name)))
        for (const link of world.linkNumbers()) world.network.setCut(from, to, link, true);
    world.observeQuorum();
  }

  #leader(): string {
    const { hostNames } = this.#world.design;
    return hostNames.find((name) => this.#world.host(name).node?.inspect().role === 'leader') ?? 'n1';
  }

  #hasLease(name: string): boolean {
    return this.#world.host(name).node?.inspect().authority === true;
  }

  #harm(what: string): void {
    if (this.#fault !== undefined) this.#world.checkers.report('L10-tolerance', `${this.#fault}: ${what}`);
  }
}
