import { Scenario } from '@holdfast/simulator';
import { computePolicy } from './compute-policy.ts';

/** The result of `isolateDlmMember`. */
export interface IsolationResult {
  /** The checkers that fired, each once. */
  readonly findings: readonly string[];
  /** The number of members with which a surviving kernel runs the lockspace at the end. */
  readonly members: number | undefined;
}

/**
 * Mounts a cluster filesystem on three nodes, and cuts one of them off. There is no fence device, and no exclusive
 * resource that would keep the node from feeding its watchdog anyway.
 *
 * @param watchdogMs 0 for no watchdogs
 */
export function isolateDlmMember(watchdogMs: number): IsolationResult {
  const run = new Scenario({
    seed: 1,
    computePolicy,
    design: { shape: 'plain', hosts: 3, fencing: false, linkCount: 1 },
    extras: { slow: 0, lifelike: false, watchdogMs, database: false, dlm: true },
    reshape: (drawn) => {
      const resources = drawn.resources.filter(({ kind }) => kind === 'clone');
      return { ...drawn, resources, constraints: [], exclusive: [], dependencies: new Map() };
    },
  });
  const { world } = run;
  const kernelOf = (host: string) => world.services.get(host)?.dlm?.kernel;
  for (const host of world.design.hostNames) kernelOf(host)?.mount('shared');
  run.run(5000);
  world.observeQuorum();
  for (const other of ['n1', 'n2']) {
    world.network.setCut(other, 'n3', 0, true);
    world.network.setCut('n3', other, 0, true);
  }
  run.run(25_000);
  return {
    findings: [...new Set(world.checkers.findings.map(({ checker }) => checker))],
    members: kernelOf('n1')?.lockspaces.get('shared')?.members.size,
  };
}
