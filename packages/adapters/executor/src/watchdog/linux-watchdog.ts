import { execFile } from 'node:child_process';
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import type { WatchdogKind } from '@holdfast/model';
import { assert, type Logger, type Watchdog } from '@holdfast/ports';
import { acceptedWatchdogs, WATCHDOG_PROBLEMS, type WatchdogDevice, whyNoWatchdog } from '@holdfast/protocol';
import { findWatchdogs, sysfsBelow, type WatchdogSearch, withHolders } from './find-watchdogs.ts';
import { watchdogDriver } from './watchdog-driver.ts';

export interface LinuxWatchdogOptions extends WatchdogSearch {
  readonly logger: Logger;
  /** The command that sets the timeout, from util-linux. @default wdctl */
  readonly wdctl?: string;
  /** @default modprobe */
  readonly modprobe?: string;
}

/** A host's watchdogs, of which the daemon arms one. */
export interface HostWatchdog extends Watchdog {
  devices(): Promise<WatchdogDevice[]>;
}

const COMMAND_TIMEOUT_MS = 5000;
/** Written just before closing the device to stop the timer (the kernel's "magic close"). */
const MAGIC_CLOSE = 'V';
const IN_USE =
  'another program holds it, such as sbd or systemd, so this node does not count as fenced after ' +
  'fencing-watchdog-timeout. With sbd, run: holdfast cluster watchdog off';

/**
 * The kernel's watchdog device. Node has no ioctl, so `wdctl` sets the timeout before the device is opened. The
 * effective timeout is read back from /sys, and only that value may be announced to other nodes. If the device is
 * closed without the magic character, as when the daemon is killed, the timer expires and resets the host.
 */
export class LinuxWatchdog implements HostWatchdog {
  readonly #options: LinuxWatchdogOptions;
  #descriptor: number | undefined;
  #path: string | undefined;
  #weakest: WatchdogKind | undefined;
  /** False after `disarm`, so that a search in progress opens no device that an exiting daemon would leave running. */
  #isWanted = false;
  /** The warnings since a device was last armed. A node without one searches again and again. */
  readonly #warnings = new Set<string>();
  /** Timeout in milliseconds, set only if the device cannot be stopped (`nowayout`). */
  #unstoppableMs: number | undefined;
  /** Timer that keeps petting a `nowayout` device while it is nominally disarmed. */
  #feeder: NodeJS.Timeout | undefined;

  constructor(options: LinuxWatchdogOptions) {
    this.#options = options;
  }

  async devices(): Promise<WatchdogDevice[]> {
    const devices = withHolders(await findWatchdogs(this.#options), this.#path);
    const armedFor = this.#path !== undefined && this.#weakest;
    return devices.map((each) => (armedFor && each.path === this.#path ? { ...each, armedFor } : each));
  }

  async arm(timeoutMs: number, weakest?: WatchdogKind): Promise<number | undefined> {
    if (this.#feeder !== undefined) this.#close();
    assert(this.#descriptor === undefined, 'the watchdog is already armed');
    this.#isWanted = true;
    this.#weakest = weakest;
    const { device } = this.#options;
    if (weakest === undefined) return device === undefined ? undefined : this.#open(device, timeoutMs);
    const found = await findWatchdogs(this.#options);
    // A running device comes first, because a killed predecessor may have left it. Another holder makes the open fail.
    const accepted = acceptedWatchdogs(found, weakest);
    for (const { path, driver } of accepted) {
      const file = path ?? (await this.#load(driver, found, weakest));
      const inForceMs = file === undefined ? undefined : await this.#open(file, timeoutMs);
      if (inForceMs !== undefined) return inForceMs;
    }
    if (accepted.length === 0) this.#log('warn', 'watchdog-unavailable', whyNoWatchdog(found, weakest));
    return undefined;
  }

  /** Loads a driver, and returns the device that it adds if that is suitable. */
  async #load(driver: string, known: WatchdogDevice[], weakest: WatchdogKind): Promise<string | undefined> {
    const problem = await run(this.#options.modprobe ?? 'modprobe', [driver]);
    if (problem) this.#log('warn', 'watchdog-unavailable', `cannot load the driver ${driver}: ${problem}`);
    const accepted = acceptedWatchdogs(await findWatchdogs(this.#options), weakest);
    return accepted.find(({ path }) => path !== undefined && !known.some((each) => each.path === path))?.path;
  }

  async #open(device: string, timeoutMs: number): Promise<number | undefined> {
    await this.#setTimeout(device, timeoutMs);
    if (!this.#isWanted) return undefined;
    try {
      // Opening starts the timer.
      this.#descriptor = openSync(device, constants.O_WRONLY);
      this.#path = device;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const reason = code === 'EBUSY' ? IN_USE : message;
      this.#log('warn', 'watchdog-unavailable', `cannot open ${device}: ${reason}`);
      return undefined;
    }
    const {
      name,
      timeoutMs: inForceMs,
      problem,
      isNowayout,
    } = watchdogDriver(device, sysfsBelow(this.#options.root));
    this.#unstoppableMs = isNowayout ? (inForceMs ?? timeoutMs) : undefined;
    if (inForceMs === undefined || problem !== undefined) {
      // Other nodes cannot rely on a watchdog that might not reset this host or whose timeout is unknown.
      const reason = WATCHDOG_PROBLEMS[problem ?? 'no-timeout'];
      this.#log('warn', 'watchdog-unavailable', `cannot use ${device}: ${name} ${reason}`);
      this.#release();
      return undefined;
    }
    this.#warnings.clear();
    if (isNowayout) {
      const text = `${name} cannot be stopped (nowayout): this host resets when the daemon exits, even cleanly`;
      this.#log('warn', 'watchdog-for-ever', text);
    }
    this.pet();
    this.#log(
      'info',
      'watchdog-armed',
      `${device} is armed: it resets this host if it is not fed for ${inForceMs} ms`,
    );
    return inForceMs;
  }

  pet(): void {
    // A failed write is not retried: the watchdog then expires and resets the host, as intended.
    if (this.#descriptor !== undefined) writeSync(this.#descriptor, '\0');
  }

  async disarm(): Promise<void> {
    this.#isWanted = false;
    this.#release();
  }

  #release(): void {
    if (this.#descriptor === undefined || this.#feeder !== undefined) return;
    if (this.#unstoppableMs === undefined) {
      this.#close();
      this.#log('info', 'watchdog-disarmed', 'the watchdog was disarmed');
      return;
    }
    // Closing a `nowayout` device would reset the host, so keep petting it instead.
    this.pet();
    this.#feeder = setInterval(() => this.pet(), this.#unstoppableMs / 8).unref();
    this.#log(
      'info',
      'watchdog-disarmed',
      'the watchdog cannot be stopped (nowayout): it is fed while the daemon runs',
    );
  }

  #close(): void {
    clearInterval(this.#feeder);
    this.#feeder = undefined;
    if (this.#descriptor === undefined) return;
    writeSync(this.#descriptor, MAGIC_CLOSE);
    closeSync(this.#descriptor);
    this.#descriptor = undefined;
    this.#path = undefined;
  }

  async #setTimeout(device: string, timeoutMs: number): Promise<void> {
    const seconds = String(Math.max(1, Math.ceil(timeoutMs / 1000)));
    const problem = await run(this.#options.wdctl ?? 'wdctl', ['--settimeout', seconds, device]);
    if (problem)
      this.#log('warn', 'watchdog-timeout-kept', `cannot set the timeout of ${device}: ${problem}`);
  }

  #log(level: 'info' | 'warn', event: string, message: string): void {
    if (this.#warnings.has(message)) return;
    if (level === 'warn') this.#warnings.add(message);
    this.#options.logger.log({ level, event, message, fields: {} });
  }
}

/** Runs a command, and returns why it has failed if it has. */
async function run(command: string, args: readonly string[]): Promise<string | undefined> {
  try {
    await promisify(execFile)(command, args, { timeout: COMMAND_TIMEOUT_MS });
    return undefined;
  } catch (error) {
    return (error as Error).message.trim().split('\n').at(-1);
  }
}
