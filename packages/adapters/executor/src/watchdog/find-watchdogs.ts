import { execFile } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import type { WatchdogDevice, WatchdogProblem } from '@holdfast/protocol';
import { SOFTDOG, type WatchdogDriver, watchdogDriver } from './watchdog-driver.ts';

export interface WatchdogSearch {
  /** The device in the node's settings, which is then the only choice. */
  readonly device?: string | undefined;
  /** The directory that contains `sys`, `dev` and `lib`. @default / */
  readonly root?: string;
  /** Whether the host is a virtual machine. @default as systemd-detect-virt says */
  readonly isGuest?: boolean;
}

/** The PCI vendor and device of the watchdog that QEMU emulates. */
const I6300ESB = 'pci:v00008086d000025AB';
const DETECT_TIMEOUT_MS = 2000;

let guest: Promise<boolean> | undefined;

/** Returns the host's watchdogs, including those whose driver is not loaded. It opens none. */
export async function findWatchdogs(search: WatchdogSearch): Promise<WatchdogDevice[]> {
  const { device, root = '/' } = search;
  const names = globSync('watchdog*', { cwd: join(root, 'sys/class/watchdog') }).sort();
  // A container shows the watchdogs of its host, but has no files for them.
  const paths = device ? [device] : names.map((name) => join(root, 'dev', name)).filter(existsSync);
  const modules = device ? [] : unloadedDrivers(root);
  const needsKind = paths.length > 0 || modules.some(({ driver }) => driver !== 'softdog');
  const isGuest = needsKind && (search.isGuest ?? (await detectGuest()));
  const kindOf = (driver: string) =>
    [SOFTDOG, 'softdog'].includes(driver) ? 'softdog' : isGuest ? 'emulated' : 'hardware';
  const found = paths.map((path): WatchdogDevice => {
    const driver = watchdogDriver(path, sysfsBelow(root));
    const problem = existsSync(path) ? problemOf(driver, isGuest, path === device) : 'missing';
    const { name, isRunning } = driver;
    return {
      path,
      driver: name,
      kind: kindOf(name),
      ...(problem && { problem }),
      ...(isRunning && { isRunning }),
    };
  });
  return [...found, ...modules.map((each) => ({ ...each, kind: kindOf(each.driver) }) as const)];
}

export function sysfsBelow(root = '/') {
  return { sysDirectory: join(root, 'sys/class/watchdog'), moduleDirectory: join(root, 'sys/module') };
}

/** Marks the running devices as held by other programs, except the one that the caller holds. */
export function withHolders(devices: readonly WatchdogDevice[], own?: string): WatchdogDevice[] {
  return devices.map((each) => {
    if (own !== undefined && each.path === own) return { ...each, isRunning: true };
    return each.isRunning ? { ...each, problem: each.problem ?? 'in-use' } : each;
  });
}

/** An operator who names a device answers for what only makes it a poor default. */
function problemOf(driver: WatchdogDriver, isGuest: boolean, isNamed: boolean): WatchdogProblem | undefined {
  if (driver.problem) return driver.problem;
  if (driver.timeoutMs === undefined) return 'no-timeout';
  if (isNamed) return undefined;
  if (driver.isNowayout) return 'nowayout';
  // Every q35 guest has it, and only the hypervisor knows whether its expiry is ignored.
  return isGuest && driver.name === 'iTCO_wdt' ? 'guest-tco' : undefined;
}

/** Some distributions keep udev from loading watchdog drivers, and none loads softdog. */
function unloadedDrivers(root: string): Pick<WatchdogDevice, 'driver' | 'problem'>[] {
  // The entries are symbolic links, into which a pattern does not descend.
  const aliases = () => globSync(join(root, 'sys/bus/pci/devices/*')).map((each) => join(each, 'modalias'));
  const hasDevice = {
    i6300esb: () => aliases().some((file) => readFileSync(file, 'utf8').startsWith(I6300ESB)),
    wdat_wdt: () => existsSync(join(root, 'sys/bus/platform/devices/wdat_wdt')),
    softdog: () => true,
  };
  const cwd = join(root, 'lib/modules', release(), 'kernel/drivers/watchdog');
  return Object.entries(hasDevice).flatMap(([driver, isPresent]) => {
    if (existsSync(join(root, 'sys/module', driver)) || !isPresent()) return [];
    if (globSync(`${driver}.ko*`, { cwd }).length > 0) return { driver };
    return driver === 'softdog' ? [] : { driver, problem: 'not-installed' as const };
  });
}

/** Without an answer, the host counts as a guest, whose watchdog proves less. */
function detectGuest(): Promise<boolean> {
  guest ??= new Promise((resolve) => {
    execFile('systemd-detect-virt', ['--vm'], { timeout: DETECT_TIMEOUT_MS }, (_, output) => {
      // A host that was busy is asked again.
      if (output === '') guest = undefined;
      resolve(output.trim() !== 'none');
    });
  });
  return guest;
}
