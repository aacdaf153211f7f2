import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import type { ProcessEnds } from './process-watcher.ts';

/** Polling interval, as long as polling costs no more than `MAX_SHARE`. */
const POLL_MS = 20;
/** Maximum fraction of one CPU spent on polling. With hundreds of processes the interval grows. */
const MAX_SHARE = 0.01;
const SIZES = Buffer.alloc(32);

interface Watched {
  readonly pid: number;
  /** Descriptor of `/proc/PID/statm`, which is immune to pid reuse. Undefined if it could not be opened. */
  readonly sizes: number | undefined;
  readonly onEnd: () => void;
}

/** Detects exits by polling every 20 ms, using at most about 1% of a CPU. For systems without pidfds. */
export class PolledEnds implements ProcessEnds {
  readonly #watched = new Set<Watched>();
  #timer: NodeJS.Timeout | undefined;

  watch(pid: number, onEnd: () => void): () => void {
    const watched = { pid, sizes: openSizes(pid), onEnd };
    this.#watched.add(watched);
    this.#timer ??= setTimeout(() => this.#look(), POLL_MS);
    return () => this.#forget(watched);
  }

  #look(): void {
    const beganMs = performance.now();
    const ended = [...this.#watched].filter((each) => !lives(each));
    for (const each of ended) this.#forget(each);
    const pauseMs = Math.max(POLL_MS, (performance.now() - beganMs) / MAX_SHARE);
    this.#timer = this.#watched.size === 0 ? undefined : setTimeout(() => this.#look(), pauseMs);
    for (const { onEnd } of ended) onEnd();
  }

  #forget(watched: Watched): void {
    if (this.#watched.delete(watched) && watched.sizes !== undefined) closeSync(watched.sizes);
  }
}

function openSizes(pid: number): number | undefined {
  try {
    return openSync(`/proc/${pid}/statm`, 'r');
  } catch {
    return undefined;
  }
}

function lives({ pid, sizes }: Watched): boolean {
  try {
    // A zombie process reports a memory size of 0.
    if (sizes !== undefined) return readSync(sizes, SIZES, 0, SIZES.length, 0) > 0 && SIZES[0] !== 0x30;
    if (existsSync('/proc/self/statm')) return false;
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
