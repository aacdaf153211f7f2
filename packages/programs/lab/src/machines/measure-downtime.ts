import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../wait-until.ts';
import { AvailabilityProber } from './availability-prober.ts';
import type { ContainerCluster } from './container-cluster.ts';
import { activeMachine, canBeLost, isUp, statusOf } from './machine-status.ts';
import { runArgv } from './run-program.ts';
import { clientPrefix, containerPrefix, controlContainer } from './start-containers.ts';
import { type ExampleRunOptions, startExample } from './start-example.ts';

/** The downtime that a continuously probing client observed. Milliseconds. */
export interface DowntimeResult {
  /** Downtime when the active node was put in standby. */
  readonly movedMs: number;
  /** Downtime when the active node lost power. */
  readonly killedMs: number;
}

/** Timeout of each wait. A database has to build its replicas first, which takes minutes on a busy host. */
const READY_MS = 180_000;
/** This many recent successful probes show that the service works. */
const MIN_SUCCESSES = 10;
const RECENT_MS = 2_000;
/** Delay before a second check, because the cluster may not have started a transition for a change yet. */
const RECHECK_MS = 500;

/** Boots an example and measures the client's downtime during a planned move and during a failover. */
export async function bootAndMeasureDowntime(
  options: ExampleRunOptions,
  log: (line: string) => void,
): Promise<DowntimeResult> {
  const running = await startExample({ progress: log, ...options });
  try {
    return await measureDowntime(running, options, log);
  } finally {
    await running.stop();
  }
}

/** Measures the downtime of a running example. The node that was powered off may still be booting afterwards. */
export async function measureDowntime(
  { record, directory }: ContainerCluster,
  { trial: scenario, signal }: Pick<ExampleRunOptions, 'trial' | 'signal'>,
  log: (line: string) => void,
): Promise<DowntimeResult> {
  const wait = { timeoutMs: READY_MS, signal };
  const active = async (): Promise<string | undefined> => activeMachine(await statusOf(record), scenario);
  /** Resolves with the active node once another node could take over. */
  const settled = async (): Promise<string> => {
    const check = async (): Promise<string | undefined> => {
      const status = await statusOf(record);
      const machine = activeMachine(status, scenario);
      const isReady = isUp(status, record.members.length) && machine !== undefined;
      return isReady && canBeLost(status, machine, scenario) ? machine : undefined;
    };
    const operation = 'the return to an idle cluster that is ready for failover';
    const machine = await waitUntil({ ...wait, operation }, async () => {
      const found = await check();
      await sleep(RECHECK_MS);
      return found !== undefined && found === (await check()) ? found : undefined;
    });
    return machine;
  };
  const waitForService = (client: AvailabilityProber, sinceMs: number): Promise<true> =>
    waitUntil({ ...wait, operation: `the service check "${scenario.probeCommand}"` }, () => {
      const windowStartMs = Math.max(sinceMs, performance.now() - RECENT_MS);
      return client.successesSince(windowStartMs) >= MIN_SUCCESSES || undefined;
    });
  const downtimeOf = async (event: (machine: string) => Promise<unknown>): Promise<number> => {
    const machine = await settled();
    const client = new AvailabilityProber([
      ...clientPrefix(record.machinesPid),
      'sh',
      '-c',
      scenario.probeCommand,
    ]);
    try {
      await waitForService(client, 0);
      const sinceMs = performance.now();
      await event(machine);
      await waitUntil({ ...wait, operation: 'the move to another node' }, async () => {
        const now = await active();
        return (now !== undefined && now !== machine) || undefined;
      });
      await waitForService(client, performance.now());
      return client.longestOutageMs(sinceMs);
    } finally {
      client.stop();
    }
  };
  const setNodeState = (machine: string, state: 'standby' | 'online'): Promise<string> => {
    const prefix = containerPrefix(record.machinesPid, directory, machine);
    return runArgv([...prefix, 'holdfast', 'node', state, machine], 60_000);
  };
  let moved = '';
  const movedMs = await downtimeOf(async (machine) => {
    log(`holdfast node standby ${machine}: moving all resources off the active node`);
    moved = machine;
    await setNodeState(machine, 'standby');
  });
  log(`  downtime: ${movedMs} ms`);
  await setNodeState(moved, 'online');
  const killedMs = await downtimeOf(async (machine) => {
    log(`Cutting the power of the active node ${machine}`);
    await controlContainer(directory, 'off', machine);
  });
  log(`  downtime: ${killedMs} ms`);
  return { movedMs, killedMs };
}
