import { Scenario } from '@holdfast/simulator';
import { computePolicy } from './compute-policy.ts';

export type Role = 'leader' | 'voter' | 'non-voter';

/** Returns a settled cluster with one link and a fence device. It has five voters from twelve nodes on, else three. */
export function largeCluster(hosts: number, seed = 1, traceLines = 0): Scenario {
  const design = { shape: 'large', hosts, fencing: true, linkCount: 1 } as const;
  return new Scenario({ seed, computePolicy, design, traceLines });
}

/** Returns the running nodes that have a role, in join order. */
export function nodesWith({ world }: Scenario, role: Role): string[] {
  return world.design.hostNames.filter((name) => {
    const seen = world.host(name).node?.inspect();
    if (!seen) return false;
    return role === (seen.role === 'leader' ? 'leader' : seen.voters.includes(name) ? 'voter' : 'non-voter');
  });
}

/** Runs the cluster, and returns the frames per second that the busiest node of each role has sent. */
export function measureFrames(scenario: Scenario, seconds: number): Record<Role, number> {
  const { hosts } = scenario.world;
  for (const host of hosts.values()) host.sentFrames = 0;
  scenario.run(seconds * 1000);
  const of = (role: Role) =>
    Math.max(...nodesWith(scenario, role).map((name) => scenario.world.host(name).sentFrames)) / seconds;
  return { leader: of('leader'), voter: of('voter'), 'non-voter': of('non-voter') };
}
