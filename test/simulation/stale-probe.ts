import { startVmScenario } from './vm-scenario.ts';

/** The result of `recoverWithStaleProbe`. */
export interface StaleProbeResult {
  readonly findings: readonly string[];
  /** The nodes on which the virtual machine runs at the end. */
  readonly places: readonly string[];
}

/**
 * Runs a scenario in which a virtual machine is sent to a third node during a live migration. The leader dies before
 * the machine arrives, and the source loses power afterwards, so no surviving node knows of the migration. The target
 * has only its earlier probe result.
 */
export function recoverWithStaleProbe(seed: number): StaleProbeResult {
  const { run, leader, others, move, isOn } = startVmScenario({
    seed,
    design: { fencing: true },
    watchdogMs: 0,
  });
  const { world } = run;
  const [source = '', target = '', third = ''] = others;
  const services = world.services.get(source);
  if (services) services.slow = 1;
  move(target);
  run.run(200);
  move(third);
  run.run(100);
  world.observeQuorum();
  world.host(leader).terminateDaemon('killed', false);
  run.run(20_000, () => isOn(target));
  world.powerOff(source, 'power loss');
  run.run(40_000);
  return {
    findings: world.checkers.findings.map(({ checker }) => checker),
    places: world.design.hostNames.filter(isOn),
  };
}
