import { parseTime } from '../rules/parse-time.ts';

/**
 * Returns the milliseconds until the next multiple of the interval after `origin` (`interval-origin`), so that a
 * recurring operation runs at fixed times regardless of when it was started.
 */
export function startDelayFromOrigin(
  origin: string,
  intervalMs: number,
  nowSeconds: number,
): number | undefined {
  const originSeconds = parseTime(origin);
  if (originSeconds === undefined) return undefined;
  const intervalSeconds = Math.trunc(intervalMs / 1000);
  if (intervalSeconds <= 0) return undefined;
  const passed = (((nowSeconds - originSeconds) % intervalSeconds) + intervalSeconds) % intervalSeconds;
  return passed === 0 ? 0 : (intervalSeconds - passed) * 1000;
}
