import type { AddressObserver, ArpReply } from './address-observer.ts';

/** The shortest outage: longer than a reply takes on a busy host, shorter than any recovery. Milliseconds. */
const MIN_OUTAGE_MS = 1000;

/** The effect of an event as seen by a client. */
export interface ClientView {
  /** The hosts that served the client, in order, such as `m1`, then `m2`. */
  readonly servedBy: readonly string[];
  /** The longest time without a reply, including an ongoing outage. 0 if below `MIN_OUTAGE_MS`. Milliseconds. */
  readonly awayMs: number;
  /** True if there has been no reply for at least `MIN_OUTAGE_MS`. */
  readonly isAway: boolean;
}

/** Returns the name of the host that sent an ARP reply, derived from its MAC address. */
export function machineOf({ mac }: ArpReply): string {
  return `m${Number.parseInt(mac.slice(-2), 16)}`;
}

/** Returns the view of a client that has probed continuously since `sinceMs` (epoch milliseconds). */
export function viewSince(observer: AddressObserver, sinceMs: number): ClientView {
  const answers = observer.arp.filter(({ atMs }) => atMs >= sinceMs);
  const machines = answers.map(machineOf);
  const longestMs = observer.longestSilenceMs(sinceMs);
  return {
    servedBy: machines.filter((name, at) => name !== machines[at - 1]),
    awayMs: longestMs < MIN_OUTAGE_MS ? 0 : longestMs,
    isAway: observer.presentSilenceMs() >= MIN_OUTAGE_MS,
  };
}
