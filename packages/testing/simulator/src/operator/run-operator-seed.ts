import type { ClusterInformation, Configuration } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';
import { ResetCauseChecker } from '../checkers/l6-reset-cause.ts';
import { StopCauseChecker } from '../checkers/l6-stop-cause.ts';
import { StatusTruthChecker } from '../checkers/l7-status-truth.ts';
import { AdviceChecker, type RecoveryGuard } from '../checkers/l8-advice.ts';
import { TicketChecker } from '../checkers/s1-ticket.ts';
import { DlmWorkload } from '../dlm/dlm-workload.ts';
import type { SeedResult } from '../run-seed.ts';
import { Bootstrap } from '../workload/bootstrap.ts';
import { type Conditions, drawConditions } from '../workload/conditions.ts';
import { CounterClient } from '../workload/counter-client.ts';
import { NO_EXTRAS } from '../workload/extras.ts';
import { FinalReads } from '../workload/final-reads.ts';
import { ObjectStore } from '../world/object-store.ts';
import { SeededRandom } from '../world/random.ts';
import { World } from '../world/world.ts';
import { withActionsByHand } from './actions-by-hand.ts';
import { allowStopOf } from './commands.ts';
import { Episode } from './episode.ts';
import { assignedPair } from './event-odds.ts';
import { PROCEDURES } from './procedures.ts';
import { recover, tidyUp } from './recovery.ts';
import { type Script, spawn, waitFor } from './script.ts';
import { type CommandVerdicts, Site } from './site.ts';
import { SiteAgents } from './site-agents.ts';
import { drawSiteDesign, drawTiming, FOREIGN_MACHINE, TICKET_SERVICE, WATCHDOG_MS } from './site-design.ts';
import { changeVotes } from './vote-change.ts';

export interface OperatorSeedOptions {
  readonly seed: number;
  readonly computePolicy: (input: ClusterInformation) => PolicyAnswer;
  readonly guardRecovery: RecoveryGuard;
  readonly verdicts: CommandVerdicts;
  /** Whether the hosts run the DLM controller, mount cluster filesystems and take POSIX locks. Default false. */
  readonly dlm?: boolean;
  /** The tolerance and the network. Default: drawn from the seed. */
  readonly conditions?: Conditions;
  /** Number of trace lines to keep. Default 0. */
  readonly traceLines?: number;
}

const STREAM = 0x6f706572;
const EPISODES = 4;
const OBSERVATION_MS = 250;
const MAX_RUN_MS = 3_600_000;
/** Longer than a daemon waits for the response to a request that was lost. */
const DLM_SETTLING_MS = 30_000;

function createSite({
  seed,
  computePolicy,
  verdicts,
  dlm = false,
  conditions = drawConditions(seed),
  traceLines = 0,
}: OperatorSeedOptions): Site {
  const random = new SeededRandom(seed ^ STREAM);
  const design = drawSiteDesign(random.fork(), assignedPair(seed).needs, dlm);
  const { features, cluster } = design;
  const watchdogMs = features.has('watchdog') ? WATCHDOG_MS : 0;
  const world = new World({
    random: random.fork(),
    design: { ...cluster, ...conditions },
    computePolicy,
    codec: random.chance(0.1),
    traceLines,
    extras: { ...NO_EXTRAS, lifelike: true, watchdogMs, dlm },
    keepsCleanExits: true,
  });
  world.objects = new ObjectStore(world.queue, random.fork());
  world.objects.isHealthy = true;
  // Most non-atomic object stores pass the health check, and show their race only when they stall.
  world.objects.isAtomic = !(features.has('non-atomic store') && random.chance(0.3));
  world.note(`features: ${[...features].join(', ')}`);
  if (features.has('unequal timing'))
    for (const host of cluster.hostNames) world.timings.set(host, drawTiming(random));
  return new Site(world, design, random.fork(), verdicts);
}

/** Updates the expected ticket state. A grant must last while any admitted daemon runs, and is lost in a blackout. */
function observeTicket(site: Site, resets: ResetCauseChecker): void {
  if (resets.hasAdmittedDaemon) return;
  if (!site.hosts.some((host) => site.world.isOn(host))) site.ticket = 'revoked';
  else if (site.ticket === 'granted') site.ticket = 'unknown';
  allowStopOf(site, TICKET_SERVICE);
}

/** Connects the checkers to the world and lets them observe it for the rest of the run. */
function* observe(site: Site, stops: StopCauseChecker): Script {
  const resets = new ResetCauseChecker(site);
  const status = new StatusTruthChecker(site);
  const ticket = new TicketChecker(site);
  site.world.resetObserver = resets;
  const incoming = new Set<string>();
  for (const [host, services] of site.world.services) {
    services.behavior = new SiteAgents(site, host, { observer: stops, incoming });
    services.uninstalled.add(FOREIGN_MACHINE);
  }
  for (let round = 0; ; round++) {
    for (const each of [site, resets, stops, ticket]) each.observe();
    observeTicket(site, resets);
    if (round % 4 === 0) status.observe();
    yield OBSERVATION_MS;
  }
}

function startWrites({ world, random, hosts }: Site): CounterClient {
  const writer = new CounterClient({
    name: 'a',
    access: {
      hostNames: hosts,
      after: (delayMs, action) => world.queue.after(delayMs, action),
      nowMs: () => world.queue.nowMs,
      request: (host, request, onResponse) => world.request(host, request, onResponse),
    },
    random: random.fork(),
    writes: world.checkers.writes,
    meanPauseMs: 8000,
  });
  writer.start();
  return writer;
}

/** Checks that the DLM completes all work once the cluster has settled, before the next episode can hide a hang. */
function* settleDlm({ world }: Site, workload: DlmWorkload): Script {
  const { dlm } = world.checkers;
  workload.isWindingDown = true;
  yield* waitFor(() => dlm.unfinished().length === 0, DLM_SETTLING_MS);
  dlm.checkFinished();
  workload.isWindingDown = false;
}

function* operate(site: Site, { seed, guardRecovery }: OperatorSeedOptions): Script {
  const { world } = site;
  const stops = new StopCauseChecker(site);
  const advice = new AdviceChecker(site, guardRecovery);
  const bootstrap = new Bootstrap(world);
  bootstrap.start();
  if (!(yield* waitFor(() => bootstrap.done, 60_000))) {
    world.checkers.report('L1-settles', 'the cluster did not come up in a minute');
    return;
  }
  site.causes.affectsAll = true;
  spawn(world.queue, observe(site, stops));
  const writer = startWrites(site);
  const dlm = world.extras.dlm ? new DlmWorkload(world, seed) : undefined;
  dlm?.start();
  const versions: Configuration[] = [];
  yield* recover(site, advice);
  for (let count = 0; count < EPISODES; count++) {
    yield* tidyUp(site);
    yield* recover(site, advice);
    site.causes.clear();
    stops.settled();
    const configuration = site.configuration();
    if (configuration) versions.push(configuration);
    yield* new Episode(site, versions).run(
      PROCEDURES,
      count === EPISODES - 1 ? assignedPair(seed) : undefined,
    );
    yield* recover(site, advice);
    if (dlm) yield* settleDlm(site, dlm);
  }
  // These episodes come last, so that they do not change the course of the others.
  yield* tidyUp(site);
  yield* recover(site, advice);
  site.causes.clear();
  stops.settled();
  if (seed % 3 === 0) yield* changeVotes(site, advice);
  else {
    yield* withActionsByHand(site, new Episode(site, versions).run(PROCEDURES));
    yield* recover(site, advice);
  }
  writer.stop();
  const reads = new FinalReads(world);
  reads.start();
  yield 1000;
  reads.check();
}

/** Runs one seed in which an operator works on the cluster while faults are timed to disrupt that work. */
export function runOperatorSeed(options: OperatorSeedOptions): SeedResult {
  const site = createSite(options);
  const { world } = site;
  const { checkers } = world;
  const run = spawn(world.queue, operate(site, options));
  const isOver = () => checkers.findings.length > 0 || run.isDone();
  world.queue.runUntil(MAX_RUN_MS, isOver);
  if (!isOver()) checkers.report('L4-answers', 'the run did not end within an hour');
  return {
    seed: options.seed,
    findings: checkers.findings,
    shape: world.design.shape,
    faults: [],
    events: world.queue.executed,
    simulatedMs: world.queue.nowMs,
    computations: world.computations,
    elections: checkers.leaders.elections,
    fencings: world.fencing.executed,
    acknowledgedWrites: checkers.writes.acknowledgements,
    digest: world.trace.digest,
    trace: world.trace.lines(),
    coverage: [...site.coverage.pairs],
    ...(options.dlm ? { dlm: checkers.dlm.counts } : {}),
  };
}
