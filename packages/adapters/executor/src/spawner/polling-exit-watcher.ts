import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { type ExitWatcher, hasExited } from './pid-file-watcher.ts';

/** Polling interval, as long as polling costs no more than `MAX_SHARE`. */
const POLL_MS = 20;
/** Maximum fraction of one CPU spent on polling. With hundreds of processes the interval grows. */
const MAX_SHARE = 0.01;
const STATM_BUFFER = Buffer.alloc(32);

interface Watched {
  readonly pid: number;
  /** Descriptor of `/proc/PID/statm`, which is immune to pid reuse. Undefined if it could not be opened. */
  readonly statm: number | undefined;
  readonly onEnd: () => void;
}

/** Detects exits by polling every 20 ms, using at most about 1% of a CPU. For systems without pidfds. */
export class PollingExitWatcher implements ExitWatcher {
  readonly #watched = new Set<Watched>();
  #timer: NodeJS.Timeout | undefined;

  watch(pid: number, onEnd: () => void): () => void {
    const watched = { pid, statm: openStatm(pid), onEnd };
    this.#watched.add(watched);
    this.#timer ??= setTimeout(() => this.#poll(), POLL_MS);
    return () => this.#forget(watched);
  }

  #poll(): void {
    const startMs = performance.now();
    const exited = [...this.#watched].filter((each) => !isAlive(each));
    for (const each of exited) this.#forget(each);
    const pauseMs = Math.max(POLL_MS, (performance.now() - startMs) / MAX_SHARE);
    this.#timer = this.#watched.size === 0 ? undefined : setTimeout(() => this.#poll(), pauseMs);
    for (const { onEnd } of exited) onEnd();
  }

  #forget(watched: Watched): void {
    if (this.#watched.delete(watched) && watched.statm !== undefined) closeSync(watched.statm);
  }
}

function openStatm(pid: number): number | undefined {
  try {
    return openSync(`/proc/${pid}/statm`, 'r');
  } catch {
    return undefined;
  }
}

function isAlive({ pid, statm }: Watched): boolean {
  try {
    if (statm !== undefined) {
      if (readSync(statm, STATM_BUFFER, 0, STATM_BUFFER.length, 0) === 0) return false;
      // The memory size is 0 as soon as the first thread begins to exit.
      return STATM_BUFFER[0] !== 0x30 || !hasExited(pid);
    }
    if (existsSync('/proc/self/statm')) return false;
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
