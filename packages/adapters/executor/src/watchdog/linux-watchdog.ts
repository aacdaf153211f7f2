import { execFile } from 'node:child_process';
import { closeSync, openSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { assert, type Logger, type Watchdog } from '@holdfast/ports';
import { type WatchdogDirectories, watchdogDriver } from './watchdog-driver.ts';

/** The watchdog device and the sysfs directories that describe it. */
export interface LinuxWatchdogOptions extends WatchdogDirectories {
  readonly logger: Logger;
  /** @default /dev/watchdog */
  readonly device?: string;
  /** The command that sets the timeout, from util-linux. @default wdctl */
  readonly wdctl?: string;
}

const WDCTL_TIMEOUT_MS = 5000;
/** Written just before closing the device to stop the timer (the kernel's "magic close"). */
const MAGIC_CLOSE = 'V';
const IN_USE =
  'another program holds it, such as sbd or systemd, so this node does not count as fenced after ' +
  'fencing-watchdog-timeout. With sbd, remove "watchdog" from holdfast.json';

/**
 * The kernel's watchdog device. Node has no ioctl, so `wdctl` sets the timeout before the device is opened. The
 * effective timeout is read back from /sys, and only that value may be announced to other nodes. If the device is
 * closed without the magic character, as when the daemon is killed, the timer expires and resets the host.
 */
export class LinuxWatchdog implements Watchdog {
  readonly #options: LinuxWatchdogOptions;
  #descriptor: number | undefined;
  /** Timeout in milliseconds, set only if the device cannot be stopped (`nowayout`). */
  #unstoppableMs: number | undefined;
  /** Timer that keeps petting a `nowayout` device while it is nominally disarmed. */
  #feeder: NodeJS.Timeout | undefined;

  constructor(options: LinuxWatchdogOptions) {
    this.#options = options;
  }

  async arm(timeoutMs: number): Promise<number | undefined> {
    if (this.#feeder !== undefined) this.#close();
    assert(this.#descriptor === undefined, 'the watchdog is already armed');
    const device = this.#options.device ?? '/dev/watchdog';
    await this.#setTimeout(device, timeoutMs);
    try {
      // Opening starts the timer.
      this.#descriptor = openSync(device, 'w');
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const reason = code === 'EBUSY' ? IN_USE : message;
      this.#log('warn', 'watchdog-unavailable', `cannot open ${device}: ${reason}`);
      return undefined;
    }
    const { name, timeoutMs: inForceMs, problem, isNowayout } = watchdogDriver(device, this.#options);
    this.#unstoppableMs = isNowayout ? (inForceMs ?? timeoutMs) : undefined;
    if (inForceMs === undefined || problem !== undefined) {
      // Other nodes cannot rely on a watchdog that might not reset this host or whose timeout is unknown.
      const reason = problem ?? 'does not report its timeout';
      this.#log('warn', 'watchdog-unavailable', `cannot use ${device}: ${name} ${reason}`);
      await this.disarm();
      return undefined;
    }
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
  }

  async #setTimeout(device: string, timeoutMs: number): Promise<void> {
    const seconds = String(Math.max(1, Math.ceil(timeoutMs / 1000)));
    try {
      const command = this.#options.wdctl ?? 'wdctl';
      await promisify(execFile)(command, ['--settimeout', seconds, device], { timeout: WDCTL_TIMEOUT_MS });
    } catch (error) {
      const problem = (error as Error).message.split('\n')[0];
      this.#log('warn', 'watchdog-timeout-kept', `cannot set the timeout of ${device}: ${problem}`);
    }
  }

  #log(level: 'info' | 'warn', event: string, message: string): void {
    this.#options.logger.log({ level, event, message, fields: {} });
  }
}
