import { type FixedDesign, Scenario } from '@holdfast/simulator';
import { computePolicy } from './compute-policy.ts';

/** A restart of the switch that carries all links between the nodes. Times are in milliseconds. */
export interface SwitchRestart {
  readonly design: FixedDesign;
  /** How long the switch passes no traffic. */
  readonly darkMs: number;
  /** The further delay until each host's port is up, in name order. Null: the host is on another switch. */
  readonly backMs: readonly (number | null)[];
  /** The further delay until the fence device is reachable. If absent, the device is on another switch. */
  readonly powerMs?: number;
  /** The index of a host that loses power when the restart starts, and stays off. */
  readonly dead?: number;
  /** The timeout of the watchdogs that replace the fence device. If absent, there are no watchdogs. */
  readonly watchdogMs?: number;
  /** The number of restarts. Default: 1. */
  readonly times?: number;
}

/** Time from the last port coming up to the next restart, too short for links to prove stable. Milliseconds. */
const RESTART_GAP_MS = 4000;

/** The outcome of a switch restart, observed from outside. Times are in milliseconds. */
export interface RestartOutcome {
  readonly findings: readonly string[];
  /** The healthy hosts that were reset. */
  readonly reset: readonly string[];
  /** Time from the start of the restart until the fence device first acts. */
  readonly resetMs: number | undefined;
  /** The nodes that were declared lost. */
  readonly lost: readonly string[];
}

/** Restarts the switch of a simulated cluster and returns the outcome. */
export function restartSwitch(seed: number, restart: SwitchRestart): RestartOutcome {
  const { darkMs, backMs, powerMs, dead, watchdogMs = 0, times = 1 } = restart;
  const design = { fencing: watchdogMs === 0, linkCount: 1, ...restart.design };
  const extras = { slow: 0, lifelike: false, watchdogMs, database: false };
  const run = new Scenario({ seed, computePolicy, design, extras });
  const { world } = run;
  const { hostNames } = world.design;
  const { faults } = world.fencing;
  const beganMs = run.nowMs;
  const ports = new Set<string>();
  const plug = (names: readonly string[]): void => {
    world.observeQuorum();
    for (const name of names) ports.add(name);
    for (const from of hostNames)
      for (const to of hostNames)
        if (from !== to) world.network.setCut(from, to, 0, !ports.has(from) || !ports.has(to));
    world.observeQuorum();
  };
  const restartOnce = (): void => {
    ports.clear();
    plug(hostNames.filter((_, at) => backMs[at] === null));
    if (powerMs !== undefined) {
      world.fencing.faults = { ...faults, outOfReach: new Set(hostNames) };
      world.queue.after(darkMs + powerMs, () => {
        world.fencing.faults = faults;
      });
    }
    hostNames.forEach((name, at) => {
      world.queue.after(darkMs + (backMs[at] ?? 0), () => plug([name]));
    });
  };
  restartOnce();
  if (dead !== undefined) {
    world.broken.add(hostNames[dead] ?? '');
    world.powerOff(hostNames[dead] ?? '', 'power loss');
  }
  for (let time = 1; time < times; time++) {
    run.run(darkMs + Math.max(...backMs.map(Number)) + RESTART_GAP_MS);
    restartOnce();
  }
  run.run(darkMs + 60_000, () => world.fencing.executed > 0);
  const resetMs = world.fencing.executed > 0 ? run.nowMs - beganMs : undefined;
  run.run(30_000);
  return {
    findings: world.checkers.findings.map(({ checker, message }) => `${checker}: ${message}`),
    reset: hostNames.filter((name, at) => at !== dead && world.host(name).boots > 1),
    resetMs,
    lost: world.checkers.removals.since(beganMs),
  };
}
