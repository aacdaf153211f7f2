import { readdirSync } from 'node:fs';
import { readProcessStat } from '@holdfast/linux';
import { STARTUP_SIGNS } from '@holdfast/protocol';

const CHECK_MS = 1000;
/** How the dynamic loader and Node.js report a lack of memory or file descriptors. */
const SHORTAGE = /\b(ENOMEM|EMFILE|ENFILE|Error 2[34])\b|Too many open files|allocate memory|failed to map/;

/** Follows the `STARTUP_SIGNS` of an agent, to tell a process that could not start from an action that failed. */
export class StartupWatch {
  readonly #pid: number;
  readonly #onStuck: () => void;
  #state: 'silent' | 'loading' | 'begun' = 'silent';
  #timer: NodeJS.Timeout | undefined;

  constructor(pid: number, onStuck: () => void) {
    this.#pid = pid;
    this.#onStuck = onStuck;
  }

  /** Takes the next chunk of stderr, and returns it without the signs. */
  read(chunk: Buffer): Buffer {
    if (this.#state === 'begun') return chunk;
    if (this.#state === 'silent') {
      if (chunk.toString('latin1', 0, 1) !== STARTUP_SIGNS.loading) {
        this.#state = 'begun';
        return chunk;
      }
      this.#state = 'loading';
      this.#timer = setInterval(() => this.#check(), CHECK_MS);
      return this.read(chunk.subarray(1));
    }
    const at = chunk.indexOf(STARTUP_SIGNS.begun);
    if (at < 0) return chunk;
    this.#state = 'begun';
    clearInterval(this.#timer);
    return Buffer.concat([chunk.subarray(0, at), chunk.subarray(at + 1)]);
  }

  /** Stops watching. Returns whether a shortage ended the process before its action began. */
  end(signal: string | null, stderr: string): boolean {
    clearInterval(this.#timer);
    return this.#state === 'loading' && (signal !== null || SHORTAGE.test(stderr));
  }

  /** A start that is only slow has a thread that runs or waits for the disk. */
  #check(): void {
    if (!isAsleep(this.#pid)) return;
    // The agent may be asleep in its action. Its sign is then read before an immediate runs.
    setImmediate(() => {
      if (this.#state === 'loading') this.#onStuck();
    });
  }
}

/** Whether all threads of a process wait for an event, rather than for the CPU or a disk. */
export function isAsleep(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).every((id) => readProcessStat(pid, Number(id))?.state === 'S');
  } catch {
    return false;
  }
}
