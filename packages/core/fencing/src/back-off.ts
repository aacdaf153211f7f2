import { serializeDevices } from './device-rules.ts';
import type { FenceAction } from './fence-device.ts';
import type { DeviceLevel } from './fence-topology.ts';

/** The target, action and node attributes of an attempted fence request. */
export interface TriedOrder {
  readonly target: string;
  readonly action: FenceAction;
  readonly attributes: ReadonlyMap<string, string>;
}

interface Target {
  readonly order: TriedOrder;
  /** The fencing levels that were tried, serialized for comparison. */
  levelsKey: string;
  count: number;
  failedAtMs: number;
  retryAtMs: number;
}

/** Minimum delay between a failed request and its retry, even if a device was reconfigured. Milliseconds. */
const CHANGED_WAIT_MS = 2000;

/**
 * Per-target backoff after failed fence requests. The delay doubles up to a limit, and after many failures becomes
 * `cluster-recheck-interval`. Retries never stop, because a device may recover.
 */
export class BackOff {
  /** `fencing-max-attempts`: the number of consecutive failures after which `recheckMs` applies. */
  maxAttempts = 10;
  /** The delay after `maxAttempts` failures. Milliseconds. */
  recheckMs = 15 * 60_000;
  readonly #firstMs: number;
  readonly #longestMs: number;
  readonly #targets = new Map<string, Target>();

  constructor(firstMs: number, longestMs: number) {
    this.#firstMs = firstMs;
    this.#longestMs = longestMs;
  }

  retryAtMs(target: string): number {
    return this.#targets.get(target)?.retryAtMs ?? 0;
  }

  /** Returns the number of consecutive failed requests for the target. */
  failures(target: string): number {
    return this.#targets.get(target)?.count ?? 0;
  }

  recordAttempt(order: TriedOrder, levels: readonly DeviceLevel[]): void {
    const { count = 0, failedAtMs = 0, retryAtMs = 0 } = this.#targets.get(order.target) ?? {};
    this.#targets.set(order.target, {
      order,
      levelsKey: serializeDevices(levels),
      count,
      failedAtMs,
      retryAtMs,
    });
  }

  failed(target: string, nowMs: number): void {
    const known = this.#targets.get(target);
    if (!known) return;
    known.count++;
    known.failedAtMs = nowMs;
    const shortMs = Math.min(this.#longestMs, this.#firstMs * 2 ** (known.count - 1));
    known.retryAtMs = nowMs + (known.count >= this.maxAttempts ? Math.max(shortMs, this.recheckMs) : shortMs);
  }

  /** Forgets the failures of one target, or of all. */
  forget(target?: string): void {
    if (target === undefined) this.#targets.clear();
    else this.#targets.delete(target);
  }

  /** Resets the backoff of targets whose devices or levels have changed. Other targets keep their delay. */
  reconfigured(levelsOf: (order: TriedOrder) => readonly DeviceLevel[]): void {
    for (const known of this.#targets.values()) {
      const levelsKey = serializeDevices(levelsOf(known.order));
      if (levelsKey === known.levelsKey) continue;
      known.levelsKey = levelsKey;
      known.count = 0;
      known.retryAtMs = Math.min(known.retryAtMs, known.failedAtMs + CHANGED_WAIT_MS);
    }
  }
}
