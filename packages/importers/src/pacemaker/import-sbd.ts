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
  SBD_PACEMAKER: ['kept', 'the daemon feeds the watchdog as long as the machine may act'],
  SBD_WATCHDOG_TIMEOUT: ['kept', 'is fencing-watchdog-timeout, where the CIB asks for watchdogs'],
  SBD_DEVICE: [
    'dropped',
    'no shared disk is watched: the watchdog takes its place, for a majority of three or more; two machines need power ' +
      'control. The timeout that counted is on the disk (sbd -d DEVICE dump): write it into fencing-watchdog-timeout',
  ],
  SBD_STARTMODE: [
    'dropped',
    'a machine that was fenced comes back as a new life, and starts nothing before it is admitted',
  ],
  SBD_DELAY_START: ['dropped', 'a proof of fencing is void for a machine that is back, so it need not wait'],
  SBD_TIMEOUT_ACTION: ['dropped', 'a watchdog resets its machine'],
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
      : ['kept', 'is "watchdog" in holdfast.json. sbd holds it until it ends: restart holdfastd after that'];
  return (Object.hasOwn(OUTCOMES, key) && OUTCOMES[key]) || ['dropped', 'is about the process of sbd'];
}

/** Returns the value of a shell assignment, without its quotes or any text after it. */
function unquoted(written: string): string {
  const [, double, single, plain] = /^(?:"([^"]*)"|'([^']*)'|([^\s#;]*))/.exec(written) ?? [];
  return (double ?? single ?? plain ?? '').trim();
}
