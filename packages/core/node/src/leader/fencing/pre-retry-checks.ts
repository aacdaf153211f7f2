import type { FenceDevice } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import {
  cancelDeviceCheck,
  type DeviceCheckRequest,
  RESPONSE_GRACE_MS,
  startDeviceCheck,
} from './device-check-request.ts';

/** First attempt id of these checks: above any that fencing reaches in a term, below those of periodic checks. */
const FIRST_ATTEMPT = 2 ** 39;

/** The checks that delay a fencing retry for one target. */
interface Wait {
  checks: readonly DeviceCheckRequest[];
  /** When to retry. A device that has not responded by then is down, so a fencing attempt is as harmless as a check. */
  orderAtMs: number;
  /** Time that the target gets to reconnect once a device responds, in milliseconds. */
  readonly graceMs: number;
}

/**
 * Checks whether fence devices respond before failed fencing is retried. If they do, the network has often just come
 * back, for example a switch that had also cut off the target, so the target gets time to reconnect.
 */
export class PreRetryChecks {
  readonly #context: NodeContext;
  readonly #waits = new Map<string, Wait>();
  #attempt = FIRST_ATTEMPT;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Starts checking each device from its given node. `graceMs` is the delay from a response to the retry. */
  start(
    target: string,
    devices: readonly { readonly device: FenceDevice; readonly member: string }[],
    graceMs: number,
  ): void {
    const checks = devices.map((each) => ({ attempt: this.#attempt++, ...each }));
    const longestMs = Math.max(
      0,
      ...devices.map(({ device }) => device.monitor.timeoutMs + RESPONSE_GRACE_MS),
    );
    this.#waits.set(target, { checks, orderAtMs: this.#context.nowMs + longestMs, graceMs });
    for (const check of checks) startDeviceCheck(this.#context, check);
  }

  mayRetry(target: string): boolean {
    return this.#context.nowMs >= (this.#waits.get(target)?.orderAtMs ?? 0);
  }

  /** Cancels the remaining checks for a target, because many devices allow only one session at a time. */
  cancel(target: string): void {
    for (const check of this.#waits.get(target)?.checks ?? []) cancelDeviceCheck(this.#context, check);
    this.#waits.delete(target);
  }

  /** Handles a check result. Returns false if the attempt id belongs to a fencing attempt instead. */
  handleResult(attempt: number, ok: boolean): boolean {
    const { nowMs } = this.#context;
    for (const wait of this.#waits.values()) {
      const left = wait.checks.filter((each) => each.attempt !== attempt);
      if (left.length === wait.checks.length) continue;
      wait.checks = ok ? [] : left;
      if (ok) {
        wait.orderAtMs = nowMs + wait.graceMs;
        for (const check of left) cancelDeviceCheck(this.#context, check);
      } else if (left.length === 0) wait.orderAtMs = nowMs;
    }
    return attempt >= FIRST_ATTEMPT;
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { orderAtMs } of this.#waits.values()) soonestMs = Math.min(soonestMs, orderAtMs);
    return soonestMs;
  }
}
