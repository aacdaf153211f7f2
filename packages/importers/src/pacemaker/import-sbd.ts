import type { ForeignFile, ImportReport, Outcome } from '../import-result.ts';

/** The watchdog settings read from sbd's configuration. */
export interface SbdFacts {
  /** The watchdog device, or undefined if none is used. */
  readonly watchdog: string | undefined;
  /** The time after which the watchdog resets its node. */
  readonly watchdogTimeout: string;
}

const DEFAULTS = { device: '/dev/watchdog', seconds: '5' };

const OUTCOMES: Readonly<Record<string, Outcome>> = {
  SBD_PACEMAKER: ['kept', 'the daemon feeds the watchdog as long as the node is allowed to act'],
  SBD_WATCHDOG_TIMEOUT: ['kept', 'converted to fencing-watchdog-timeout if the CIB enables watchdog fencing'],
  SBD_DEVICE: [
    'dropped',
    'disk-based SBD is not supported: watchdog fencing replaces it for a majority of three or more nodes; two ' +
      'nodes require a fence device. The effective timeout is stored on the disk (sbd -d DEVICE dump): copy it to ' +
      'fencing-watchdog-timeout',
  ],
  SBD_STARTMODE: [
    'dropped',
    'a fenced node rejoins as a new incarnation and starts no resources until it is admitted',
  ],
  SBD_DELAY_START: [
    'dropped',
    'no delay is needed: a fencing confirmation does not apply to a node that has rejoined',
  ],
  SBD_TIMEOUT_ACTION: ['dropped', 'a watchdog always resets its node'],
};

/** Imports `/etc/default/sbd` or `/etc/sysconfig/sbd`. These are shell assignments, so the last one wins. */
export function importSbd({ name: file, text }: ForeignFile, list: ImportReport): SbdFacts {
  const values = new Map<string, string>();
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [, key = '', written = ''] = /^\s*(?:export\s+)?(\w+)=(.*)$/.exec(line) ?? [];
    if (key === '') continue;
    const value = unquoted(written);
    // An empty assignment clears the earlier value.
    values.delete(key);
    if (value === '') continue;
    values.set(key, value);
    const [outcome, reason] = outcomeOf(key, value);
    list.add(outcome, file, at + 1, `${key}=${value}`, reason);
  }
  const device = values.get('SBD_WATCHDOG_DEV') ?? DEFAULTS.device;
  return {
    watchdog: device === '/dev/null' ? undefined : device,
    watchdogTimeout: `${values.get('SBD_WATCHDOG_TIMEOUT') ?? DEFAULTS.seconds}s`,
  };
}

function outcomeOf(key: string, value: string): Outcome {
  if (key === 'SBD_WATCHDOG_DEV')
    return value === '/dev/null'
      ? ['kept', 'no watchdog is used']
      : [
          'kept',
          'converted to "watchdog" in holdfast.json. sbd holds the device until it exits: restart holdfastd after ' +
            'sbd has stopped with Corosync',
        ];
  return (Object.hasOwn(OUTCOMES, key) && OUTCOMES[key]) || ['dropped', 'applies only to the sbd process'];
}

/** Returns the value of a shell assignment, without its quotes or any text after it. */
function unquoted(written: string): string {
  const [, double, single, plain] = /^(?:"([^"]*)"|'([^']*)'|([^\s#;]*))/.exec(written) ?? [];
  return (double ?? single ?? plain ?? '').trim();
}
