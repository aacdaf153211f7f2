// @module-tag soak
// @module-tag slow

import { type ClusterInformation, StreamableConfiguration } from '@holdfast/model';
import { ClusterNode, type PolicyAnswer } from '@holdfast/node';
import {
  type FaultKind,
  type FixedDesign,
  runPlainFailures,
  runSeed,
  SimulatedDisk,
  WriteQueue,
} from '@holdfast/simulator';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ReplicatedState } from '../../packages/core/cluster-state/src/replicated/replicated-state.ts';
import { DlmController } from '../../packages/core/dlm/src/dlm-controller.ts';
import { PosixLocks } from '../../packages/core/dlm/src/posix-locks.ts';
import { FenceScheduler } from '../../packages/core/fencing/src/fence-scheduler.ts';
import { RollbackDetector } from '../../packages/core/node/src/incarnations/rollback-detector.ts';
import { LeaderPlacement } from '../../packages/core/node/src/leader/leader-placement.ts';
import { Flapping } from '../../packages/core/node/src/leader/nodes/flapping.ts';
import { MigrationTargets } from '../../packages/core/node/src/leader/ownership/migration-targets.ts';
import { OwnershipTracker } from '../../packages/core/node/src/leader/ownership/ownership-tracker.ts';
import { StagedChangeExpiry } from '../../packages/core/node/src/leader/staged-change-expiry.ts';
import { FenceExecutor } from '../../packages/core/node/src/local/fence-executor.ts';
import { LocalNode } from '../../packages/core/node/src/local/local-node.ts';
import { QuorumLoss } from '../../packages/core/node/src/local/quorum-loss.ts';
import { WatchdogController } from '../../packages/core/node/src/local/watchdog-controller.ts';
import { CommandGuard } from '../../packages/core/operations/src/command-guard.ts';
import { CommandIntake } from '../../packages/core/operations/src/command-intake.ts';
import { MonitorScheduler } from '../../packages/core/operations/src/monitor-scheduler.ts';
import { StatusPublisher } from '../../packages/core/status/src/status-publisher.ts';
import { ConfigurationFacts } from '../../packages/shared/model/src/configuration/configuration-facts.ts';
import { FenceDevice } from '../../packages/testing/simulator/src/world/fence-device.ts';
import { SimulatedNetwork } from '../../packages/testing/simulator/src/world/network.ts';
import { SimulatedWatchdog } from '../../packages/testing/simulator/src/world/simulated-watchdog.ts';
import { computePolicy } from './compute-policy.ts';
import { commandsForEarlierIncarnation, overtakenCommands } from './delayed-commands.ts';
import { electByForgottenVote } from './forgotten-vote.ts';
import { isolateDlmMember } from './isolated-dlm-member.ts';
import { migrateToPartitionedNode } from './migration-to-partitioned-node.ts';
import { recoverWithStaleProbe } from './stale-probe.ts';
import { pauseLeaderWithStalePeer } from './stale-voter-list.ts';

/**
 * A checker that never fires proves nothing. Each test here deliberately breaks one rule, in this process only, and
 * expects the checkers to notice. It uses a scripted scenario if the violation needs a particular sequence of events,
 * and otherwise a few seeds, most of which would show it.
 */

interface Mutation {
  /** The checkers of which one must fire. */
  readonly by: readonly string[];
  readonly seeds: number;
  /** A seed that is known to show the violation, to save trying those before it. @default 1 */
  readonly firstSeed?: number;
  readonly faults?: readonly FaultKind[];
  readonly design?: FixedDesign;
  readonly wide?: boolean;
  readonly hanging?: boolean;
  readonly dlm?: boolean;
  readonly computePolicy?: (input: ClusterInformation) => PolicyAnswer;
}

/** Runs seeds until a checker fires, and returns the name of that checker. */
function firstFinding(mutation: Mutation): string {
  const { seeds, firstSeed = 1, design = {}, wide = false, hanging = false, dlm = false } = mutation;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const policy = mutation.computePolicy ?? computePolicy;
    const faults = mutation.faults ? { faults: mutation.faults } : {};
    const { findings } = runSeed({ seed, design, wide, hanging, dlm, computePolicy: policy, ...faults });
    const [finding] = findings;
    if (finding) return finding.checker;
  }
  return 'nothing';
}

function expectCaught(mutation: Mutation): void {
  expect(mutation.by).toContain(firstFinding(mutation));
}

/** Faults that make nodes suspect each other and make fence devices fail. */
const FENCING: readonly FaultKind[] = ['partition', 'powerLoss', 'fenceFailure', 'fenceHang'];
const CRASHES: readonly FaultKind[] = ['killDaemon', 'powerLoss'];

const restorers: (() => void)[] = [];

/** Replaces a method until the end of the test. A spy would record millions of calls. */
function replace<Part extends object, Name extends keyof Part>(part: Part, name: Name, by: Part[Name]): void {
  const before = part[name];
  part[name] = by;
  restorers.push(() => {
    part[name] = before;
  });
}

afterEach(() => {
  for (const restore of restorers.splice(0)) restore();
});

describe('the checkers catch a node that breaks a rule', () => {
  it('rule 15: resources keep running without quorum', () => {
    replace(QuorumLoss.prototype, 'advance', () => undefined);
    const design = { shape: 'plain', noQuorumPolicy: 'stop', fencing: false } as const;
    expectCaught({ by: ['S8-losing-side'], seeds: 4, faults: ['partition', 'isolate'], design });
  });

  it('staged changes of hung clients never expire', () => {
    replace(StagedChangeExpiry.prototype, 'advance', () => undefined);
    expectCaught({ by: ['L5-clients'], seeds: 3, faults: [], hanging: true });
  });

  it('rule 6 alone: one of two voters counts as caught up after a restart', () => {
    expect(pauseLeaderWithStalePeer(1)).toEqual({ findings: [], hasFenced: false });
    replace(LocalNode.prototype, 'startsRefused', function (this: LocalNode, nowMs) {
      return this.lease.holds(nowMs) ? null : 'the lease of this node has expired';
    });
    // An incarnation that has not caught up fences its peer and continues alone with a stale voter list.
    const { findings, hasFenced } = pauseLeaderWithStalePeer(1);
    expect(hasFenced).toBe(true);
    expect(findings).toContain('S5-log');
  });

  it('rules 6 and 7: an unacknowledged incarnation executes commands meant for an earlier one', () => {
    // The seed decides whether a delayed command or the admission of the new incarnation comes first.
    const findings = () => [1, 2, 3].flatMap(commandsForEarlierIncarnation);
    expect(findings()).toEqual([]);
    replace(CommandGuard.prototype, 'refuse', () => null);
    replace(LocalNode.prototype, 'startsRefused', () => null);
    // The node still refuses a start for which its own log has no grant.
    expect(findings()).toEqual([]);
    replace(LocalNode.prototype, 'notGranted', () => null);
    expect(findings()).toContain('S9-zero-authority');
  });

  it('rule 7: a node executes commands that newer ones have overtaken', () => {
    expect(overtakenCommands(1)).toEqual([]);
    replace(CommandGuard.prototype, 'refuse', () => null);
    expect(overtakenCommands(1)).toEqual([]);
    replace(LocalNode.prototype, 'notGranted', () => null);
    // For a command that it has already executed, the node would only repeat its response.
    expect(overtakenCommands(1)).toEqual([]);
    replace(CommandIntake.prototype, 'knownResult', () => undefined);
    const caught = overtakenCommands(1);
    expect(caught).toContain('S6-obedience');
    expect(caught).toContain('S2-fence-before-recover');
  });

  it('rule 8: any result of a fence agent counts as a fencing confirmation', () => {
    const { result } = FenceExecutor.prototype;
    replace(FenceExecutor.prototype, 'result', function (this: FenceExecutor, answer) {
      return result.call(this, { ...answer, rcCode: 0, timedOut: false });
    });
    const by = ['S10-proof', 'S2-fence-before-recover', 'S1-exclusive'];
    expectCaught({ by, firstSeed: 4, seeds: 20, faults: FENCING, design: { shape: 'plain', fencing: true } });
  });

  it('rule 9 (ii): one of two voters continues alone without a fencing confirmation', () => {
    const { runOwn } = FenceExecutor.prototype;
    replace(FenceExecutor.prototype, 'runOwn', function (this: FenceExecutor, command, done) {
      return runOwn.call(this, command, (answer) => done({ ...answer, rcCode: 0, timedOut: false }));
    });
    const by = ['S10-proof', 'S2-fence-before-recover', 'S1-exclusive', 'S5-log', 'S6-one-leader'];
    expectCaught({ by, firstSeed: 8, seeds: 20, faults: FENCING, design: { shape: 'pair' } });
  });

  it('rule 11: a watchdog does not reset its host', () => {
    replace(SimulatedWatchdog.prototype, 'pet', () => undefined);
    const design = { shape: 'plain', noQuorumPolicy: 'freeze', fencing: false } as const;
    expectCaught({ by: ['S10-proof'], seeds: 4, faults: ['partition', 'isolate'], design, wide: true });
  });

  it('S2: the start gate does not limit promotions', () => {
    replace(ConfigurationFacts.prototype, 'limitOf', (ownershipRecord: string) =>
      ownershipRecord.startsWith('db') ? Number.POSITIVE_INFINITY : 1,
    );
    const design = { shape: 'plain', noQuorumPolicy: 'freeze', fencing: false } as const;
    const faults = ['partition', 'isolate', 'killDaemon'] as const;
    expectCaught({ by: ['S2-fence-before-recover'], firstSeed: 2, seeds: 6, faults, design, wide: true });
  });

  it('rules 11 and 15: a live migration starts before its target knows of it', () => {
    const seeds = [4, 5, 8];
    // The source, which reaches the target, would otherwise become the leader and tell it.
    replace(LeaderPlacement.prototype, 'advance', () => undefined);
    expect(seeds.flatMap((seed) => migrateToPartitionedNode(seed))).toEqual([]);
    replace(MigrationTargets.prototype, 'isAnnounced', () => true);
    expect(seeds.flatMap((seed) => migrateToPartitionedNode(seed))).toContain('S10-proof');
  });

  it("S1: a stale probe of a live migration's target counts as proof that the resource is not there", () => {
    // The duration of `migrate_to` is random. In some of these seeds it is too short or too long to show the bug.
    const seeds = [5, 6, 7, 8];
    for (const seed of seeds) {
      const { findings, places } = recoverWithStaleProbe(seed);
      expect({ findings, copies: places.length }).toEqual({ findings: [], copies: 1 });
    }
    replace(MigrationTargets.prototype, 'isFresh', () => true);
    expect(seeds.flatMap((seed) => recoverWithStaleProbe(seed).findings)).toContain('S1-exclusive');
  });

  it('rule 16: the rollback of a restored store is not detected', () => {
    replace(RollbackDetector.prototype, 'screenEnvelope', () => 'all');
    replace(RollbackDetector.prototype, 'receive', (_from, _incarnation, { kind }) => kind === 'remembered');
    replace(RollbackDetector.prototype, 'watchOwnRecord', () => undefined);
    const { findings, isOutdated } = electByForgottenVote(0);
    expect(isOutdated).toBe(false);
    expect(['S3-acknowledged-survives', 'S5-log', 'assertion']).toContain(findings[0]);
  });

  it('S5: one node applies different commands', () => {
    const { apply } = ReplicatedState.prototype;
    let odd: ReplicatedState | undefined;
    replace(ReplicatedState.prototype, 'apply', function (this: ReplicatedState, index, commands) {
      if (index > 20) odd ??= this;
      const applied = this === odd ? commands.filter(({ kind }) => kind !== 'release') : commands;
      return apply.call(this, index, applied);
    });
    expectCaught({ by: ['S5-log', 'assertion'], seeds: 3, faults: ['standby', 'serviceCrash'] });
  });
});

describe('the checkers catch a slow recovery', () => {
  /** Returns the findings of a cluster of three with a detection timeout of 300 ms. */
  const findings = () =>
    runPlainFailures({ seed: 2, computePolicy }).findings.map((each) => `${each.checker}: ${each.message}`);

  it('L9: fencing waits for one more detection timeout', () => {
    const { request } = FenceScheduler.prototype;
    replace(FenceScheduler.prototype, 'request', function (this: FenceScheduler, order, ...rest) {
      return request.call(this, { ...order, delayMs: 300 }, ...rest);
    });
    expect(findings()[0]).toMatch(/^L9-recovery-time: failure 1, .* fenced after/);
  });

  it('L9: every loss soon after a node has rejoined counts as a reboot loop', () => {
    replace(Flapping.prototype, 'isLooping', Flapping.prototype.isSettling);
    expect(findings()[0]).toMatch(/^L9-recovery-time: failure 2, .* fenced after/);
  });
});

describe('the checkers catch a faulty DLM', () => {
  it('rule 26: a member is removed as soon as its node is lost', () => {
    expect(isolateDlmMember(0)).toEqual({ findings: [], members: 3 });
    const { apply } = ReplicatedState.prototype;
    replace(ReplicatedState.prototype, 'apply', function (this: ReplicatedState, index, commands, prepared) {
      for (const each of commands)
        if (each.kind === 'lost') this.dlm.drop(index, each.node, each.incarnation);
      return apply.call(this, index, commands, prepared);
    });
    expect(isolateDlmMember(0).findings).toEqual(['S26-dlm']);
  });

  it('rules 11 and 26: a member feeds its watchdog without a lease', () => {
    expect(isolateDlmMember(3000)).toEqual({ findings: [], members: 2 });
    const mayHost = vi.spyOn(WatchdogController.prototype, 'mayHost', 'get').mockReturnValue(false);
    restorers.push(() => mayHost.mockRestore());
    expect(isolateDlmMember(3000).findings).toEqual(['S26-dlm']);
  });

  it('S26: a kernel is started before the other members have stopped', () => {
    const { observe } = DlmController.prototype;
    replace(DlmController.prototype, 'observe', function (this: DlmController, state) {
      const lockspaces = state.lockspaces.map((each) => ({ ...each, awaited: [] }));
      return observe.call(this, { ...state, lockspaces });
    });
    expect(isolateDlmMember(0).findings).toEqual(['S26-dlm']);
  });

  it('S26: every POSIX lock counts as shared', () => {
    const { apply } = PosixLocks.prototype;
    replace(PosixLocks.prototype, 'apply', function (this: PosixLocks, nodeId, operation, request) {
      apply.call(this, nodeId, operation, { ...request, exclusive: false });
    });
    expectCaught({ by: ['S26-dlm'], seeds: 1, faults: [], dlm: true });
  });
});

describe('the checkers catch a wrong response', () => {
  it('S3 and S4: each node serves the configuration from its local state', () => {
    const { step } = ClusterNode.prototype;
    replace(ClusterNode.prototype, 'step', function (this: ClusterNode, input) {
      const own = this.configuration();
      if (input.kind !== 'request' || input.request.kind !== 'configuration' || !own)
        return step.call(this, input);
      const response = { ok: true, value: new StreamableConfiguration(own) } as const;
      return [{ kind: 'answer', requestId: input.requestId, response }];
    });
    const by = ['S3-acknowledged-survives', 'S4-linearizable'];
    expectCaught({ by, seeds: 5, faults: ['isolate', 'partition'] });
  });

  it('S4: a stale status claims to be current', () => {
    const { latest } = StatusPublisher.prototype;
    replace(
      StatusPublisher.prototype,
      'latest',
      function (this: StatusPublisher, ...args: Parameters<typeof latest>) {
        return { ...latest.apply(this, args), ageMs: 0 };
      },
    );
    expectCaught({ by: ['S4-status-label'], firstSeed: 11, seeds: 20, faults: ['isolate', 'partition'] });
  });
});

describe('a faulty policy engine', () => {
  /** Computes a transition without fencing or ordering, as if every lost node had stopped cleanly. */
  const careless = (input: ClusterInformation): PolicyAnswer => {
    const answer = computePolicy(input);
    const synapses = answer.graph.synapses
      .filter(({ action }) => action.operation !== 'stonith')
      .map((synapse) => ({ ...synapse, inputs: [] }));
    return { ...answer, graph: { ...answer.graph, synapses } };
  };

  it('is caught when it omits the ordering of actions', () => {
    expectCaught({
      by: ['S7-order', 'S2-fence-before-recover'],
      seeds: 5,
      faults: CRASHES,
      computePolicy: careless,
    });
  });

  it('is caught when it omits fencing and the ownership check is disabled', () => {
    replace(OwnershipTracker.prototype, 'rivals', () => []);
    const by = ['S1-exclusive', 'S2-fence-before-recover', 'S7-order'];
    expectCaught({ by, seeds: 5, faults: CRASHES, computePolicy: careless });
  });
});

describe('the checkers catch an environment that breaks an assumption', () => {
  it('rule 3: a disk that acknowledges a write before it is durable', () => {
    const late = new WeakMap<WriteQueue, Parameters<WriteQueue['add']>[0][]>();
    const { add, crash } = WriteQueue.prototype;
    replace(WriteQueue.prototype, 'add', function (this: WriteQueue, batch, done) {
      const held = late.get(this) ?? [];
      late.set(this, held);
      held.push(batch);
      // An acknowledged write reaches the disk only a few writes later.
      add.call(this, held.length > 5 ? (held.shift() ?? []) : [], done);
    });
    replace(WriteQueue.prototype, 'crash', function (this: WriteQueue) {
      late.delete(this);
      crash.call(this);
    });
    const by = [
      'S3-acknowledged-survives',
      'S5-log',
      'S6-one-leader',
      'assertion',
      'S9-zero-authority',
      'L1-settles',
    ];
    expectCaught({ by, seeds: 5, faults: CRASHES });
  });

  it('rule 3: a disk that loses votes', () => {
    const { load } = SimulatedDisk.prototype;
    replace(SimulatedDisk.prototype, 'load', function (this: SimulatedDisk) {
      const stored = load.call(this);
      const records = new Map(stored.records);
      const vote = records.get('consensus/vote') as { term: number } | undefined;
      if (vote) records.set('consensus/vote', { ...vote, term: Math.max(0, vote.term - 1), votedFor: null });
      return { ...stored, records };
    });
    expectCaught({ by: ['S5-log', 'S6-one-leader', 'assertion'], seeds: 5, faults: CRASHES });
  });

  it('S10: a fence device that reports success and does nothing', () => {
    replace(FenceDevice.prototype, 'cut', () => undefined);
    const by = ['S10-proof', 'S2-fence-before-recover', 'S1-exclusive'];
    expectCaught({ by, seeds: 5, faults: FENCING, design: { shape: 'plain', fencing: true } });
  });

  it('L1: monitors that do not recur', () => {
    replace(MonitorScheduler.prototype, 'takeDue', function* () {});
    replace(MonitorScheduler.prototype, 'nextDeadlineMs', () => Number.POSITIVE_INFINITY);
    expectCaught({ by: ['L1-settles'], seeds: 1, faults: [] });
  });

  it('L1: a partition that never heals', () => {
    replace(SimulatedNetwork.prototype, 'heal', () => undefined);
    replace(SimulatedNetwork.prototype, 'setCut', function (this: SimulatedNetwork, from, to, link) {
      this.quality(from, to, link).cut = true;
      this.version++;
    });
    expectCaught({ by: ['L1-settles', 'L4-answers'], seeds: 5, faults: ['partition'] });
  });
});
