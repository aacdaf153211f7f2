import { lossOf } from '@holdfast/health';
import { forecastLoss } from '@holdfast/in-memory-cluster';
import type { ClusterInformation } from '@holdfast/model';
import type { LossForecast, LostService } from '@holdfast/protocol';
import { Scenario, SeededRandom } from '@holdfast/simulator';
import { nodeLossForecast } from '@holdfast/what-if';
import { computePolicy } from '../compute-policy.ts';
import { constrainDesign } from './constrained-design.ts';

/** How long a lost node stays down, enough for the others to start all possible recovery. Milliseconds. */
const DOWNTIME_MS = 45_000;
/** Time for a node to rejoin and for the resources to return to their final placement. Milliseconds. */
const SETTLE_MS = 30_000;
const MAX_WAIT_MS = 120_000;
/** Separates this file's random sequence from that of the scenario. */
const STREAM = 0x6c6f7373;

/** The forecast and the actual outcome of one node loss, as comparable strings. */
export interface Loss {
  readonly member: string;
  /** True if the forecast says that fencing of the node cannot be confirmed. */
  readonly unproven: boolean;
  readonly forecast: string;
  /** The forecast that the command line computes from the same state as the leader. */
  readonly asked: string;
  readonly outcome: string;
}

export interface Losses {
  readonly losses: readonly Loss[];
  /** The findings of the simulator's checkers, and any loss that could not be tested. */
  readonly findings: readonly string[];
  readonly story: readonly string[];
}

/**
 * Generates a cluster and powers off each node in turn. Each node rejoins before the next is lost.
 *
 * @param outOfReach the nodes that cannot reach the fence device
 */
export function loseEachNode(seed: number, traceLines = 0, outOfReach: readonly string[] = []): Losses {
  const random = new SeededRandom(seed ^ STREAM);
  let present: ClusterInformation | undefined;
  const run = new Scenario({
    seed,
    computePolicy,
    computeForecast: (input, lost) => {
      if (lost === null) present = input;
      return forecastLoss(input, lost);
    },
    traceLines,
    outOfReach: new Set(outOfReach),
    design: {},
    extras: { slow: 0, lifelike: false, watchdogMs: random.pick([0, 0, 3000]), database: random.chance(0.5) },
    reshape: (drawn) => constrainDesign(drawn, random),
  });
  const { world } = run;
  const losses: Loss[] = [];
  const findings: string[] = [];
  prepare(run, random);
  for (const member of world.design.hostNames) {
    const known = forecastOf(run)?.find((each) => each.member === member);
    if (!known || !present) {
      findings.push(`nothing is forecast for ${member}`);
      break;
    }
    const { quorum, proof: confirmation, stops } = known;
    const asked = quorum && confirmation ? nodeLossForecast(present)(member) : stops;
    const before = activeIn(run);
    world.note(`${member} breaks; forecast: ${lossOf(known)}`);
    world.broken.add(member);
    world.powerOff(member, 'it breaks');
    run.run(DOWNTIME_MS);
    const isLed = leaderOf(run) !== undefined;
    if (isLed) forecastOf(run);
    const after = activeIn(run);
    const gone = [...before].filter((each) => !after.has(each));
    losses.push({
      member,
      unproven: !confirmation,
      forecast: describeLoss(member, quorum, stops),
      asked: describeLoss(member, quorum, asked),
      outcome: describeLoss(member, isLed, gone.map(serviceOf)),
    });
    world.broken.delete(member);
    world.boot(member);
    run.run(SETTLE_MS);
  }
  findings.push(...world.checkers.findings.map(({ checker, message }) => `${checker}: ${message}`));
  return { losses, findings, story: world.trace.lines() };
}

/** Describes a loss without the reasons, which only a forecast has. */
function describeLoss(member: string, quorum: boolean, stops: readonly LostService[]): string {
  const gone = new Set(stops.filter(({ unpromoted }) => !unpromoted).map(({ resource }) => resource));
  const named = stops
    .filter(({ resource, unpromoted }) => !(unpromoted && gone.has(resource)))
    .map(({ resource, unpromoted }): LostService => ({ resource, ...(unpromoted ? { unpromoted } : {}) }))
    .sort((a, b) => a.resource.localeCompare(b.resource));
  const all = quorum ? named.map(({ resource }) => resource).join(' ') : '';
  return `${lossOf({ member, quorum, proof: true, stops: named })} ${all}`.trim();
}

function serviceOf(name: string): LostService {
  const [resource = name, role] = name.split('#');
  return role === undefined ? { resource } : { resource, unpromoted: true };
}

/**
 * Randomly adds earlier problems: a service failure, which may ban its node permanently; a missing agent, which the
 * probes after a daemon restart discover; and a node in standby.
 */
function prepare(run: Scenario, random: SeededRandom): void {
  const { design, services } = run.world;
  const resource = random.pick(design.exclusive);
  const [first = ''] = design.hostNames;
  if (random.chance(0.5)) {
    for (const each of services.values()) if (each.crash(resource)) break;
    run.run(40_000);
  }
  if (random.chance(0.3)) {
    const without = random.pick([...services].filter(([, each]) => !each.isActive(resource)));
    without[1].uninstalled.add(resource);
    run.world.host(without[0]).terminateDaemon('killed', false);
    run.world.queue.after(200, () => run.world.startDaemon(without[0]));
  }
  if (random.chance(0.2)) {
    const node = random.pick(design.hostNames);
    const standby = { node, name: 'standby', value: 'on', lifetime: 'forever' } as const;
    run.world.request(first, { kind: 'attribute', ...standby, origin: 'operator' }, () => undefined);
  }
  run.run(20_000);
}

/** Waits until the leader has a forecast for every node that is powered on, and returns it. */
function forecastOf(run: Scenario): readonly LossForecast[] | undefined {
  const all = run.world.design.hostNames.filter((name) => run.world.isOn(name)).length;
  const latest = () => leaderOf(run)?.node?.status()?.forecast;
  run.run(MAX_WAIT_MS, () => latest()?.length === all);
  return latest();
}

function leaderOf({ world }: Scenario) {
  return [...world.hosts.values()].find((host) => host.node?.inspect().role === 'leader');
}

function activeIn({ world }: Scenario): ReadonlySet<string> {
  return new Set([...world.services.values()].flatMap((services) => services.activeResources()));
}
