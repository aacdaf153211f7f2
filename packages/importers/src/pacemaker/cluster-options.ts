import { findInBlocks, MOVED_OPTIONS, setInBlocks } from '@holdfast/formats';
import {
  type AttributeBlock,
  currentOptionName,
  isSecretName,
  OPTIONS_WITHOUT_EFFECT,
  parseBoolean,
} from '@holdfast/model';
import type { Outcome } from '../import-result.ts';

/** The option that keeps the new cluster from acting until an operator turns it off. */
const MAINTENANCE = 'maintenance-mode';
/** In Holdfast this option is the time until a watchdog resets its node; in Pacemaker, how long other nodes wait. */
const WATCHDOG_TIMEOUT = 'fencing-watchdog-timeout';
const OLD_WATCHDOG_TIMEOUT = 'stonith-watchdog-timeout';
/** sbd's default watchdog timeout (SBD_WATCHDOG_TIMEOUT). */
const DEFAULT_WATCHDOG_TIMEOUT = '5s';
/** The property set that takes precedence over all others. */
const FIRST_SET = 'cib-bootstrap-options';

/** Informational options that Pacemaker and its tools maintain for themselves. */
const INFORMATIONAL_OPTIONS: readonly string[] = [
  'dc-version',
  'cluster-infrastructure',
  'last-lrm-refresh',
  'have-watchdog',
];

/** The watchdog setup of the cluster being imported. */
export interface Watchdogs {
  /** The time after which a watchdog resets its node, such as `5s`. Undefined if no file sets it. */
  readonly timeout: string | undefined;
  /** Whether the watchdogs must replace shared-disk (sbd) fencing. */
  readonly replaceDisk: boolean;
}

/** Converts the cluster options: drops those that Holdfast ignores, and turns maintenance mode on. */
export function convertOptions(
  options: readonly AttributeBlock[],
  watchdogs: Watchdogs,
): readonly AttributeBlock[] {
  const old = [OLD_WATCHDOG_TIMEOUT, WATCHDOG_TIMEOUT].flatMap((name) => findInBlocks(options, name) ?? []);
  const usesWatchdog = watchdogs.replaceDisk || old.some((value) => !/^0*[a-z]*$/i.test(value.trim()));
  const kept = options.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name = '' }) => !isDropped(name)),
  }));
  const timeout = watchdogs.timeout ?? DEFAULT_WATCHDOG_TIMEOUT;
  const timed = usesWatchdog
    ? withOption(setInBlocks(kept, OLD_WATCHDOG_TIMEOUT, null), FIRST_SET, WATCHDOG_TIMEOUT, timeout)
    : kept;
  return withOption(timed, FIRST_SET, MAINTENANCE, 'true').filter(
    ({ pairs, idRef }) => pairs.length > 0 || idRef,
  );
}

/** Sets an option in the first set without rules, or in a new set with the given id. */
export function withOption(
  blocks: readonly AttributeBlock[],
  id: string,
  name: string,
  value: string,
): readonly AttributeBlock[] {
  const isThere = blocks.some(({ rules, idRef }) => rules.length === 0 && idRef === undefined);
  return setInBlocks(isThere ? blocks : [...blocks, { id, rules: [], pairs: [] }], name, value);
}

function isDropped(name: string): boolean {
  return (
    INFORMATIONAL_OPTIONS.includes(name) ||
    name === 'cluster-name' ||
    OPTIONS_WITHOUT_EFFECT.has(currentOptionName(name))
  );
}

/** Returns a cluster option's import outcome. @param isOld whether the CIB's schema is older than 3.0 */
export function optionOutcome(written: string, value: string, isOld: boolean): Outcome {
  const name = currentOptionName(isOld ? written.replaceAll('_', '-') : written);
  const moved = isOld && Object.hasOwn(MOVED_OPTIONS, name) ? MOVED_OPTIONS[name] : undefined;
  if (moved) return ['changed', `converted to ${moved.name} in ${moved.section}`];
  if (INFORMATIONAL_OPTIONS.includes(name)) return ['dropped', 'internal to Pacemaker'];
  if (name === 'cluster-name') return ['kept', 'set it on the first node: holdfast cluster init --name'];
  if (isDropped(name)) return ['dropped', 'has no effect in Holdfast (docs/cluster-options.md)'];
  if (name === MAINTENANCE) return ['changed', 'set to true until you turn it off: holdfast maintenance off'];
  if (name === WATCHDOG_TIMEOUT && !/^0*[a-z]*$/i.test(value))
    return [
      'changed',
      'now the time after which a watchdog resets its node; the other nodes wait twice as long',
    ];
  if (name === 'fencing-enabled' && parseBoolean(value) === false)
    return [
      'kept',
      'without fencing, the resources of a lost node do not fail over until an operator confirms that it is off',
    ];
  if (name === 'no-quorum-policy' && value === 'ignore')
    return ['changed', 'treated as not set: no resources are started without quorum'];
  return ['kept', name === written ? 'unchanged' : `renamed to ${name}`];
}

/** Formats an option for the import report, omitting a secret value. */
export function shownPair(name: string, value: string): string {
  return isSecretName(name) ? name : `${name}=${value}`;
}
