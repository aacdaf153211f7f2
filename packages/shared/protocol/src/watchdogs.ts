import { WATCHDOG_KINDS, type WatchdogKind } from '@holdfast/model';

/** Why a device cannot fence its host, as the rest of a sentence about it. */
export const WATCHDOG_PROBLEMS = {
  'alarm-only': 'only raises an alarm and does not reset the host',
  'no-magic-close': 'stops when the daemon is killed (no magic close)',
  'no-timeout': 'does not report its timeout',
  'no-action': 'does not reset the host (module parameter action=none)',
  'unknown-action': 'does not report its action',
  missing: 'does not exist',
  'not-installed': 'is not installed, although the host has its device',
  nowayout: 'cannot be stopped (nowayout), so each restart of the daemon would reset the host',
  'guest-tco': 'belongs to the emulated chipset, which need not reset the guest',
  'in-use': 'is held by another program, such as sbd or systemd',
} as const;
export type WatchdogProblem = keyof typeof WATCHDOG_PROBLEMS;

/** What can go wrong with each kind although it works as designed. */
export const WATCHDOG_RISKS: Readonly<Record<WatchdogKind, string | undefined>> = {
  hardware: undefined,
  emulated:
    'an emulated watchdog stands still while its guest is paused, so a service can run twice for some seconds ' +
    'after the guest resumes',
  softdog:
    'softdog stands still while its kernel hangs or its guest is paused, so a service can run twice until the ' +
    'host is reset or finds that it was fenced',
};

/** A watchdog that a host has, or can have by loading a driver. */
export interface WatchdogDevice {
  /** The device file; absent until the driver is loaded. */
  readonly path?: string;
  /** The name that the driver gives itself, or the name of its module until it is loaded. */
  readonly driver: string;
  readonly kind: WatchdogKind;
  readonly problem?: WatchdogProblem;
  /** Whether its timer runs. Without the problem `in-use`, the daemon feeds it. */
  readonly isRunning?: boolean;
  /** The value of `fencing-watchdog` under which the daemon has armed it. Another value makes it arm anew. */
  readonly armedFor?: WatchdogKind;
}

/** Returns the devices that a node may arm under `fencing-watchdog`: those that run, and then the strongest first. */
export function acceptedWatchdogs(
  devices: readonly WatchdogDevice[],
  weakest: WatchdogKind,
): WatchdogDevice[] {
  const rank = (kind: WatchdogKind) => WATCHDOG_KINDS.indexOf(kind);
  return devices
    .filter(({ kind, problem }) => problem === undefined && rank(kind) <= rank(weakest))
    .sort(
      (a, b) => Number(b.isRunning ?? false) - Number(a.isRunning ?? false) || rank(a.kind) - rank(b.kind),
    );
}

export function describeWatchdog({ path, driver, kind }: WatchdogDevice): string {
  return path === undefined ? `the driver ${driver} (${kind})` : `${path} (${driver}, ${kind})`;
}

/** Says why a host has no device that `acceptedWatchdogs` returns. */
export function whyNoWatchdog(devices: readonly WatchdogDevice[], weakest: WatchdogKind): string {
  const reasons = devices.flatMap((each) =>
    each.problem ? `${describeWatchdog(each)} ${WATCHDOG_PROBLEMS[each.problem]}` : [],
  );
  const kinds = WATCHDOG_KINDS.slice(0, WATCHDOG_KINDS.indexOf(weakest) + 1).join(' or ');
  return reasons.join(', and ') || `there is no ${weakest === 'softdog' ? '' : `${kinds} `}watchdog`;
}
