import type { UnreachedDevice } from '@holdfast/protocol';

/** The latest health check result of one fence device from one node. */
interface Answer extends UnreachedDevice {
  /** Fingerprint of the node incarnation and device configuration that the result applies to. */
  readonly about: string;
  /** Whether the node reaches the device. Undefined if the only result is a single, possibly transient, failure. */
  readonly reaches: boolean | undefined;
  readonly againAtMs: number;
  /** Duration of the last successful check, in milliseconds. */
  readonly tookMs: number;
}

/** Interval between checks of a healthy device, in milliseconds. */
const WELL_MS = 3_600_000;
/** Interval between checks of a failed device, in milliseconds. Shorter, because it may be under repair. */
const FAILED_MS = 600_000;
/** Delay before the retry of a first failure, in milliseconds. Many devices allow only one session at a time. */
const UNSURE_MS = 3000;

/** Time without a response after which a device counts as unreachable until it responds, in milliseconds. */
const SILENT_MS = 15_000;

/** Results of fence device health checks, per device and node. A failure counts once it is the second in a row. */
export class DeviceAnswers {
  /** Incremented whenever the reachability of a device from a node changes. */
  version = 0;
  /** Incremented when all failed checks are to be retried. An earlier check may still hang despite a repair. */
  round = 0;
  readonly #answers = new Map<string, Answer>();
  /** The device and node pairs passed to `isDue` since the last `forgetOthers`. */
  #asked = new Set<string>();

  /** @param earlier the failures known to the previous leader, which stand until there is a newer result */
  constructor(earlier: readonly UnreachedDevice[] = []) {
    for (const { member, device, problem } of earlier)
      this.#answers.set(keyOf(device, member), {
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
    return this.#answers.get(keyOf(device, member))?.reaches;
  }

  isDue(device: string, member: string, about: string, nowMs: number): boolean {
    const key = keyOf(device, member);
    this.#asked.add(key);
    const known = this.#answers.get(key);
    return known?.about !== about || known.againAtMs <= nowMs;
  }

  /** Records a check that took `tookMs`. An empty `problem` means success. */
  take(
    answer: UnreachedDevice,
    about: string,
    { nowMs, tookMs = 0 }: { nowMs: number; tookMs?: number },
  ): void {
    const { device, member, problem } = answer;
    const known = this.#answers.get(keyOf(device, member));
    const isWell = problem === '';
    const isSure = isWell || (known !== undefined && known.problem !== '');
    const reaches = isSure ? isWell : known?.reaches;
    const againAtMs = nowMs + (isWell ? WELL_MS : isSure ? FAILED_MS : UNSURE_MS);
    this.#keep({ ...answer, about, reaches, againAtMs, tookMs: isWell ? tookMs : (known?.tookMs ?? 0) });
  }

  /** Returns how long a check may run before it is reported. A device that is always slow is not degraded. */
  patienceMs(device: string, member: string): number {
    return Math.max(SILENT_MS, 2 * (this.#answers.get(keyOf(device, member))?.tookMs ?? 0));
  }

  /** Marks a device as unreachable because its check is overdue. A result that arrives later replaces this. */
  isSilent(device: string, member: string, about: string): void {
    const tookMs = this.#answers.get(keyOf(device, member))?.tookMs ?? 0;
    const problem = 'it does not answer';
    this.#keep({ device, member, problem, about, reaches: false, againAtMs: 0, tookMs });
  }

  #keep(answer: Answer): void {
    const key = keyOf(answer.device, answer.member);
    if (answer.reaches !== this.#answers.get(key)?.reaches) this.version++;
    this.#answers.set(key, answer);
  }

  /** Makes all failed checks due immediately, because the fault may have been repaired. */
  tryAgain(): void {
    this.round++;
    for (const [key, answer] of this.#answers)
      if (answer.problem !== '') this.#answers.set(key, { ...answer, againAtMs: 0 });
  }

  /** Drops the results for devices and nodes that are gone, and for nodes that now monitor the device. */
  forgetOthers(): void {
    for (const key of this.#answers.keys()) if (!this.#asked.has(key)) this.#answers.delete(key);
    this.#asked = new Set();
  }

  unreached(): UnreachedDevice[] {
    return [...this.#answers.values()]
      .filter(({ reaches }) => reaches === false)
      .map(({ member, device, problem }) => ({ member, device, problem }));
  }
}

function keyOf(device: string, member: string): string {
  return `${device} ${member}`;
}
