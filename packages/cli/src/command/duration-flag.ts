import { fractionalDurationMs, HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';

const WEEK_MS = 7 * 86_400_000;

/** The flag of the commands that turn maintenance mode on. */
export const MAINTENANCE_FLAGS = {
  for: Flags.string({
    description: 'Let the cluster end the maintenance after this time, such as 30m or 2h',
    helpValue: 'DURATION',
  }),
};

/** Parses the duration of a flag into milliseconds. @throws HoldfastError USAGE */
export function durationFlagMs(flag: string, text: string): number {
  // The parser of the CIB ignores what follows the first unit, and would read `1h30m` as one hour.
  const ms = /^\d+(?:\.\d+)? ?(?:s|sec|m|min|h|d)?$/.test(text) ? fractionalDurationMs(text) : undefined;
  if (ms !== undefined && ms >= 1000 && ms <= WEEK_MS) return ms;
  const problem = `invalid --${flag} "${text}": expected a duration from 1s to 7d, such as 90s, 30m or 2h`;
  throw new HoldfastError('USAGE', { problem });
}

/** Returns the end of a maintenance in ISO 8601 format, or undefined without `--for`. @throws HoldfastError USAGE */
export function maintenanceEnd(duration: string | undefined, on: boolean, nowMs: number): string | undefined {
  if (duration === undefined) return undefined;
  if (!on) throw new HoldfastError('USAGE', { problem: '--for can be used only with "on"' });
  return new Date(nowMs + durationFlagMs('for', duration)).toISOString();
}

/** Returns the words that follow "on" in the confirmation. */
export function forText(duration: string | undefined): string {
  return duration === undefined ? '' : ` for ${duration.replace(/\d$/, '$& s')}`;
}
