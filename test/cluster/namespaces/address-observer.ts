import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { CLIENT_ADDRESS, type Switch } from './switch.ts';

export interface AddressAnswer {
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** Hardware address of the machine that answered. */
  readonly mac: string;
}

/** The probe prints a line every 50 ms. After a longer gap than this it has had no processor. Milliseconds. */
const STALL_MS = 250;

/** Watches from the client's place who answers for one address, by ARP and by ping. */
export class AddressObserver {
  readonly arp: AddressAnswer[] = [];
  /** Epoch milliseconds of ping replies. */
  readonly pings: number[] = [];
  readonly #child: ChildProcess;
  /** Spans in which the probe did not run, in epoch milliseconds. */
  readonly #stalls: { readonly fromMs: number; readonly toMs: number }[] = [];
  /** Time of the newest line that has been read from the probe. */
  #heardMs: number | undefined;

  constructor(network: Switch, address: string) {
    const probe = fileURLToPath(new URL('./address_probe.py', import.meta.url));
    this.#child = network.followClient(
      'python3',
      ['-S', probe, 'public', CLIENT_ADDRESS, address],
      (line) => {
        const [atMs, kind, mac] = line.split(' ');
        const [fromMs, toMs] = [this.#heardMs ?? Number(atMs), Number(atMs)];
        if (toMs - fromMs > STALL_MS) this.#stalls.push({ fromMs, toMs });
        this.#heardMs = toMs;
        if (kind === 'ping') this.pings.push(Number(atMs));
        else if (mac) this.arp.push({ atMs: Number(atMs), mac });
      },
    );
  }

  /** False when the probe has ended: then nothing was observed. */
  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  stop(): void {
    this.#child.kill('SIGKILL');
  }

  /** Machines that answered in a span of time. */
  holdersSince(sinceMs: number): Set<string> {
    return new Set(this.arp.filter((answer) => answer.atMs >= sinceMs).map((answer) => answer.mac));
  }

  /**
   * Moments at which two machines held the address: one answered, then another, then the first again within a second.
   * A holder that hands over never answers again so soon.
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

  /** Longest time without a ping reply since then, up to now. */
  longestSilenceMs(sinceMs: number): number {
    const times = [sinceMs, ...this.pings.filter((atMs) => atMs >= sinceMs), this.#nowMs()];
    return Math.max(...times.slice(1).map((atMs, index) => this.#askingMs(times[index] ?? atMs, atMs)));
  }

  /** Time since the last ping reply; infinite before the first one. */
  presentSilenceMs(): number {
    const lastMs = this.pings.at(-1);
    return lastMs === undefined ? Number.POSITIVE_INFINITY : this.#askingMs(lastMs, this.#nowMs());
  }

  /** End of what is known: newer replies may still wait in the pipe. A probe that has ended leaves only silence. */
  #nowMs(): number {
    return (this.running ? this.#heardMs : undefined) ?? Date.now();
  }

  /** Length of a span without the stalls of the probe: an address that is not asked cannot answer. */
  #askingMs(beginMs: number, endMs: number): number {
    let askingMs = Math.max(0, endMs - beginMs);
    for (const { fromMs, toMs } of this.#stalls)
      askingMs -= Math.max(0, Math.min(toMs, endMs) - Math.max(fromMs, beginMs));
    return askingMs;
  }
}
