import type { AddressAnswer, AddressObserver } from './address-observer.ts';

/** Longer than a busy machine takes to answer, shorter than any recovery. Milliseconds. */
export const AWAY_MS = 1000;

/** An event as a client saw it. */
export interface ClientView {
  /** Machines that served it, in order: `m1`, then `m2`. */
  readonly servedBy: readonly string[];
  /** The longest time without an answer, up to now where none has come since; 0 below `AWAY_MS`. Milliseconds. */
  readonly awayMs: number;
  /** The last answer is that long ago or longer. */
  readonly isAway: boolean;
}

/** Tells the machine by the hardware address that answered. */
export function machineOf({ mac }: AddressAnswer): string {
  return `m${Number.parseInt(mac.slice(-2), 16)}`;
}

/** View of a client that has asked all the time since then (epoch milliseconds). */
export function viewSince(observer: AddressObserver, sinceMs: number): ClientView {
  const answers = observer.arp.filter(({ atMs }) => atMs >= sinceMs);
  const machines = answers.map(machineOf);
  const longestMs = observer.longestSilenceMs(sinceMs);
  return {
    servedBy: machines.filter((name, at) => name !== machines[at - 1]),
    awayMs: longestMs < AWAY_MS ? 0 : longestMs,
    isAway: observer.presentSilenceMs() >= AWAY_MS,
  };
}
