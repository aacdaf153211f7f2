import { type ClusterInformation, parseTime } from '@holdfast/model';
import type { SimulateOptions } from './simulation.ts';

/** Returns the simulated time in epoch seconds: `now`, else the input's execution date, else the fallback. */
export function effectiveTime(input: ClusterInformation, options: SimulateOptions): number {
  const fallback = options.fallbackSeconds ?? 0;
  if (options.now !== undefined) return parseTime(options.now, fallback) ?? fallback;
  return executionDate(input) ?? fallback;
}

/** Returns the time at which the input was recorded, in epoch seconds. */
export function executionDate(input: ClusterInformation): number | undefined {
  const text = input.header['execution-date'];
  return text !== undefined && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}
