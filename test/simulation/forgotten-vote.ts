import { Scenario } from '@holdfast/simulator';
import { computePolicy } from './compute-policy.ts';

/** The result of `electByForgottenVote`. */
export interface ForgottenVote {
  readonly findings: readonly string[];
  /** True if the node whose disk was rolled back has detected the rollback. */
  readonly isOutdated: boolean;
  /** The nodes that became leader while the old leader was down. */
  readonly ledMeanwhile: readonly string[];
  /** The final voter list, according to the leader. */
  readonly voters: readonly string[];
}

/**
 * Runs a scenario with three voters, one of which misses entries that the other two commit. The leader then dies, and
 * the disk of the up-to-date follower is rolled back to before those commits. This leaves a majority in which no node
 * has the committed entries.
 *
 * @param restartsBetween how often the follower's daemon restarts between the backup and the restore
 */
export function electByForgottenVote(restartsBetween: number): ForgottenVote {
  const design = { shape: 'plain', hosts: 3, fencing: false, linkCount: 1 } as const;
  const run = new Scenario({ seed: 2, computePolicy, design });
  const { world } = run;
  const leaders = () => [...world.hosts.values()].filter(({ node }) => node?.inspect().role === 'leader');
  const leader = leaders()[0]?.name ?? '';
  const [forgetful = '', behind = ''] = world.design.hostNames.filter((name) => name !== leader);
  const host = world.host(forgetful);
  const kill = (name: string) => {
    world.observeQuorum();
    world.host(name).terminateDaemon('killed', false);
    run.run(100);
  };
  const copy = host.disk.load();
  for (let restart = 0; restart < restartsBetween; restart++) {
    kill(forgetful);
    world.startDaemon(forgetful);
    run.run(8000);
  }
  // The lagging node can reach the other follower but not the leader.
  world.observeQuorum();
  for (const [from, to] of [
    [leader, behind],
    [behind, leader],
  ] as const)
    world.network.setCut(from, to, 0, true);
  for (let write = 0; write < 10; write++) {
    const attribute = { kind: 'attribute', node: leader, name: `x${write}`, value: '1' } as const;
    world.request(leader, { ...attribute, lifetime: 'forever', origin: 'test' }, () => undefined);
    run.run(20);
  }
  // Any later, the leader would hand over to the follower that reaches both.
  run.run(900);
  kill(leader);
  kill(forgetful);
  host.disk.restore(copy);
  // Reset the log checker for this node. Only what the other nodes remember of it still constrains it.
  world.checkers.log.wiped(forgetful);
  world.startDaemon(forgetful);
  const ledMeanwhile = new Set<string>();
  run.run(20_000, () => {
    for (const { name } of leaders()) ledMeanwhile.add(name);
    return false;
  });
  world.network.heal();
  world.startDaemon(leader);
  run.run(20_000);
  return {
    findings: world.checkers.findings.map(({ checker }) => checker),
    isOutdated: world.isOutdated(forgetful),
    ledMeanwhile: [...ledMeanwhile],
    voters: leaders()[0]?.node?.inspect().voters ?? [],
  };
}
