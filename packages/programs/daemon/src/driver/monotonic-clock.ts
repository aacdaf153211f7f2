import { uptime } from 'node:os';
import { performance } from 'node:perf_hooks';

/** The monotonic and wall clocks that timestamp a `NodeInput`. */
export interface DaemonClock {
  /** Returns monotonic milliseconds since process start, as an integer to keep logs and messages short. */
  nowMs(): number;
  /** Returns the wall clock in epoch milliseconds. */
  wallMs(): number;
}

/** The host's clocks, in milliseconds. */
export interface ClockSources {
  /** Time since process start, which stops while the host is suspended (CLOCK_MONOTONIC). */
  readonly monotonicMs: () => number;
  /** Time since boot, including suspension (CLOCK_BOOTTIME). Reading it costs at least one system call. */
  readonly bootMs: () => number;
  readonly wallMs: () => number;
}

/** Jump of the wall clock relative to the monotonic clock that triggers a read of the boot clock. */
const WALL_JUMP_MS = 20;
/** Shorter suspensions are ignored, because Linux reports the time since boot in steps of 10 ms. */
const MIN_SUSPEND_MS = 50;

/**
 * Returns a monotonic clock that includes time spent suspended. Leases must have expired when the host resumes (time
 * only ever revokes authority), but Node's clock stops during suspension. The suspension is measured with the boot
 * clock, which is read only when the cheaper wall clock jumps, as it does on resume. Setting the wall clock therefore
 * has no effect on the result.
 */
export function suspendAwareClock(sources: ClockSources): DaemonClock {
  const { monotonicMs, bootMs, wallMs } = sources;
  const awakeMs = bootMs() - monotonicMs();
  let gapMs = wallMs() - monotonicMs();
  let suspendedMs = 0;
  return {
    wallMs,
    nowMs: () => {
      const runningMs = monotonicMs();
      const newGapMs = wallMs() - runningMs;
      if (Math.abs(newGapMs - gapMs) >= WALL_JUMP_MS) {
        gapMs = newGapMs;
        const sleptMs = bootMs() - runningMs - awakeMs;
        if (sleptMs >= suspendedMs + MIN_SUSPEND_MS) suspendedMs = sleptMs;
      }
      return Math.floor(runningMs + suspendedMs);
    },
  };
}

export const SYSTEM_CLOCK: DaemonClock = suspendAwareClock({
  monotonicMs: () => performance.now(),
  bootMs: () => uptime() * 1000,
  wallMs: () => Date.now(),
});
