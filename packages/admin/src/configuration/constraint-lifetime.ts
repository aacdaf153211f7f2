import { HoldfastError, parseDurationMs } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { ruleDate } from './timed-edit.ts';

/** The `--for` flag of commands that can create an expiring constraint. */
export const LIFETIME_FLAGS = {
  for: Flags.string({
    description: 'Lifetime of the constraint, such as 2h or PT5M (default: until it is cleared)',
  }),
};

/** Returns the expiry date, in rule syntax, of a lifetime that starts at `nowMs`. @throws HoldfastError USAGE */
export function expiryOf(lifetime: string | undefined, nowMs: number): { until?: string } {
  if (lifetime === undefined) return {};
  const ms = parseDurationMs(lifetime);
  if (ms === undefined || ms <= 0)
    throw new HoldfastError('USAGE', {
      problem: `invalid duration "${lifetime}": use e.g. 2h, 30min or PT5M`,
    });
  return { until: ruleDate(nowMs + ms) };
}
