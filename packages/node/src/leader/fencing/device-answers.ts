import type { UnreachedDevice } from '@holdfast/protocol';

/** The last answer of one device to a member that tried it. */
interface Answer extends UnreachedDevice {
  /** Life of the member and form of the device that it is about. */
  readonly about: string;
  /** Undefined: it failed once, which may have been chance. */
  readonly reaches: boolean | undefined;
  readonly againAtMs: number;
  /** Time of the last answer that was well. Milliseconds. */
  readonly tookMs: number;
}

/** Wait before a device that answered is tried again. Milliseconds. */
const WELL_MS = 3_600_000;
/** The same for one that did not: somebody may be at work on it. Milliseconds. */
const FAILED_MS = 600_000;
/** Wait after a first failure: many devices speak with one at a time. Milliseconds. */
const UNSURE_MS = 3000;

/** A device that has not answered for so long counts as one that does not, until it does. Milliseconds. */
const SILENT_MS = 15_000;

/** Answers of fence devices to members that tried them. A failure counts when it is the second in a row. */
export class DeviceAnswers {
  /** Raised when a member is known to reach a device, or not to, that was not before. */
  version = 0;
  /** Raised when all that failed is to be tried again: a trial from before may hang where that was put right. */
  round = 0;
  readonly #answers = new Map<string, Answer>();
  /** Pairs that were asked about since the last `forgetOthers`. */
  #asked = new Set<string>();

  /** @param earlier what the leader before knew: it holds until there is a newer answer */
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

  /** @param answer its `problem` is empty: the device answered; @param tookMs after so long */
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

  /** How long a device may take to answer before people are told. One that is slow each time is no trouble. */
  patienceMs(device: string, member: string): number {
    return Math.max(SILENT_MS, 2 * (this.#answers.get(keyOf(device, member))?.tookMs ?? 0));
  }

  /** Notes that a device has been asked for long and says nothing. What it says in the end counts. */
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

  /** Has devices that did not answer tried again at once: somebody may have put that right. */
  tryAgain(): void {
    this.round++;
    for (const [key, answer] of this.#answers)
      if (answer.problem !== '') this.#answers.set(key, { ...answer, againAtMs: 0 });
  }

  /** Forgets devices and members that are gone, and who watches a device by now. */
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
