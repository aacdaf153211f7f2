import type { StoreOperation } from '@holdfast/ports';

const KEY = 'watchdog-armed';

interface ArmedWatchdog {
  readonly bootId: string;
  readonly timeoutMs: number;
}

/** Persists that this host's watchdog is running, because the device outlives a daemon that is killed. */
export class ArmedWatchdogRecord {
  readonly #bootId: string;
  readonly #persist: (batch: readonly StoreOperation[]) => void;
  /** The timeout with which an earlier incarnation has left the device running since the boot; 0 if none has. */
  readonly inheritedMs: number;

  constructor(options: {
    records: ReadonlyMap<string, unknown>;
    bootId: string;
    persist: (batch: readonly StoreOperation[]) => void;
  }) {
    const stored = options.records.get(KEY) as ArmedWatchdog | undefined;
    this.#bootId = options.bootId;
    this.#persist = options.persist;
    this.inheritedMs = stored?.bootId === options.bootId ? stored.timeoutMs : 0;
  }

  armed(timeoutMs: number): void {
    const value: ArmedWatchdog = { bootId: this.#bootId, timeoutMs };
    this.#persist([{ op: 'put', key: KEY, value }]);
  }

  disarmed(): void {
    this.#persist([{ op: 'delete', key: KEY }]);
  }
}
