import { StreamableConfiguration } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import type { AcknowledgedWritesChecker } from '../checkers/s3-acknowledged-survives.ts';
import type { SeededRandom } from '../world/random.ts';

/** A client's access to the simulated cluster and its clock. */
export interface ClusterAccess {
  readonly hostNames: readonly string[];
  after(delayMs: number, action: () => void): void;
  nowMs(): number;
  /** Sends a request. Returns false if the host's daemon is down. The response may never arrive. */
  request(host: string, request: ApiRequest, onResponse: (response: ApiResponse) => void): boolean;
}

/**
 * A client that continuously writes and reads counters through random nodes, and reports each acknowledgement to the
 * checker. It has one write in flight at a time. A write with an unknown outcome may still take effect later, so after
 * one the client switches to a new counter. Every counter therefore only increases.
 */
export class CounterClient {
  readonly #name: string;
  #generation = 1;
  #writing = false;
  readonly #access: ClusterAccess;
  readonly #random: SeededRandom;
  readonly #writes: AcknowledgedWritesChecker;
  readonly #meanPauseMs: number;
  #value = 0;
  #active = true;

  constructor(options: {
    name: string;
    access: ClusterAccess;
    random: SeededRandom;
    writes: AcknowledgedWritesChecker;
    meanPauseMs: number;
  }) {
    this.#name = options.name;
    this.#access = options.access;
    this.#random = options.random;
    this.#writes = options.writes;
    this.#meanPauseMs = options.meanPauseMs;
  }

  start(): void {
    this.#access.after(this.#random.exponential(this.#meanPauseMs), () => {
      if (!this.#active) return;
      if (this.#random.chance(0.6)) this.#write();
      else this.#read();
      this.start();
    });
  }

  stop(): void {
    this.#active = false;
  }

  #write(): void {
    if (this.#writing) return;
    const key = `counter-${this.#name}-${this.#generation}`;
    const value = ++this.#value;
    const pairs = [{ id: `${key}-value`, name: 'counter', value: String(value) }];
    const entity = { kind: 'resource-defaults', value: { id: key, rules: [], pairs } };
    const request: ApiRequest = {
      kind: 'change',
      change: { operations: [{ kind: 'put', entity }] },
      origin: key,
    };
    const generation = this.#generation;
    this.#writing = true;
    this.#writes.attempt(key, value);
    const accepted = this.#access.request(this.#random.pick(this.#access.hostNames), request, (response) => {
      if (response.ok) this.#writes.acknowledge(key, value);
      if (generation !== this.#generation) return;
      this.#writing = false;
      if (!response.ok) this.#generation++;
    });
    if (!accepted) this.#writing = false;
    // Time out, because the node may have died while handling the request.
    this.#access.after(60_000, () => {
      if (!this.#writing || generation !== this.#generation || value !== this.#value) return;
      this.#writing = false;
      this.#generation++;
    });
  }

  #read(): void {
    const host = this.#random.pick(this.#access.hostNames);
    const floor = this.#writes.floor();
    this.#access.request(host, { kind: 'configuration' }, (response) => {
      if (response.ok) this.#writes.read(host, floor, countersIn(response.value));
    });
  }
}

/** Extracts the counters from a configuration response. */
export function countersIn(value: unknown): Map<string, number> {
  const counters = new Map<string, number>();
  assert(value instanceof StreamableConfiguration, 'a configuration is answered as a reading');
  for (const block of value.state.configuration.resourceDefaults) {
    const text = block.pairs.find((pair) => pair.name === 'counter')?.value;
    if (block.id && text) counters.set(block.id, Number(text));
  }
  return counters;
}
