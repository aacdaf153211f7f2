import { DEFAULT_TIMING, SILENCE_TOLERANCE_MS } from '../../packages/shared/protocol/src/detection-timing.ts';

/** The settings of a daemon, as in `holdfast.json`. */
export type Settings = Readonly<Record<string, unknown>>;

/** The timing of a new cluster, for tests whose subject is timing. */
export const SHIPPED_TIMING = {
  ...DEFAULT_TIMING,
  silenceToleranceMs: SILENCE_TOLERANCE_MS.initial,
} as const;

/** The harness's default. A host that runs several clusters can stall a daemon for more than a second. */
export const GENEROUS_TIMING = {
  ...SHIPPED_TIMING,
  detectionTimeoutMs: 4000,
  heartbeatIntervalMs: 500,
} as const;

/** For a test about a cluster that fences after its detection timeout, as one from before version 0.11.0 does. */
export const NO_TOLERANCE = { silenceToleranceMs: 0 } as const;

/**
 * Completes the timing of a test's settings. The tolerance is added to any detection timeout, because a daemon would
 * take an explicit timeout as a reason to have none.
 */
export function withTiming(settings: Settings = {}): Settings {
  if (!('detectionTimeoutMs' in settings)) return { ...GENEROUS_TIMING, ...settings };
  // A timeout that is named but undefined leaves the whole timing to the daemon.
  if (settings.detectionTimeoutMs === undefined) return settings;
  return { silenceToleranceMs: SHIPPED_TIMING.silenceToleranceMs, ...settings };
}

const TIME_FACTOR = Number(process.env.HOLDFAST_TIME_FACTOR || 1);
if (!(TIME_FACTOR > 0 && TIME_FACTOR <= 100))
  throw new Error('HOLDFAST_TIME_FACTOR must be a number above 0 and at most 100');

/** Multiplies a time limit by HOLDFAST_TIME_FACTOR. */
export function scaled(limitMs: number): number {
  return Math.ceil(limitMs * TIME_FACTOR);
}

/** The minimum and maximum polling interval. Milliseconds. */
const POLL_INTERVAL_MS = { least: 50, most: 300 };

/** Lets a fault last, or gives something that must not happen the time to happen. Use `until` for everything else. */
export function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}

/**
 * Polls `check` until it returns a value other than undefined or false. A slow check is polled less often, to leave CPU
 * time for the work that is awaited.
 * @throws Error on timeout, with `what` and the last error
 */
export async function until<T>(
  what: string,
  timeoutMs: number,
  check: () => Promise<T | undefined | false> | T | undefined | false,
): Promise<T> {
  const deadlineMs = performance.now() + scaled(timeoutMs);
  let problem = 'it has not happened';
  while (performance.now() < deadlineMs) {
    const checkedMs = performance.now();
    try {
      const answer = await check();
      if (answer !== undefined && answer !== false) return answer;
    } catch (error) {
      problem = error instanceof Error ? error.message : String(error);
    }
    await pause(
      Math.min(POLL_INTERVAL_MS.most, Math.max(POLL_INTERVAL_MS.least, performance.now() - checkedMs)),
    );
  }
  throw new Error(`${what}: not within ${scaled(timeoutMs)} ms: ${problem}`);
}
