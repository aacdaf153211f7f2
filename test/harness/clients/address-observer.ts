import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { CLIENT_ADDRESS, type Switch } from '../rack/switch.ts';

export interface ArpReply {
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** The MAC address of the host that replied. */
  readonly mac: string;
}

/** The probe prints a line every 50 ms. A longer gap than this means that it got no CPU time. Milliseconds. */
const STALL_MS = 250;

/** Observes from the client network, by ARP and ping, which hosts reply for an IP address. */
export class AddressObserver {
  readonly arp: ArpReply[] = [];
  /** The times of the ping replies. Epoch milliseconds. */
  readonly pings: number[] = [];
  readonly #child: ChildProcess;
  /** The intervals in which the probe did not run. Epoch milliseconds. */
  readonly #stalls: { readonly fromMs: number; readonly toMs: number }[] = [];
  /** Time of the newest line that has been read from the probe. */
  #lastLineMs: number | undefined;

  /** @param from the interface and the source address of the ARP requests */
  constructor(
    network: Switch,
    address: string,
    from: readonly [string, string] = ['public', CLIENT_ADDRESS],
  ) {
    const probe = fileURLToPath(new URL('./address_probe.py', import.meta.url));
    this.#child = network.followClient('python3', ['-S', probe, ...from, address], (line) => {
      const [atMs, kind, mac] = line.split(' ');
      const [fromMs, toMs] = [this.#lastLineMs ?? Number(atMs), Number(atMs)];
      if (toMs - fromMs > STALL_MS) this.#stalls.push({ fromMs, toMs });
      this.#lastLineMs = toMs;
      if (kind === 'ping') this.pings.push(Number(atMs));
      else if (mac) this.arp.push({ atMs: Number(atMs), mac });
    });
  }

  /** False if the probe has exited, in which case nothing is being observed. */
  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  stop(): void {
    this.#child.kill('SIGKILL');
  }

  /** Returns the MAC addresses that have replied since `sinceMs`. */
  holdersSince(sinceMs: number): Set<string> {
    return new Set(this.arp.filter((answer) => answer.atMs >= sinceMs).map((answer) => answer.mac));
  }

  /**
   * Returns the times at which two hosts held the address: one replied, then another, then the first again within a
   * second. A host that gives up the address never replies again that soon.
   */
  overlapsSince(sinceMs: number): string[] {
    const answers = this.arp.filter((answer) => answer.atMs >= sinceMs);
    const lastSeen = new Map<string, number>();
    const overlaps: string[] = [];
    let current: string | undefined;
    for (const { atMs, mac } of answers) {
      if (current !== undefined && mac !== current) {
        const before = lastSeen.get(mac);
        if (before !== undefined && atMs - before < 1000) overlaps.push(`${mac} and ${current} at ${atMs}`);
      }
      lastSeen.set(mac, atMs);
      current = mac;
    }
    return overlaps;
  }

  /** Returns the longest time without a ping reply from `sinceMs` until now. */
  longestSilenceMs(sinceMs: number): number {
    const times = [sinceMs, ...this.pings.filter((atMs) => atMs >= sinceMs), this.#nowMs()];
    return Math.max(...times.slice(1).map((atMs, index) => this.#probedMs(times[index] ?? atMs, atMs)));
  }

  /** Returns the time since the last ping reply, or infinity before the first. */
  presentSilenceMs(): number {
    const lastMs = this.pings.at(-1);
    return lastMs === undefined ? Number.POSITIVE_INFINITY : this.#probedMs(lastMs, this.#nowMs());
  }

  /** Returns the time of the last line read, as newer replies may be in the pipe, or now if the probe has exited. */
  #nowMs(): number {
    return (this.running ? this.#lastLineMs : undefined) ?? Date.now();
  }

  /** Returns the length of an interval minus the probe's stalls, during which no reply could be expected. */
  #probedMs(beginMs: number, endMs: number): number {
    let probedMs = Math.max(0, endMs - beginMs);
    for (const { fromMs, toMs } of this.#stalls)
      probedMs -= Math.max(0, Math.min(toMs, endMs) - Math.max(fromMs, beginMs));
    return probedMs;
  }
}
