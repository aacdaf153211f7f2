import { type DurationLimits, readDuration } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';

/** The flag of the commands that turn maintenance mode on. */
export const MAINTENANCE_FLAGS = {
  for: Flags.string({
    description: 'Let the cluster end the maintenance after this time, such as 30m or 2h',
    helpValue: 'DURATION',
  }),
};

/** The limits of a drain's phase and of a timed maintenance. */
export const SECOND_TO_WEEK = { min: 1000, max: 7 * 86_400_000 } as const;

/** How long `--wait` without a value waits. Milliseconds. */
const BARE_WAIT_MS = 600_000;

/** Defines a flag whose value is a duration in milliseconds. */
export function durationFlag(description: string, limits: DurationLimits = {}, helpGroup?: string) {
  return Flags.custom<number>({
    parse: async (text, _context, { name }) => readDuration(name, text, limits),
  })({ description, helpValue: 'DURATION', ...(helpGroup ? { helpGroup } : {}) });
}

/** Defines a duration flag with a default, which is given as the user would write it. */
export function durationFlagOr(byDefault: string, description: string, limits: DurationLimits = {}) {
  return Flags.custom<number>({
    parse: async (text, _context, { name }) => readDuration(name, text, limits),
    defaultHelp: async () => byDefault,
  })({ description, helpValue: 'DURATION', default: readDuration('', byDefault, limits) });
}

/** Defines the flag with which a command waits for its result. A description states the command's own default. */
export function waitFlag(description?: string) {
  const usual = 'Wait for the result, and fail once it cannot come (without a value: 10min)';
  return durationFlag(description ?? usual, { min: 0 }, description === undefined ? 'CHANGE' : undefined);
}

/** Gives a value to `--wait` if it has none, and turns `--no-wait` into `--wait=0`. */
export function withWaitValue(argv: readonly string[], bareMs = BARE_WAIT_MS): string[] {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  return argv.map((word, at) => {
    if (at >= end) return word;
    if (word === '--no-wait') return '--wait=0';
    const isBare = word === '--wait' && !/^[-+.]?\d/.test(argv[at + 1] ?? '');
    return isBare ? `--wait=${bareMs}ms` : word;
  });
}

/** Returns the end of a maintenance in ISO 8601 format, or undefined without `--for`. @throws HoldfastError USAGE */
export function maintenanceEnd(duration: string | undefined, on: boolean, nowMs: number): string | undefined {
  if (duration === undefined) return undefined;
  if (!on) throw new HoldfastError('USAGE', { problem: '--for can be used only with "on"' });
  return new Date(nowMs + readDuration('for', duration, SECOND_TO_WEEK)).toISOString();
}

/** Returns the words that follow "on" in the confirmation. */
export function forText(duration: string | undefined): string {
  return duration === undefined ? '' : ` for ${duration.replace(/\d$/, '$& s')}`;
}

/** Returns a flag with further names, which the help omits. */
export function withHiddenName<T>(flag: T, names: { readonly aliases: string[] }): T {
  return { ...flag, ...names };
}
