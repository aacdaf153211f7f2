import type { Constraint } from '@holdfast/model';
import { DEFAULT_TIMING } from '@holdfast/protocol';
import { checkRecoveryTime, type RecoveryPhases, type RecoveryTime } from './checkers/l9-recovery-time.ts';
import type { SeedOptions, SeedResult } from './run-seed.ts';
import { Scenario } from './scenario.ts';
import { type ClusterDesign, type ClusterTiming, service } from './workload/cluster-design.ts';
import { drawConditions } from './workload/conditions.ts';
import { SeededRandom } from './world/random.ts';
import type { World } from './world/world.ts';

const FAST_TIMING: ClusterTiming = { heartbeatIntervalMs: 60, detectionTimeoutMs: 300 };
const FAILURES = ['power cut', 'killed daemon', 'partition'] as const;
type Failure = (typeof FAILURES)[number];

/** Which node fails. `again`: the one that has just rejoined. */
type Victim = RecoveryTime['role'] | 'again';
/** The failures of a run. Six repetitions are the most that do not count as a reboot loop. */
const SERIES: readonly Victim[] = [
  'follower',
  ...Array.from({ length: 6 }, (): Victim => 'again'),
  'leader',
  'again',
  'follower',
  'leader',
];

/** Time after which a step of the recovery or of the rejoining counts as never happening, in milliseconds. */
const TIMEOUT_MS = 30_000;
/** Duration of agent runs and mean duration of fence agent runs, in milliseconds. They must delay no transition. */
const AGENT_MS = 1;
/** Separates this file's random sequence from that of the scenario. */
const STREAM = 0x706c6169;

/**
 * Runs a series of plain failures on an otherwise healthy cluster, and checks the time of each recovery (L9). Any four
 * consecutive seeds cover three and five voters, each with the default and with a sub-second detection timeout.
 */
export function runPlainFailures(
  options: Pick<SeedOptions, 'seed' | 'computePolicy' | 'traceLines'>,
): SeedResult {
  const { seed, computePolicy, traceLines = 0 } = options;
  const timing = seed % 4 < 2 ? DEFAULT_TIMING : FAST_TIMING;
  const scenario = new Scenario({
    seed,
    computePolicy,
    traceLines,
    // The limits are exact only without a tolerance. `runSilences` measures the recovery with one.
    design: {
      shape: 'plain',
      hosts: seed % 2 === 0 ? 3 : 5,
      fencing: true,
      ...drawConditions(seed),
      toleranceMs: 0,
    },
    reshape: (drawn) => ({ ...withServicePerHost(drawn), timing }),
  });
  const recoveries = new FailureSeries(scenario, new SeededRandom(seed ^ STREAM)).run();
  const { world } = scenario;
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
    recoveries,
  };
}

function serviceOn(host: string): string {
  return `home-${host}`;
}

/** Gives each host one independent service that prefers it, so that every failure leaves one start to wait for. */
function withServicePerHost(drawn: ClusterDesign): ClusterDesign {
  const exclusive = drawn.hostNames.map(serviceOn);
  const devices = drawn.resources.filter((each) => each.kind === 'primitive' && each.class === 'stonith');
  const constraints = drawn.hostNames.map((node): Constraint => {
    const resource = serviceOn(node);
    return { kind: 'location', id: `${resource}-prefers`, resource, node, score: '100', sets: [], rules: [] };
  });
  const resources = [...exclusive.map((id) => service(id, 10)), ...devices];
  return { ...drawn, resources, constraints, exclusive, dependencies: new Map() };
}

/** Fails one node at a time, measures the recovery, and lets the node rejoin before the next failure. */
class FailureSeries {
  readonly #scenario: Scenario;
  readonly #world: World;
  readonly #random: SeededRandom;
  /** The nodes for which the fence device was called, and the services whose start began, since the last failure. */
  readonly #fenced = new Set<string>();
  readonly #started = new Set<string>();

  constructor(scenario: Scenario, random: SeededRandom) {
    const { world } = scenario;
    this.#scenario = scenario;
    this.#world = world;
    this.#random = random;
    world.fencing.faults = { ...world.fencing.faults, meanDelayMs: AGENT_MS };
    world.faultHooks = {
      appended: () => undefined,
      fencingStarted: (target) => {
        this.#fenced.add(target);
      },
    };
    for (const services of world.services.values()) {
      services.behavior = {
        begin: ({ operation, resource }) => {
          if (operation === 'start') this.#started.add(resource);
          return AGENT_MS;
        },
        execute: () => undefined,
        powerLost: () => undefined,
      };
    }
  }

  /** Runs the series up to the first finding, and returns the measurements. */
  run(): RecoveryTime[] {
    const world = this.#world;
    const { hostNames, timing = DEFAULT_TIMING } = world.design;
    const recoveries: RecoveryTime[] = [];
    let name = '';
    for (const victim of SERIES) {
      if (!this.#settle()) break;
      const leader = hostNames.find((each) => world.host(each).node?.inspect().role === 'leader') ?? '';
      if (victim === 'leader') name = leader;
      if (victim === 'follower') name = this.#random.pick(hostNames.filter((each) => each !== leader));
      const role = name === leader ? 'leader' : 'follower';
      const failure = this.#random.pick(FAILURES);
      this.#fail(name, failure);
      const phases = this.#measure(name);
      // Another checker's finding stops the clock, so the measurement means nothing.
      if (world.checkers.findings.length > 0) break;
      const measured: RecoveryTime = { ...phases, role, detectionMs: timing.detectionTimeoutMs };
      recoveries.push(measured);
      checkRecoveryTime(world, `failure ${recoveries.length}, ${failure} of the ${role} ${name}`, measured);
      if (world.checkers.findings.length > 0) break;
      this.#repair(name);
    }
    return recoveries;
  }

  /** Waits until every node votes and runs its service, and then for 1 to 3 s. Returns false after a finding. */
  #settle(): boolean {
    const { design, services, checkers } = this.#world;
    const isBack = (name: string) =>
      services.get(name)?.isActive(serviceOn(name)) === true &&
      this.#world.host(name).node?.inspect().voters.length === design.hostNames.length;
    const tookMs = this.#timeUntil(() => design.hostNames.every(isBack));
    if (checkers.findings.length === 0)
      checkers.expect(tookMs <= TIMEOUT_MS, 'L1-settles', 'a node did not get its vote and its service back');
    this.#scenario.run(1000 + 2000 * this.#random.unit());
    return checkers.findings.length === 0;
  }

  #fail(name: string, failure: Failure): void {
    const world = this.#world;
    world.note(`fault: ${failure} of ${name}`);
    this.#fenced.clear();
    this.#started.clear();
    // Boots and daemon restarts that earlier failures have scheduled must not bring the node back.
    world.broken.add(name);
    world.stopped.add(name);
    world.observeQuorum();
    if (failure === 'power cut') world.powerOff(name, 'power loss');
    else if (failure === 'killed daemon') world.host(name).terminateDaemon('killed', false);
    else this.#isolate(name);
    world.observeQuorum();
  }

  #isolate(name: string): void {
    const { design, network } = this.#world;
    for (const other of design.hostNames.filter((each) => each !== name)) {
      for (const link of this.#world.linkNumbers()) {
        network.setCut(name, other, link, true);
        network.setCut(other, name, link, true);
      }
    }
  }

  #measure(name: string): RecoveryPhases {
    const { fencing } = this.#world;
    const { executed } = fencing;
    const fenceMs = this.#timeUntil(() => this.#fenced.has(name));
    // The device responds at the instant at which it cuts the power.
    this.#timeUntil(() => fencing.executed > executed);
    return { fenceMs, startMs: this.#timeUntil(() => this.#started.has(serviceOn(name))) };
  }

  #repair(name: string): void {
    const world = this.#world;
    this.#scenario.run(500 + 1500 * this.#random.unit());
    world.network.heal();
    world.broken.delete(name);
    world.boot(name);
  }

  /** Runs until the condition holds, and returns how long that took, or Infinity if it never did. */
  #timeUntil(isDone: () => boolean): number {
    const sinceMs = this.#scenario.nowMs;
    this.#scenario.run(TIMEOUT_MS, isDone);
    return isDone() ? this.#scenario.nowMs - sinceMs : Number.POSITIVE_INFINITY;
  }
}
