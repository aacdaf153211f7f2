import { waitUntil } from '../wait-until.ts';
import { AskingClient } from './asking-client.ts';
import { activeMachine, canBeLost, isSettled, statusOf } from './machine-status.ts';
import { runPlaced } from './run-program.ts';
import { type DesignOptions, startDesign } from './start-design.ts';
import { clientPlace, machinePlace, orderMachine } from './start-machines.ts';
import type { TrialMachines } from './trial-machines.ts';

/** The downtime that a continuously probing client observed. Milliseconds. */
export interface DesignResult {
  /** Downtime when the active node was put in standby. */
  readonly movedMs: number;
  /** Downtime when the active node lost power. */
  readonly killedMs: number;
}

/** A database has to build its replicas first, which takes minutes on a busy host. */
const READY_MS = 180_000;
/** This many recent successful probes show that the service works. */
const ENOUGH_ANSWERS = 10;
const LATELY_MS = 2_000;
/** Delay before a second check, because the cluster may not have started a transition for a change yet. */
const REST_MS = 500;

/** Boots an example and measures the client's downtime during a planned move and during a failover. */
export async function tryDesign(options: DesignOptions, say: (line: string) => void): Promise<DesignResult> {
  const running = await startDesign({ progress: say, ...options });
  try {
    return await measureDesign(running, options, say);
  } finally {
    await running.stop();
  }
}

/** Measures the downtime of a running example. The powered-off node may still be booting on return. */
export async function measureDesign(
  { record, directory }: TrialMachines,
  { trial, signal }: Pick<DesignOptions, 'trial' | 'signal'>,
  say: (line: string) => void,
): Promise<DesignResult> {
  const wait = { timeoutMs: READY_MS, signal };
  const active = async (): Promise<string | undefined> => activeMachine(await statusOf(record), trial);
  /** Resolves with the active node once another node could take over. */
  const settled = async (): Promise<string> => {
    const look = async (): Promise<string | undefined> => {
      const status = await statusOf(record);
      const machine = activeMachine(status, trial);
      const isReady = isSettled(status, record.members.length) && machine !== undefined;
      return isReady && canBeLost(status, machine, trial) ? machine : undefined;
    };
    const operation = 'a cluster at rest, in which another machine could take over';
    const machine = await waitUntil({ ...wait, operation }, async () => {
      const found = await look();
      await new Promise((resolve) => setTimeout(resolve, REST_MS));
      return found !== undefined && found === (await look()) ? found : undefined;
    });
    return machine;
  };
  const answered = (client: AskingClient, sinceMs: number): Promise<true> =>
    waitUntil({ ...wait, operation: `answers to "${trial.question}"` }, () => {
      const lately = Math.max(sinceMs, performance.now() - LATELY_MS);
      return client.answersSince(lately) >= ENOUGH_ANSWERS || undefined;
    });
  const lost = async (event: (machine: string) => Promise<unknown>): Promise<number> => {
    const machine = await settled();
    const client = new AskingClient([...clientPlace(record.machinesPid), 'sh', '-c', trial.question]);
    try {
      await answered(client, 0);
      const sinceMs = performance.now();
      await event(machine);
      await waitUntil({ ...wait, operation: 'another active machine' }, async () => {
        const now = await active();
        return (now !== undefined && now !== machine) || undefined;
      });
      await answered(client, performance.now());
      return client.longestSilenceMs(sinceMs);
    } finally {
      client.stop();
    }
  };
  const order = (machine: string, state: 'standby' | 'online'): Promise<string> => {
    const place = machinePlace(record.machinesPid, directory, machine);
    return runPlaced([...place, 'holdfast', 'node', state, machine], 60_000);
  };
  let moved = '';
  const movedMs = await lost(async (machine) => {
    say(`holdfast node standby ${machine}: everything moves away from the active machine`);
    moved = machine;
    await order(machine, 'standby');
  });
  say(`  no answer for ${movedMs} ms`);
  await order(moved, 'online');
  const killedMs = await lost(async (machine) => {
    say(`${machine}, which is the active machine, loses its power`);
    await orderMachine(directory, 'off', machine);
  });
  say(`  no answer for ${killedMs} ms`);
  return { movedMs, killedMs };
}
