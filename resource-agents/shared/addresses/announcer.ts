import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ActionResult, EXIT_CODE } from '@holdfast/agent-sdk';
import { isResident } from '../processes/resident-process.ts';
import { readIfPresent, writeRunFile } from '../processes/run-files.ts';
import { announceAddresses } from './address-actions.ts';
import type { AddressSet } from './address-set.ts';
import { type AddressOnInterface, announceOnce } from './neighbours.ts';
import { runFile, updateMarker } from './set-record.ts';

/** The first argument of the agent's program that makes it repeat an announcement. The second is a `Repetition`. */
export const REPEAT_ARGUMENT = 'repeat-announcement';

/** Announcements continue only while the file has the token, so that any process can end them. */
export interface Repetition {
  readonly file: string;
  readonly token: string;
  readonly count: number;
}

const PAUSE_MS = 1000;

/** Ends the announcements, which could direct neighbours back to this node after the addresses have moved. */
export function stopAnnouncing(set: AddressSet): void {
  updateMarker(set, () => rmSync(runFile(set, 'announcing'), { force: true }));
}

/** Announces the addresses at once, and then once per second in the background. A failure is only logged. */
export async function announce(
  set: AddressSet,
  targets: readonly AddressOnInterface[],
  times: number,
): Promise<void> {
  const { context } = set;
  if (times === 0 || !targets.some(({ on }) => on.hasNeighbours)) return;
  // Monitors do not warn, or they would log this every few seconds.
  const logFailure = (error: Error) =>
    context.log(
      context.operation === 'monitor' ? 'debug' : 'warn',
      `cannot announce ${set.heldName}: ${error.message}`,
    );
  // The repetitions follow a failure too: IPv6 cannot send until the link-local address has passed its check.
  await announceOnce(targets).catch(logFailure);
  if (times === 1) return;
  const token = `${process.pid} ${performance.now()}`;
  const repetition = { file: runFile(set, 'announcing'), token, count: times - 1 };
  try {
    writeRunFile(repetition.file, token);
  } catch (error) {
    return logFailure(error as Error);
  }
  const inOwnProcess = (rest: Repetition) => {
    const args = [process.argv[1] ?? '', REPEAT_ARGUMENT, JSON.stringify(rest)];
    const options = { detached: true, stdio: 'ignore', env: context.environment } as const;
    spawn(process.execPath, args, options).on('error', logFailure).unref();
  };
  if (!isResident()) return inOwnProcess(repetition);
  // The process may exit for the sake of another address.
  let { count } = repetition;
  const handOver = () => readIfPresent(repetition.file) === token && inOwnProcess({ ...repetition, count });
  const announceAgain = () => {
    count--;
    return announceAddresses(context, set.addresses);
  };
  process.setMaxListeners(0).on('exit', handOver);
  void repeat(repetition, announceAgain, { ref: false }).then(() => process.off('exit', handOver));
}

/** Ends early if the host has none of the addresses any more. */
export async function repeat(
  { file, token, count }: Repetition,
  announceAgain: () => Promise<ActionResult>,
  timerOptions = { ref: true },
): Promise<void> {
  for (let left = count; left > 0; left--) {
    await sleep(PAUSE_MS, undefined, timerOptions);
    try {
      if (readIfPresent(file) !== token || (await announceAgain()).code === EXIT_CODE.notRunning) return;
    } catch {
      // The link may work by the next time.
    }
  }
}
