import { Scenario } from '@holdfast/simulator';
import { computePolicy } from './compute-policy.ts';

/** Adverse conditions under which the surviving nodes elect a new leader. */
export interface ElectionConditions {
  /** The fraction of messages that every link drops. */
  readonly loss?: number;
  /** Mean time of a synced write. Milliseconds. */
  readonly diskMs?: number;
  /** Each follower alternately runs and is suspended for this long. Milliseconds. */
  readonly starveMs?: number;
}

/** The result of killing the leader's daemon in a cluster of five. */
export interface Outcome {
  /** Time until a new leader was elected. Milliseconds. */
  readonly electedMs: number;
  readonly findings: readonly string[];
}

function leaderOf({ world }: Scenario) {
  return [...world.hosts.values()].find((host) => host.node?.inspect().role === 'leader' && !host.paused);
}

/** Kills the leader of a simulated five-node cluster under adverse conditions. */
export function loseLeader(
  seed: number,
  { loss = 0, diskMs = 1, starveMs = 0 }: ElectionConditions,
): Outcome {
  const design = { shape: 'plain', hosts: 5, fencing: true, linkCount: 1, noQuorumPolicy: 'stop' } as const;
  const run = new Scenario({ seed, computePolicy, design });
  const { world } = run;
  run.lose(() => loss);
  for (const host of world.hosts.values()) {
    host.diskDelayMs = diskMs;
    if (starveMs > 0 && host !== leaderOf(run))
      run.starve(host.name, { runMs: starveMs, everyMs: 2 * starveMs, untilMs: run.nowMs + 30_000 });
  }
  run.run(3000);
  run.run(10_000, () => leaderOf(run) !== undefined);
  const leader = leaderOf(run);
  if (!leader) throw new Error(`seed ${seed}: nobody leads`);
  const beganMs = run.nowMs;
  world.observeQuorum();
  leader.terminateDaemon('killed', false);
  run.run(20_000, () => leaderOf(run) !== undefined);
  const electedMs = run.nowMs - beganMs;
  run.run(10_000);
  return {
    electedMs,
    findings: world.checkers.findings.map(({ checker, message }) => `${checker}: ${message}`),
  };
}
