import { stat } from 'node:fs/promises';
import { type CheckResult, SUPPLIED_LATER, unchecked, unready } from './check-result.ts';
import { appearsLater, isAbsence, isBelow } from './host-files.ts';
import { addressesIn, type Supplies } from './supplies.ts';

/** A test or a `validate-all` action that has failed. */
export interface Failure {
  readonly reason: string;
  readonly output: string;
  /** Whether it may have failed for the lack of an address or a server that comes with an earlier start. */
  readonly mayNeedOthers: boolean;
}

/** Causes that no mount, address or server removes. A message in another language leaves its check without a result. */
const LOCAL_CAUSE = new RegExp(
  [
    'unknown (?:directive|keyword|option|variable|user|group)|invalid (?:command|value)|unexpected (?:end|")|permission denied',
    "(?:user|group) \\S+ (?:doesn't|does not) exi",
  ].join('|'),
  'i',
);
const MAX_PATHS = 20;

/** Decides whether a failure would remain after the starts that come first. */
export async function judgeFailure(
  { reason, output, mayNeedOthers }: Failure,
  supplies: Supplies,
): Promise<CheckResult> {
  // Apache only warns of a missing document root.
  const errors = output.replace(/^.*\bwarn(?:ing)?\b.*$/gim, '');
  let hasLocalCause = LOCAL_CAUSE.test(errors);
  for (const path of new Set((errors.match(/(?<![\w/:.])\/[\w./@+-]*\w/g) ?? []).slice(0, MAX_PATHS))) {
    if (isBelow(path, supplies.paths)) return unchecked(SUPPLIED_LATER);
    if (!(await stat(path).then(() => false, isAbsence))) continue;
    if (await appearsLater(path, supplies.paths)) return unchecked(SUPPLIED_LATER);
    hasLocalCause = true;
  }
  const namesAddress = addressesIn(errors).some((each) => supplies.addresses.includes(each));
  const isOpen = (supplies.hasStorage || mayNeedOthers || namesAddress) && !hasLocalCause;
  return supplies.isAnything || isOpen
    ? unchecked(`an earlier start may cure this: ${reason}`)
    : unready(reason);
}
