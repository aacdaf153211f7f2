import { constants } from 'node:os';

/** How the command of a drain ended. */
export interface CommandEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Why the command could not be started. */
  readonly startError?: string;
}

/** What the client knows besides the end of the command. */
export interface Circumstances {
  /** Whether systemd has scheduled or begun a shutdown. */
  readonly isShuttingDown: boolean;
  /** Whether the operator has said that the command reboots the host if it succeeds. */
  readonly reboots: boolean;
  /** Whether the client itself has received SIGTERM or SIGHUP. */
  readonly isTerminated: boolean;
}

/** What to tell the cluster. `unknown`: nothing, so that the drain completes after a reboot and fails without one. */
export type CommandOutcome =
  | { readonly step: 'exited' | 'rebooting' | 'unknown' }
  | { readonly step: 'failed'; readonly problem: string };

/** The signals with which a shutdown ends processes. */
const SHUTDOWN_SIGNALS = ['SIGTERM', 'SIGHUP', 'SIGKILL'] as const;

/** Decides what the end of the command means for the drain. */
export function outcomeOf(
  { code, signal, startError }: CommandEnd,
  { isShuttingDown, reboots, isTerminated }: Circumstances,
): CommandOutcome {
  if (startError !== undefined)
    return { step: 'failed', problem: `the command could not be started (${startError})` };
  // A shell whose child was killed exits with 128 plus the number of the signal.
  const wasKilled = SHUTDOWN_SIGNALS.some(
    (each) => signal === each || code === 128 + constants.signals[each],
  );
  if (wasKilled || isTerminated) return { step: isShuttingDown ? 'rebooting' : 'unknown' };
  if (code === 0) return { step: isShuttingDown || reboots ? 'rebooting' : 'exited' };
  const how = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
  return { step: 'failed', problem: `the command ${how}` };
}
