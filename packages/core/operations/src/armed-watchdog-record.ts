import type { WatchdogKind } from '@holdfast/model';
import type { StoreOperation } from '@holdfast/ports';

const KEY = 'watchdog-armed';
const FAILED_KEY = 'watchdog-failed';

/** What a node asks of its host's watchdog. */
export interface WatchdogRequest {
  readonly timeoutMs: number;
  /** Absent for the device in the node's settings. */
  readonly weakest?: WatchdogKind;
}

interface ArmedWatchdog extends WatchdogRequest {
  readonly bootId: string;
}

/** Persists that this host's watchdog is running, because the device outlives a daemon that is killed. */
export class ArmedWatchdogRecord {
  readonly #bootId: string;
  readonly #persist: (batch: readonly StoreOperation[]) => void;
  /** The device that an earlier incarnation has left running since the boot. */
  readonly inherited: WatchdogRequest | undefined;
  #hasFailed: boolean;

  constructor(options: {
    records: ReadonlyMap<string, unknown>;
    bootId: string;
    persist: (batch: readonly StoreOperation[]) => void;
  }) {
    const stored = options.records.get(KEY) as ArmedWatchdog | undefined;
    this.#bootId = options.bootId;
    this.#persist = options.persist;
    this.inherited = stored?.bootId === options.bootId ? stored : undefined;
    this.#hasFailed = options.records.get(FAILED_KEY) === options.bootId;
  }

  /** Whether the host has outlived the expiry of its watchdog since the boot. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  failed(): void {
    this.#hasFailed = true;
    this.#persist([{ op: 'put', key: FAILED_KEY, value: this.#bootId }]);
  }

  armed(request: WatchdogRequest): void {
    const value: ArmedWatchdog = { bootId: this.#bootId, ...request };
    this.#persist([{ op: 'put', key: KEY, value }]);
  }

  disarmed(): void {
    this.#persist([{ op: 'delete', key: KEY }]);
  }
}
