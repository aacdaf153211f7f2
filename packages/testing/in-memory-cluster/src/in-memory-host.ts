import type { ClusterNode } from '@holdfast/node';
import type { StoredEntry, StoreOperation, TransportPeer } from '@holdfast/ports';

/** Returns a value after a round trip through JSON. */
export function overJson<T>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T;
}

/** One host of a `InMemoryWorld`: its disk, its services and, while it is up, its daemon. */
export class InMemoryHost {
  readonly name: string;
  readonly records = new Map<string, unknown>();
  entries: StoredEntry[] = [];
  node: ClusterNode | null = null;
  readonly active = new Set<string>();
  /** Takes effect at the next start of the daemon. */
  detectionTimeoutMs = 1000;
  generation = 0;
  exit: { clean: boolean; reason: string } | undefined;
  /** Incremented on each loss of power. */
  boots = 1;
  /** Whether the host has lost power and has not booted since. */
  isOff = false;
  watchdogMs = 0;
  watchdogRound = 0;
  /** Each request to arm the watchdog, as its kind or as `arm`, and each `disarm`. */
  readonly watchdogRequests: string[] = [];
  /** The `generation` of the daemon that armed the watchdog; 0 while it is disarmed. */
  watchdogOwner = 0;
  /** Whether the daemon is paused. Its inputs are queued in the meantime. */
  paused = false;
  /** Since when the whole host has been frozen, on the world's clock. */
  frozenAtMs: number | undefined;
  /** The time by which freezes have put the host's clocks behind the world's, in milliseconds. */
  lagMs = 0;
  readonly held: (() => void)[] = [];
  readonly logs: string[] = [];
  /** The causes of the transitions that this node has computed. */
  readonly causes: unknown[] = [];
  /** The peers that this node connects to and admits. */
  peers: readonly TransportPeer[] = [];

  constructor(name: string) {
    this.name = name;
  }

  write(batch: readonly StoreOperation[]): void {
    for (const operation of batch) {
      if (operation.op === 'put') this.records.set(operation.key, overJson(operation.value));
      else if (operation.op === 'delete') this.records.delete(operation.key);
      else if (operation.op === 'append') this.entries.push(...overJson(operation.entries));
      else if (operation.op === 'truncateFrom')
        this.entries = this.entries.filter((e) => e.index < operation.index);
      else this.entries = this.entries.filter((e) => e.index > operation.index);
    }
  }
}
