import { startVmScenario } from './vm-scenario.ts';

/**
 * Live-migrates a virtual machine to a node that has just been partitioned from all nodes except the source. The target
 * does not learn of the migration, so only its watchdog could stop the arriving machine. In some seeds the target runs
 * other resources, which stop it from feeding its watchdog anyway.
 *
 * @returns the findings of the checkers
 */
export function migrateToPartitionedNode(seed: number): readonly string[] {
  const design = { fencing: false, noQuorumPolicy: 'freeze' } as const;
  const { run, others, move } = startVmScenario({ seed, design, watchdogMs: 3000 });
  const { world } = run;
  const [source = '', target = ''] = others;
  world.observeQuorum();
  for (const other of world.design.hostNames) {
    if (other === target || other === source) continue;
    world.network.setCut(other, target, 0, true);
    world.network.setCut(target, other, 0, true);
  }
  move(target);
  run.run(30_000);
  return world.checkers.findings.map(({ checker }) => checker);
}
