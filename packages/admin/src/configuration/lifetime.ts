import { HoldfastError, parseDurationMs } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { ruleDate } from './timed-edit.ts';

/** The flag of commands whose constraint may end by itself. */
export const LIFETIME_FLAGS = {
  for: Flags.string({
    description: 'only for this time, such as 2h or PT5M; without it, until it is cleared',
  }),
};

/** The end of a time that begins now, as a rule takes it. @throws HoldfastError USAGE */
export function endOf(lifetime: string | undefined): { until?: string } {
  if (lifetime === undefined) return {};
  const ms = parseDurationMs(lifetime);
  if (ms === undefined || ms <= 0)
    throw new HoldfastError('USAGE', { problem: `"${lifetime}" is no time (2h, 30min, PT5M)` });
  return { until: ruleDate(Date.now() + ms) };
}
