import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

const POLL_MS = 30_000;
const NOTICE_MS = 14 * 86_400_000;
/** Automatic renewal usually leaves a third of the lifetime, so a short-lived certificate gets less notice. */
const NOTICE_SHARE = 0.25;

type Report = (warning: StatusWarning | undefined) => void;

/** Watches the operator's certificate for the dashboard. The dashboard's own process runs only while it is in use. */
export class CertificateWatcher implements Observer {
  readonly #node: string;
  readonly #path: string;
  readonly #report: Report;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(node: string, path: string, report: Report) {
    this.#node = node;
    this.#path = path;
    this.#report = report;
  }

  start(): void {
    void this.#check();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #check(): Promise<void> {
    const problem = await readFile(this.#path)
      .then(expiryOf)
      .catch(() => 'cannot be read, so its expiry is unknown');
    if (this.#isStopped) return;
    const fact = `The dashboard certificate of ${this.#node} ${problem}.`;
    const about = {
      nodes: [this.#node],
      advice: `Replace ${this.#path} on that node; no restart is needed.`,
    };
    this.#report(problem === undefined ? undefined : statusWarning('CERTIFICATE_EXPIRING', fact, about));
    this.#timer = setTimeout(() => void this.#check(), POLL_MS).unref();
  }
}

/** Describes the end of a certificate's validity, or returns undefined if it is still far away. */
function expiryOf(pem: Buffer): string | undefined {
  const { validFromDate, validToDate } = new X509Certificate(pem);
  const leftMs = validToDate.getTime() - Date.now();
  const lifetimeMs = validToDate.getTime() - validFromDate.getTime();
  if (leftMs > Math.min(NOTICE_MS, lifetimeMs * NOTICE_SHARE)) return undefined;
  return `${leftMs > 0 ? 'expires' : 'expired'} on ${validToDate.toISOString().slice(0, 10)}`;
}
