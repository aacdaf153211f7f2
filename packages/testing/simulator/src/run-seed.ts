import type { ClusterInformation } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';
import type { Finding } from './checkers/finding.ts';
import { checkSettled } from './checkers/l1-settles.ts';
import type { RecoveryTime } from './checkers/l9-recovery-time.ts';
import { watchAvailability } from './checkers/l11-availability.ts';
import type { DlmCounts } from './checkers/s26-dlm.ts';
import { DlmWorkload } from './dlm/dlm-workload.ts';
import { AgentChurn } from './faults/agent-churn.ts';
import { ChangeChurn } from './faults/change-churn.ts';
import { ExtraChurn } from './faults/extra-churn.ts';
import { drawFaultSet, type FaultKind, type FaultSet } from './faults/fault-set.ts';
import { HungClients } from './faults/hung-clients.ts';
import { Nemesis } from './faults/nemesis.ts';
import { TargetedFaults } from './faults/targeted-faults.ts';
import { startTimingChurn } from './faults/timing-churn.ts';
import { startVoteChurn } from './faults/vote-churn.ts';
import { WorldFaultTarget } from './faults/world-fault-target.ts';
import { useRealisticTimes } from './workload/agent-times.ts';
import { EXCUSES, startClientNetwork, withAvailableResources } from './workload/available-resources.ts';
import { Bootstrap } from './workload/bootstrap.ts';
import { startBusyPeriods, withNotifications } from './workload/busy-periods.ts';
import { type ClusterDesign, drawClusterDesign, type FixedDesign } from './workload/cluster-design.ts';
import { type ClusterShape, survives } from './workload/cluster-shape.ts';
import { drawConditions } from './workload/conditions.ts';
import { CounterClient } from './workload/counter-client.ts';
import { drawExtras, NO_EXTRAS, withExtras } from './workload/extras.ts';
import { FinalReads } from './workload/final-reads.ts';
import { stopRemovedResources, withSettings } from './workload/settings.ts';
import { StatusReader } from './workload/status-reader.ts';
import { SeededRandom } from './world/random.ts';
import { HEALTHY_AGENTS } from './world/services.ts';
import { World } from './world/world.ts';

export interface SeedOptions {
  readonly seed: number;
  readonly computePolicy: (input: ClusterInformation) => PolicyAnswer;
  /** Duration in virtual minutes, including the final quiet phase. Default 10. */
  readonly minutes?: number;
  /** Parts of the cluster that are not drawn from the seed. Default: none. */
  readonly design?: FixedDesign;
  /** Whether to inject every kind of fault instead of a random subset. Default false. */
  readonly allFaults?: boolean;
  /** Fault kinds to inject instead of a random subset. */
  readonly faults?: readonly FaultKind[];
  /** Whether to add `Extras`: slow and cancellable agents, virtual machines and watchdogs. Default false. */
  readonly wide?: boolean;
  /** Whether agents are temporarily uninstalled and `allow-migrate` is toggled. Default false. */
  readonly byHand?: boolean;
  /** Whether operators create, change, rename and delete running resources. Default false. */
  readonly changing?: boolean;
  /** Whether to also inject faults timed for the worst moment. Default false. */
  readonly aimed?: boolean;
  /** Whether clients abandon staged changes and never read responses. Default false. */
  readonly hanging?: boolean;
  /** Whether the hosts run the DLM controller, mount cluster filesystems and take POSIX locks. Default false. */
  readonly dlm?: boolean;
  /** Whether operators change the tolerance and the detection timeout. Default false. */
  readonly retiming?: boolean;
  /** Whether operations have delays, and `shutdown-lock` and `stop-removed-resources` are drawn. Default false. */
  readonly settings?: boolean;
  /** Whether some resources prefer availability. One seed in four is then a pair without fencing. Default false. */
  readonly available?: boolean;
  /** Whether clones have notifications, and routine requests arrive steadily at times. Default false. */
  readonly busy?: boolean;
  /** Whether messages (a sample of the frequent ones) and disk writes are serialized. Default: one seed in ten. */
  readonly codec?: boolean;
  /** Number of trace lines to keep for a failing seed. Default 0. */
  readonly traceLines?: number;
}

export interface SeedResult {
  readonly seed: number;
  readonly findings: readonly Finding[];
  readonly shape: ClusterShape;
  readonly faults: readonly FaultKind[];
  readonly events: number;
  readonly simulatedMs: number;
  readonly computations: number;
  readonly elections: number;
  readonly fencings: number;
  readonly acknowledgedWrites: number;
  /** Hash of the run, which is equal for two runs with the same seed and code. */
  readonly digest: number;
  readonly trace: readonly string[];
  /** Pairs of feature and event that the run has exercised. Only operator runs record them. */
  readonly coverage?: readonly string[];
  /** Only runs with the DLM have these counts. */
  readonly dlm?: DlmCounts;
  /** Only runs of plain failures measure these. */
  readonly recoveries?: readonly RecoveryTime[];
}

const QUIET_MS = 120_000;
const SETUP_MS = 60_000;

/** Runs one seed: starts a cluster, injects faults, waits through a quiet phase and checks the final state. */
export function runSeed(options: SeedOptions): SeedResult {
  const random = new SeededRandom(options.seed);
  const bare =
    options.available && options.seed % 4 === 0 ? ({ shape: 'pair', fencing: false } as const) : {};
  const drawn = drawClusterDesign(random.fork(), {
    ...drawConditions(options.seed),
    ...bare,
    ...options.design,
  });
  const wide = options.wide ? drawExtras(options.seed, drawn) : undefined;
  const extras = { ...(wide?.extras ?? NO_EXTRAS), dlm: options.dlm ?? false };
  const plain = withExtras(drawn, extras);
  const tuned = options.settings ? withSettings(plain, options.seed) : plain;
  const notified = options.busy ? withNotifications(tuned) : tuned;
  const design = options.available ? withAvailableResources(notified, options.seed) : notified;
  const checksAvailability = options.available && extras.slow === 0 && options.seed % 3 !== 0;
  const drawnCodec = random.chance(0.1);
  const world = new World({
    random: random.fork(),
    design,
    computePolicy: options.computePolicy,
    codec: options.codec ?? drawnCodec,
    traceLines: options.traceLines ?? 0,
    extras,
  });
  const faults = drawFaultSet(random.fork(), {
    all: options.allFaults ?? false,
    ...(options.faults ? { only: options.faults } : {}),
    survives: (kind) => survives(design.shape, kind) && !(checksAvailability && EXCUSES.includes(kind)),
  });
  const target = new WorldFaultTarget(world, random.fork());
  const nemesis = new Nemesis({ world: target, random: random.fork(), faults });
  const operators = ['a', 'b'].map(
    (name) =>
      new CounterClient({
        name,
        access: {
          hostNames: design.hostNames,
          after: (delayMs, action) => world.queue.after(delayMs, action),
          nowMs: () => world.queue.nowMs,
          request: (host, request, onResponse) => world.request(host, request, onResponse),
        },
        random: random.fork(),
        writes: world.checkers.writes,
        meanPauseMs: 5000,
      }),
  );
  const statusReader = new StatusReader(world, random.fork());
  const endMs = (options.minutes ?? 10) * 60_000;
  const halt = () => world.checkers.findings.length > 0;
  // Targeted faults kill and pause daemons, which unsafe recovery is not designed to survive, so it gets none.
  const aimed = options.aimed && design.shape !== 'unsafe';
  const targeted = aimed ? new TargetedFaults(world, target, options.seed) : undefined;
  targeted?.prepare();
  const bootstrap = new Bootstrap(world);
  if (options.available) startClientNetwork(world, options.seed, endMs - QUIET_MS);
  bootstrap.start();
  world.queue.runUntil(SETUP_MS, () => halt() || bootstrap.done);
  if (!bootstrap.done && !halt())
    world.checkers.report('L1-settles', 'the cluster did not come up in a minute');
  nemesis.start();
  const checksLosingSide = extras.slow === 0 && stopsOnQuorumLoss(design, faults);
  if (checksLosingSide) world.watchLosingSides();
  // Skip L3 for unsafe recovery, where nodes must stop resources when their lease expires after a leader failure.
  if (design.shape !== 'unsafe') world.watchMajorities();
  if (checksAvailability) watchAvailability(world);
  for (const operator of operators) operator.start();
  statusReader.start();
  if (wide) new ExtraChurn(world, target.admin, wide.random).start(endMs - QUIET_MS);
  // Uninstalling an agent makes stops fail, so skip it if S8 is checked or the cluster uses unsafe recovery.
  if (options.byHand && !checksLosingSide && design.shape !== 'unsafe')
    new AgentChurn(world, target, options.seed).start(endMs - QUIET_MS);
  const changes = options.changing ? new ChangeChurn(world, options.seed) : undefined;
  changes?.start(endMs - QUIET_MS);
  targeted?.start(endMs - QUIET_MS);
  if (design.shape === 'large') startVoteChurn(world, options.seed, endMs - QUIET_MS);
  if (options.retiming) startTimingChurn(world, options.seed, endMs - QUIET_MS);
  if (options.busy) startBusyPeriods(world, options.seed, endMs - QUIET_MS);
  // The other runs have deadlines for stops and takeovers, which assume quick agents.
  if (options.busy && extras.slow > 0) useRealisticTimes(world, options.seed);
  const hung = options.hanging ? new HungClients(world, options.seed) : undefined;
  hung?.start(endMs - QUIET_MS);
  const dlm = options.dlm ? new DlmWorkload(world, options.seed) : undefined;
  dlm?.start();
  world.queue.runUntil(endMs - QUIET_MS, halt);
  nemesis.stop();
  if (!halt()) startQuietPhase(world, target, options.seed % 2 === 0);
  if (options.settings) stopRemovedResources(world);
  world.queue.runUntil(endMs - 20_000, halt);
  hung?.finish();
  if (dlm) dlm.isWindingDown = true;
  for (const operator of operators) operator.stop();
  world.queue.runUntil(endMs - 5_000, halt);
  const finalReads = new FinalReads(world);
  if (!halt()) finalReads.start();
  changes?.read();
  world.queue.runUntil(endMs, halt);
  if (!halt()) finalReads.check();
  if (!halt()) checkSettled(world);
  if (!halt()) world.checkers.compareStates(world.hosts.values());
  if (!halt()) changes?.check();
  if (!halt()) hung?.check();
  if (!halt()) world.checkers.dlm.checkFinished();
  for (const name of target.rejoining) {
    world.checkers.report('L1-settles', `${name} with its new disk was not let in again`);
  }
  return {
    seed: options.seed,
    findings: world.checkers.findings,
    shape: design.shape,
    faults: [...faults.kinds],
    events: world.queue.executed,
    simulatedMs: world.queue.nowMs,
    computations: world.computations,
    elections: world.checkers.leaders.elections,
    fencings: world.fencing.executed,
    acknowledgedWrites: world.checkers.writes.acknowledgements,
    digest: world.trace.digest,
    trace: world.trace.lines(),
    ...(dlm ? { dlm: world.checkers.dlm.counts } : {}),
  };
}

/** Returns true if losing quorum must stop all resources: the policy is `stop` and agents are reliable. */
function stopsOnQuorumLoss({ options }: ClusterDesign, { kinds }: FaultSet): boolean {
  const policy = options.pairs.find(({ name }) => name === 'no-quorum-policy')?.value;
  const unsure = ['agentFailure', 'agentHang', 'agentGarbage', 'agentLie', 'maintenance'] as const;
  return policy === 'stop' && !unsure.some((kind) => kinds.has(kind));
}

function restartWhereHidden(world: World, target: WorldFaultTarget): void {
  for (const [name, services] of world.services) {
    if (services.hiddenResources().length > 0) target.killDaemon(name, 200);
  }
}

/** Heals all faults. With `reprobes`, the operator also probes everything again, which can mask a missed update. */
function startQuietPhase(world: World, target: WorldFaultTarget, reprobes: boolean): void {
  world.note('the quiet phase begins');
  target.isQuietPhase = true;
  world.network.heal();
  if (world.objects) world.objects.isHealthy = true;
  for (const host of world.hosts.values()) {
    host.resume();
    host.diskDelayMs = 1;
    host.diskRefuses = false;
    host.diskHungUntilMs = 0;
    world.boot(host.name);
  }
  target.disturbAgents(HEALTHY_AGENTS, 1);
  for (const services of world.services.values()) {
    services.slow = 0;
    services.uninstalled.clear();
  }
  target.disturbFencing({ failure: 0, hang: 0, late: 0, twice: 0 }, 1);
  world.observeQuorum();
  // Repeat the requests, because there may be no leader until the last host is back.
  for (const afterMs of [15_000, 35_000, 55_000]) {
    world.queue.after(afterMs, () => {
      target.endStandby();
      target.admin.undoAll();
    });
  }
  // Services that survived a falsely successful stop are found only by the probes after a daemon restart.
  world.queue.after(40_000, () => restartWhereHidden(world, target));
  for (const afterMs of [25_000, 65_000]) {
    // Re-probing a settled cluster must not change anything.
    const refresh = reprobes && afterMs === 65_000;
    world.queue.after(afterMs, () => {
      for (const name of world.design.hostNames) {
        world.request(name, { kind: 'cleanup', refresh, origin: 'operator' }, () => {});
      }
    });
  }
}
