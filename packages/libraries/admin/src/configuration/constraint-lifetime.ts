import { Flags } from '@oclif/core';
import { readDuration } from '../read-duration.ts';
import { ruleDate } from './timed-edit.ts';

/** The `--for` flag of commands that can create an expiring constraint. */
export const LIFETIME_FLAGS = {
  for: Flags.string({
    description: 'Lifetime of the constraint, such as 2h or PT5M (default: until it is cleared)',
    helpValue: 'DURATION',
  }),
};

/** Returns the expiry date, in rule syntax, of a lifetime that starts at `nowMs`. @throws HoldfastError USAGE */
export function expiryOf(lifetime: string | undefined, nowMs: number): { until?: string } {
  if (lifetime === undefined) return {};
  return { until: ruleDate(nowMs + readDuration('for', lifetime)) };
}
