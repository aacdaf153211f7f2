import { dashedOptionName, findInBlocks, MOVED_OPTIONS, setInBlocks } from '@holdfast/formats';
import {
  type AttributeBlock,
  CLUSTER_OPTIONS,
  currentOptionName,
  ignoredRuleWarning,
  isSecretName,
  type NameValue,
  noEffectWarning,
  type OptionName,
  optionValue,
  SETTINGS,
  valueProblem,
} from '@holdfast/model';
import type { Outcome } from '../import-result.ts';
import type { SourceObject } from './cib-source-objects.ts';
import type { ImportedCluster } from './imported-cluster.ts';

/** The option that keeps the new cluster from acting until an operator turns it off. */
const MAINTENANCE = 'maintenance-mode';
/** In Holdfast this option is the time until a watchdog resets its node; in Pacemaker, how long other nodes wait. */
const WATCHDOG_TIMEOUT = 'fencing-watchdog-timeout';
const OLD_WATCHDOG_TIMEOUT = 'stonith-watchdog-timeout';
/** sbd's default watchdog timeout (SBD_WATCHDOG_TIMEOUT). */
const DEFAULT_WATCHDOG_TIMEOUT = '5s';
/** The property set that takes precedence over all others. */
const FIRST_SET = 'cib-bootstrap-options';

/** The watchdog setup of the cluster being imported. */
export interface Watchdogs {
  /** The time after which a watchdog resets its node, such as `5s`. Undefined if no file sets it. */
  readonly timeout: string | undefined;
  /** Whether sbd keeps the watchdogs, for poison-pill fencing. */
  readonly belongToSbd: boolean;
}

/** Converts the cluster options: drops those that Holdfast ignores, and turns maintenance mode on. */
export function convertOptions(
  options: readonly AttributeBlock[],
  watchdogs: Watchdogs,
): readonly AttributeBlock[] {
  const old = [OLD_WATCHDOG_TIMEOUT, WATCHDOG_TIMEOUT].flatMap((name) => findInBlocks(options, name) ?? []);
  const usesWatchdog = !watchdogs.belongToSbd && old.some((value) => !/^0*[a-z]*$/i.test(value.trim()));
  // An option that the import sets is removed from every set, because another set could take precedence.
  const replaced: readonly string[] =
    usesWatchdog || watchdogs.belongToSbd ? [MAINTENANCE, WATCHDOG_TIMEOUT] : [MAINTENANCE];
  const isKept = ({ name = '', value }: NameValue): boolean =>
    reasonToDrop(name, value) === undefined && !replaced.includes(currentOptionName(name));
  const kept = options.map((block) => ({ ...block, pairs: block.pairs.filter(isKept).map(inLowerCase) }));
  const timeout = watchdogs.timeout ?? DEFAULT_WATCHDOG_TIMEOUT;
  const timed = usesWatchdog ? withOption(kept, FIRST_SET, WATCHDOG_TIMEOUT, timeout) : kept;
  return withOption(timed, FIRST_SET, MAINTENANCE, 'true').filter(
    ({ pairs, idRef }) => pairs.length > 0 || idRef,
  );
}

/** Writes the value of an option that takes one of several words in lower case, as the daemon expects it. */
function inLowerCase(pair: NameValue): NameValue {
  const takesWords = typeof CLUSTER_OPTIONS.get(currentOptionName(pair.name ?? '')) === 'object';
  return takesWords && pair.value !== undefined ? { ...pair, value: pair.value.toLowerCase() } : pair;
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

/** Returns why an option is left out: it is information, or none of its values has an effect. */
function reasonToDrop(name: string, value: string | undefined): string | undefined {
  const entry = SETTINGS.option.get(currentOptionName(name));
  if (entry?.isInformation) return entry.advice;
  return entry?.only ? undefined : noEffectWarning('option', name, value);
}

/** Says how a running Holdfast cluster differs under a value, which is undefined if the option is not set. */
type Difference = (value: string | undefined, cluster: ImportedCluster) => string | false;

/** Two nodes can be lost at once, without the loss of quorum, only in a cluster of this size or more. */
const NODES_FOR_TWO_LOSSES = 5;

/** The options that can behave differently than in Pacemaker, as docs/reference/cluster-options.md describes. */
const DIFFERENCES: Partial<Record<OptionName, Difference>> = {
  'cluster-name': (value) =>
    value !== undefined &&
    'only sets #cluster-name for rules: name the cluster on the first node with holdfast cluster init --name',
  'concurrent-fencing': (value, { members }) =>
    value === undefined &&
    members.length >= NODES_FOR_TWO_LOSSES &&
    'several nodes can be fenced at once, unlike in Pacemaker 2: set it to false if your devices cannot do that',
  'enable-acl': (value) =>
    optionValue('enable-acl', value) &&
    'Holdfast requires write access for a few more changes: compare your roles with docs/security.md',
  'fence-reaction': (value) =>
    optionValue('fence-reaction', value) === 'panic' &&
    'only an armed watchdog resets the node; without one, panic is treated as stop (docs/fencing.md)',
  'fencing-enabled': (value) =>
    !optionValue('fencing-enabled', value) &&
    'Pacemaker takes over from a lost node without fencing it, but Holdfast waits until an operator confirms ' +
      'that the node is off: set up fencing and remove this option (docs/fencing.md)',
  'fencing-watchdog-timeout': (value, { usesWatchdog }) =>
    value !== undefined &&
    usesWatchdog &&
    "now the time after which a watchdog resets its node, taken from sbd's settings or its default of " +
      `${DEFAULT_WATCHDOG_TIMEOUT}; the other nodes wait twice as long`,
  'no-quorum-policy': quorumLossDifference,
  'priority-fencing-delay': (value) =>
    optionValue('priority-fencing-delay', value) > 0 &&
    'applies only when two voters cannot reach each other, and Holdfast may wait longer (docs/two-machines.md)',
  'unsafe-recovery': (value) =>
    optionValue('unsafe-recovery', value) &&
    'Pacemaker ignores it, but Holdfast then recovers resources without fencing: remove it unless you want that',
};

function quorumLossDifference(value: string | undefined, { configuration }: ImportedCluster): string | false {
  switch (optionValue('no-quorum-policy', value)) {
    case undefined:
      return (
        'Pacemaker stops the resources of a node without quorum, but Holdfast keeps them running if the other ' +
        'nodes must power it off before they take over: set it to stop if you rely on that'
      );
    case 'ignore':
      return false;
    case 'freeze':
      return 'the resources keep running without quorum, but one that fails is not recovered until quorum returns';
    case 'fence':
    case 'suicide':
      return 'a node without quorum stops its resources, and only an armed watchdog resets it (docs/fencing.md)';
    default:
      return (
        configuration.resources.some(({ kind }) => kind === 'clone') &&
        'applies only to resources that must not run twice: the instances of an anonymous clone keep running ' +
          'without quorum unless they are promoted'
      );
  }
}

/** Returns the options that are not set and whose default behaves differently, each with the reason. */
export function differingDefaults(cluster: ImportedCluster): [name: string, reason: string][] {
  return Object.entries(DIFFERENCES).flatMap(([name, difference]): [string, string][] => {
    const reason = cluster.facts.option(name) === undefined && difference(undefined, cluster);
    return reason === false ? [] : [[name, `was not set; ${reason}`]];
  });
}

export function optionOutcome({ element, isConditional }: SourceObject, cluster: ImportedCluster): Outcome {
  const { name: written = '', value } = element.attributes;
  const name = currentOptionName(cluster.isOld ? dashedOptionName(written) : written);
  const moved = cluster.isOld && Object.hasOwn(MOVED_OPTIONS, name) ? MOVED_OPTIONS[name] : undefined;
  if (moved) return ['changed', `converted to ${moved.name} in ${moved.section}`];
  const reason = reasonToDrop(name, value);
  if (reason !== undefined) return ['dropped', reason];
  if (name === WATCHDOG_TIMEOUT && cluster.usesSbd)
    return ['dropped', 'sbd holds the watchdog, so a lost node never counts as fenced by its timeout alone'];
  if (name === MAINTENANCE)
    return isConditional
      ? ['dropped', 'its rule could end maintenance during the migration: add it again afterwards']
      : ['changed', 'set to true until you turn it off: holdfast maintenance off'];
  if (name === '' || value === undefined)
    return ['changed', 'only the policy engine reads a pair without a name or a value: write both'];
  const pairs = cluster.configuration.options.flatMap((block) => block.pairs);
  if (!pairs.some((each) => currentOptionName(each.name ?? '') === name))
    return ['dropped', 'removed when the CIB was upgraded from its old schema'];
  const type = CLUSTER_OPTIONS.get(name);
  if (type === undefined)
    return ['changed', 'not a known cluster option: it is stored for agents and scripts; check its spelling'];
  const problem = valueProblem(value, type);
  if (problem !== undefined) return ['changed', `the value ${problem}: correct it`];
  const differences = [
    isConditional === true && ignoredRuleWarning(name),
    noEffectWarning('option', name, value),
    DIFFERENCES[name as OptionName]?.(value, cluster),
  ].filter((each) => typeof each === 'string');
  if (differences.length > 0) return ['changed', differences.join('; ')];
  return ['kept', name === written ? 'unchanged' : `renamed to ${name}`];
}

/** Formats an option for the import report, omitting a secret value. */
export function shownPair(name: string, value: string): string {
  return isSecretName(name) ? name : `${name}=${value}`;
}
