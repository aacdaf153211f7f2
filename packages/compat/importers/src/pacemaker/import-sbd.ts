import { isTrue } from '@holdfast/model';
import type { ForeignFile, ImportReport, Outcome } from '../import-result.ts';
import { linesOf, type VariableLine } from './shell-variables.ts';

/** The settings read from sbd's configuration. */
export interface SbdFacts {
  /** The shared disks. Empty if there are none, or if they are not given as literal paths. */
  readonly disks: readonly string[];
  /** The watchdog device, or undefined if none is used. */
  readonly watchdog: string | undefined;
  /** The time after which the watchdog resets its node. */
  readonly watchdogTimeout: string;
}

const DEFAULTS = { device: '/dev/watchdog', seconds: '5' };

const LITERAL_PATH = /^\/[^$`]*$/;

const NO_DELAY: Outcome = [
  'dropped',
  'no delay is needed: a fencing confirmation does not apply to a node that has rejoined',
];
const READ_BY_SBD: Outcome = ['kept', 'holdfast-sbd.service passes it to sbd: keep this file'];
const NO_WATCHDOG: Outcome = [
  'changed',
  'holdfast-sbd.service does not start without a watchdog: give sbd one on every node',
];

/** The outcomes if the daemon's own watchdog replaces sbd. */
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  SBD_DEVICE: [
    'dropped',
    'the CIB has no fence device for these disks, so sbd is not needed. Its effective timeout is stored on the ' +
      'disk (sbd -d DEVICE dump): copy it to fencing-watchdog-timeout if you use the watchdog',
  ],
  SBD_STARTMODE: [
    'dropped',
    'a fenced node rejoins as a new incarnation and starts no resources until it is admitted',
  ],
  SBD_DELAY_START: NO_DELAY,
  SBD_TIMEOUT_ACTION: ['dropped', 'a watchdog always resets its node'],
};

/** Returns the value of a variable. As in the shell, the last assignment wins, and an empty one clears it. */
function variable(lines: readonly VariableLine[], name: string): string | undefined {
  return lines.findLast(({ key }) => key === name)?.value || undefined;
}

/** Parses a list of disks, separated by semicolons. Returns none unless all are literal paths. */
export function sbdDisks(text = ''): string[] {
  const disks = text.split(/[;\s]+/).filter((each) => each !== '');
  return disks.every((each) => LITERAL_PATH.test(each)) ? disks : [];
}

/** Reads the settings from `/etc/default/sbd` or `/etc/sysconfig/sbd`. */
export function readSbd({ text }: ForeignFile): SbdFacts {
  const lines = linesOf(text);
  const device = variable(lines, 'SBD_WATCHDOG_DEV') ?? DEFAULTS.device;
  return {
    disks: sbdDisks(variable(lines, 'SBD_DEVICE')),
    watchdog: device === '/dev/null' ? undefined : device,
    watchdogTimeout: `${variable(lines, 'SBD_WATCHDOG_TIMEOUT') ?? DEFAULTS.seconds}s`,
  };
}

/** What the converted cluster still uses of sbd's work. */
interface SbdUse {
  readonly usesSbd: boolean;
  readonly usesWatchdog: boolean;
}

/** Reports each line of sbd's settings. */
export function reportSbd({ name: file, text }: ForeignFile, cluster: SbdUse, list: ImportReport): void {
  const lines = linesOf(text);
  for (const each of lines) {
    const { line, key, value } = each;
    if (key === '') list.add('dropped', file, line, 'this line', 'not an assignment, and it is not run');
    if (key === '' || value === '') continue;
    const [outcome, reason] = outcomeOf(each, lines, cluster);
    list.add(outcome, file, line, `${key}=${value}`, reason);
  }
}

const UNARMED: Outcome = [
  'changed',
  'the watchdog stays unarmed, because the CIB does not enable watchdog fencing: set fencing-watchdog-timeout',
];

function outcomeOf(setting: VariableLine, lines: readonly VariableLine[], cluster: SbdUse): Outcome {
  if (lines.some(({ key, line }) => key === setting.key && line > setting.line))
    return ['dropped', 'a later assignment replaces it'];
  return cluster.usesSbd ? poisonPillOutcome(setting) : disklessOutcome(setting, lines, cluster.usesWatchdog);
}

/** Returns the outcome of a setting if sbd keeps running, under holdfast-sbd.service. */
function poisonPillOutcome({ key, value }: VariableLine): Outcome {
  switch (key) {
    case 'SBD_DEVICE':
      return sbdDisks(value).length > 0
        ? READ_BY_SBD
        : [
            'changed',
            'not a list of literal paths, and holdfast-sbd.service expands nothing: write them out',
          ];
    case 'SBD_PACEMAKER':
      return isTrue(value)
        ? [
            'changed',
            'holdfast-sbd.service turns it off, so a node that loses its disks is reset even if it has quorum. With ' +
              'a single disk, an outage of that disk resets every node (docs/fencing.md)',
          ]
        : READ_BY_SBD;
    case 'SBD_SYNC_RESOURCE_STARTUP':
      return ['dropped', 'holdfast-sbd.service turns it off, and holdfastd starts only after sbd instead'];
    case 'SBD_DELAY_START':
      return NO_DELAY;
    case 'SBD_WATCHDOG_DEV':
      return value === '/dev/null' ? NO_WATCHDOG : READ_BY_SBD;
    case 'SBD_WATCHDOG':
      return isTrue(value) ? READ_BY_SBD : NO_WATCHDOG;
    case 'SBD_PIDFILE':
      return ['dropped', 'holdfast-sbd.service uses its own pid file'];
    case 'SBD_OPTS':
      return /(^|\s)-[a-zA-Z]*[Pcz]/.test(value)
        ? ['changed', 'the options -P, -c and -z make sbd watch Pacemaker and Corosync: remove them']
        : READ_BY_SBD;
    default:
      return READ_BY_SBD;
  }
}

/** Returns the outcome of a setting if the daemon replaces sbd. @param isArmed whether it will arm the watchdog */
function disklessOutcome(
  { key, value }: VariableLine,
  lines: readonly VariableLine[],
  isArmed: boolean,
): Outcome {
  switch (key) {
    case 'SBD_WATCHDOG_DEV':
      return deviceOutcome(value, isArmed);
    case 'SBD_WATCHDOG_TIMEOUT':
      if (!/^0*[1-9]\d*$/.test(value))
        return ['changed', 'not a number of seconds: set fencing-watchdog-timeout yourself'];
      if (!isArmed) return UNARMED;
      return variable(lines, 'SBD_DEVICE') === undefined
        ? ['kept', 'converted to fencing-watchdog-timeout']
        : ['changed', 'converted to fencing-watchdog-timeout, but sbd used the timeout on its disk instead'];
    case 'SBD_PACEMAKER':
      if (!isArmed) return UNARMED;
      return isTrue(value)
        ? ['kept', 'the daemon feeds the watchdog as long as the node is allowed to act']
        : ['changed', 'the watchdog always depends on quorum, regardless of this setting (docs/fencing.md)'];
    default:
      return (Object.hasOwn(OUTCOMES, key) && OUTCOMES[key]) || ['dropped', 'applies only to sbd itself'];
  }
}

function deviceOutcome(device: string, isArmed: boolean): Outcome {
  if (device === '/dev/null')
    return isArmed
      ? ['changed', 'watchdog fencing needs a device: run holdfast cluster watchdog']
      : ['kept', 'no watchdog is used'];
  if (!LITERAL_PATH.test(device))
    return ['changed', 'not a literal path: correct "watchdog" in each holdfast.json'];
  if (!isArmed) return UNARMED;
  return [
    'changed',
    'converted to "watchdog" in holdfast.json. sbd holds the device until it exits: restart holdfastd after sbd ' +
      'has stopped with Corosync',
  ];
}
