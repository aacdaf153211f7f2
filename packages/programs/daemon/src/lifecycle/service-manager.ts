import { execFile } from 'node:child_process';
import { writeSync } from 'node:fs';

const STANDARD_ERROR = 2;
const TIMEOUT_MS = 5000;

/** Reports the daemon's status to systemd (`systemctl status`) and to standard error. */
export class ServiceManager {
  readonly #socket: string | undefined;

  /** Removes NOTIFY_SOCKET from the environment, so that child processes cannot notify as the daemon. */
  constructor(environment = process.env) {
    this.#socket = environment.NOTIFY_SOCKET;
    delete environment.NOTIFY_SOCKET;
  }

  /** Reports a one-line status. Never throws, and does not wait for systemd. */
  notify(status: string): void {
    try {
      writeSync(STANDARD_ERROR, `holdfastd: ${status}\n`);
    } catch {
      // Ignore the error, since standard error may be on the same full disk as the log.
    }
    if (this.#socket === undefined) return;
    // Node does not support Unix datagram sockets, so use `systemd-notify`.
    const env = { PATH: process.env.PATH, NOTIFY_SOCKET: this.#socket };
    execFile('systemd-notify', [`--status=${status}`], { env, timeout: TIMEOUT_MS }, () => undefined);
  }
}
