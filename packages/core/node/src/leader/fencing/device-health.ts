import type { UnreachedDevice } from '@holdfast/protocol';

/** The latest health check result of one fence device from one node. */
interface CheckResult extends UnreachedDevice {
  /** Fingerprint of the node incarnation and device configuration that the result applies to. */
  readonly about: string;
  /** Whether the node reaches the device. Undefined if the only result is a single, possibly transient, failure. */
  readonly reaches: boolean | undefined;
  readonly againAtMs: number;
  /** Duration of the last successful check, in milliseconds. */
  readonly tookMs: number;
}

/** Interval between checks of a healthy device, in milliseconds. */
const HEALTHY_INTERVAL_MS = 3_600_000;
/** Interval between checks of a failed device, in milliseconds. Shorter, because it may be under repair. */
const FAILED_INTERVAL_MS = 600_000;
/** Delay before the retry of a first failure, in milliseconds. Many devices allow only one session at a time. */
const FIRST_RETRY_MS = 3000;

/** Time without a response after which a device counts as unreachable until it responds, in milliseconds. */
const OVERDUE_MS = 15_000;

/** Results of fence device health checks, per device and node. A failure counts once it is the second in a row. */
export class DeviceHealth {
  /** Incremented whenever the reachability of a device from a node changes. */
  version = 0;
  /** Incremented to retry all failed checks. A check from an earlier round may still hang despite a repair. */
  round = 0;
  readonly #results = new Map<string, CheckResult>();
  /** The device and node pairs passed to `isDue` since the last `pruneUnused`. */
  #inUse = new Set<string>();

  /** @param earlier the failures known to the previous leader, which apply until there is a newer result */
  constructor(earlier: readonly UnreachedDevice[] = []) {
    for (const { member, device, problem } of earlier)
      this.#results.set(keyOf(device, member), {
        member,
        device,
        problem,
        about: '',
        reaches: false,
        againAtMs: 0,
        tookMs: 0,
      });
  }

  reaches(device: string, member: string): boolean | undefined {
    return this.#results.get(keyOf(device, member))?.reaches;
  }

  isDue(device: string, member: string, about: string, nowMs: number): boolean {
    const key = keyOf(device, member);
    this.#inUse.add(key);
    const known = this.#results.get(key);
    return known?.about !== about || known.againAtMs <= nowMs;
  }

  /** Records a check that took `tookMs`. An empty `problem` means success. */
  record(
    result: UnreachedDevice,
    about: string,
    { nowMs, tookMs = 0 }: { nowMs: number; tookMs?: number },
  ): void {
    const { device, member, problem } = result;
    const known = this.#results.get(keyOf(device, member));
    const isHealthy = problem === '';
    const isSure = isHealthy || (known !== undefined && known.problem !== '');
    const reaches = isSure ? isHealthy : known?.reaches;
    const againAtMs =
      nowMs + (isHealthy ? HEALTHY_INTERVAL_MS : isSure ? FAILED_INTERVAL_MS : FIRST_RETRY_MS);
    this.#keep({ ...result, about, reaches, againAtMs, tookMs: isHealthy ? tookMs : (known?.tookMs ?? 0) });
  }

  /** Returns how long a check may run before it is overdue. Allows more time for a device that is always slow. */
  overdueAfterMs(device: string, member: string): number {
    return Math.max(OVERDUE_MS, 2 * (this.#results.get(keyOf(device, member))?.tookMs ?? 0));
  }

  /** Marks a device as unreachable because its check is overdue. A result that arrives later replaces this. */
  markUnresponsive(device: string, member: string, about: string): void {
    const tookMs = this.#results.get(keyOf(device, member))?.tookMs ?? 0;
    const problem = 'the fence device is not responding';
    this.#keep({ device, member, problem, about, reaches: false, againAtMs: 0, tookMs });
  }

  #keep(result: CheckResult): void {
    const key = keyOf(result.device, result.member);
    if (result.reaches !== this.#results.get(key)?.reaches) this.version++;
    this.#results.set(key, result);
  }

  /** Makes all failed checks due immediately, because the fault may have been repaired. */
  retryFailed(): void {
    this.round++;
    for (const [key, result] of this.#results)
      if (result.problem !== '') this.#results.set(key, { ...result, againAtMs: 0 });
  }

  /** Drops the results for devices and nodes that are gone, and for nodes that now monitor the device. */
  pruneUnused(): void {
    for (const key of this.#results.keys()) if (!this.#inUse.has(key)) this.#results.delete(key);
    this.#inUse = new Set();
  }

  unreached(): UnreachedDevice[] {
    return [...this.#results.values()]
      .filter(({ reaches }) => reaches === false)
      .map(({ member, device, problem }) => ({ member, device, problem }));
  }
}

function keyOf(device: string, member: string): string {
  return `${device} ${member}`;
}
