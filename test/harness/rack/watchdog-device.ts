import { execFileSync } from 'node:child_process';
import { constants, existsSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';

/** Time without a keepalive after which the host loses power. Milliseconds. */
const TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 100;
/** Consecutive polls that must find the timer expired, because this process may itself have been stalled. */
const EXPIRED_POLLS = 5;
/** The character that disarms the watchdog when it is written just before the device is closed. */
const MAGIC_CLOSE = 'V';

/** Creates the sysfs entries that describe the watchdog device. */
const CREATE_SYSFS_ENTRIES = `
mount -t tmpfs tmpfs /sys/class/watchdog && mkdir /sys/class/watchdog/watchdog0 && cd /sys/class/watchdog/watchdog0 &&
echo 'i6300ESB timer' > identity && echo ${TIMEOUT_MS / 1000} > timeout && echo 0 > nowayout`;

/** Replaces `wdctl --settimeout SECONDS DEVICE`, which opens the device and disarms it when it has finished. */
const REPLACE_WDCTL = `
echo '#!/bin/sh
echo $2 > /sys/class/watchdog/watchdog0/timeout && printf %s $2${MAGIC_CLOSE} > $3' > /run/wdctl &&
chmod +x /run/wdctl && mount --bind /run/wdctl "$(command -v wdctl)"`;

/** Sets the device of a host with systemd up at boot. Its FIFO is in the shared directory, under the host's name. */
export const BOOT_SCRIPT = `set -e
cat /proc/sys/kernel/random/uuid > /run/boot-id
mount --bind /run/boot-id /proc/sys/kernel/random/boot_id
${CREATE_SYSFS_ENTRIES}
${REPLACE_WDCTL}
ln -s /mnt/shared/$(hostname)/watchdog /dev/watchdog0`;

type Host = Pick<Machine, 'name' | 'disk' | 'script'>;

/** A simulated watchdog: a FIFO that is read from outside the host, whose power is cut if writes stop. */
export class WatchdogDevice {
  /** The value for the daemons' `watchdog` setting. */
  static readonly path = '/srv/watchdog';
  static readonly timeoutMs = TIMEOUT_MS;
  readonly machine: Host;
  /** True once the watchdog has reset the host. */
  hasFired = false;
  isArmed = false;
  /** While true, the timer stands still, as that of a paused virtual machine does. */
  isPaused = false;
  readonly #pipe: Socket;
  readonly #timer: NodeJS.Timeout;
  #timeoutMs = TIMEOUT_MS;
  #fedMs = 0;
  #expiredPolls = 0;

  /** @param onDisarm called when the daemon disarms the watchdog */
  constructor(machine: Host, onExpiry: () => Promise<void>, onDisarm: () => void = () => undefined) {
    this.machine = machine;
    const path = join(machine.disk, 'watchdog');
    if (!existsSync(path)) execFileSync('mkfifo', [path]);
    const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    this.#pipe = new Socket({ fd, readable: true, writable: false });
    this.#pipe.on('error', () => this.stop());
    this.#pipe.on('data', (bytes: Buffer) => {
      this.#fedMs = performance.now();
      const text = bytes.toString('latin1');
      const seconds = /\d+/.exec(text)?.[0];
      if (seconds) this.#timeoutMs = Number(seconds) * 1000;
      const closes = text.endsWith(MAGIC_CLOSE);
      if (closes && this.isArmed) onDisarm();
      this.isArmed = !closes;
    });
    this.#timer = setInterval(() => {
      if (this.isPaused) this.#fedMs += POLL_INTERVAL_MS;
      const isDue = this.isArmed && !this.isPaused && performance.now() - this.#fedMs > this.#timeoutMs;
      this.#expiredPolls = isDue ? this.#expiredPolls + 1 : 0;
      if (this.#expiredPolls < EXPIRED_POLLS) return;
      this.isArmed = false;
      this.hasFired = true;
      void onExpiry();
    }, POLL_INTERVAL_MS);
  }

  /** Makes the device visible in sysfs. Must be called once after each boot of the host. */
  async install(): Promise<void> {
    await this.machine.script(CREATE_SYSFS_ENTRIES);
  }

  /** Lets the daemon set the timeout, as most drivers do. Call it after `install`. */
  async makeAdjustable(): Promise<void> {
    await this.machine.script(REPLACE_WDCTL);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#pipe.destroy();
  }
}
