import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { WatchdogProblem } from '@holdfast/protocol';

/** Properties of the driver behind a watchdog device, read from sysfs. */
export interface WatchdogDriver {
  readonly name: string;
  /** The effective timeout; undefined if the driver does not report it. */
  readonly timeoutMs: number | undefined;
  /** Why the driver would not reset this host when the daemon dies; undefined if it would. */
  readonly problem: WatchdogProblem | undefined;
  /** Whether the watchdog cannot be stopped once it is opened (`nowayout`). */
  readonly isNowayout: boolean;
  /** Whether a program has started its timer. */
  readonly isRunning: boolean;
}

/** The sysfs directories that describe watchdogs and kernel modules. */
export interface WatchdogDirectories {
  /** @default /sys/class/watchdog */
  readonly sysDirectory?: string;
  /** @default /sys/module */
  readonly moduleDirectory?: string;
}

/** Bits of `options`, from linux/watchdog.h. */
const MAGIC_CLOSE = 0x0100;
const ALARM_ONLY = 0x0400;
export const SOFTDOG = 'Software Watchdog';
/** The watchdog of Intel AMT, which many PCs have beside that of their chipset. */
const INTEL_AMT = 'iamt_wdt';

/**
 * Inspects the driver of a device. The watchdog must reset the host when the daemon is killed, which closes the device.
 * A driver without magic close stops its timer instead, and some drivers only raise an alarm.
 */
export function watchdogDriver(device: string, directories: WatchdogDirectories = {}): WatchdogDriver {
  const { sysDirectory = '/sys/class/watchdog', moduleDirectory = '/sys/module' } = directories;
  // /dev/watchdog is either an alias of watchdog0 or a legacy driver that predates the watchdog class.
  const isLegacyName = basename(device) === 'watchdog';
  const directory = join(sysDirectory, isLegacyName ? 'watchdog0' : basename(device));
  const ipmi = join(moduleDirectory, 'ipmi_watchdog', 'parameters');
  const isIpmi = isLegacyName && existsSync(ipmi) && read(directory, 'state') !== 'active';
  return isIpmi ? ipmiDriver(ipmi) : classDriver(directory, moduleDirectory);
}

function classDriver(directory: string, moduleDirectory: string): WatchdogDriver {
  const identity = read(directory, 'identity') ?? 'the watchdog';
  const isNowayout = read(directory, 'nowayout') === '1';
  // Kernels before 6.3 do not expose `options`.
  const options = Number(read(directory, 'options') ?? (identity === INTEL_AMT ? ALARM_ONLY : MAGIC_CLOSE));
  const isSilent =
    identity === SOFTDOG && /^[1Y]/.test(read(moduleDirectory, 'softdog/parameters/soft_noboot') ?? '');
  const problem =
    (options & ALARM_ONLY) !== 0 || isSilent
      ? 'alarm-only'
      : (options & MAGIC_CLOSE) === 0 && !isNowayout
        ? 'no-magic-close'
        : undefined;
  const timeoutMs = milliseconds(read(directory, 'timeout'));
  return { name: identity, timeoutMs, problem, isNowayout, isRunning: read(directory, 'state') === 'active' };
}

/** Reads the module parameters of ipmi_watchdog, which is not in the sysfs watchdog class. */
function ipmiDriver(parameters: string): WatchdogDriver {
  const action = read(parameters, 'action');
  return {
    name: 'ipmi_watchdog',
    timeoutMs: milliseconds(read(parameters, 'timeout')),
    problem: action === 'none' ? 'no-action' : action ? undefined : 'unknown-action',
    isNowayout: /^[1Y]/.test(read(parameters, 'nowayout') ?? ''),
    isRunning: false,
  };
}

function milliseconds(seconds: string | undefined): number | undefined {
  const value = Number(seconds ?? 0);
  return value > 0 ? value * 1000 : undefined;
}

function read(directory: string, name: string): string | undefined {
  try {
    return readFileSync(join(directory, name), 'utf8').trim();
  } catch (error) {
    // Only a file that this kernel does not have may be replaced by a default.
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : '';
  }
}
