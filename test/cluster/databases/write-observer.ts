import type { Machine } from '../namespaces/machine.ts';
import { ReconnectingClient } from './reconnecting-client.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

const POLL_INTERVAL_MS = 50;
/** If two samples of a server are further apart than this, its state between them is unknown. Milliseconds. */
const MAX_SAMPLE_GAP_MS = 1000;

/** An interval during which one server was writable. */
interface WritableInterval {
  readonly machine: string;
  readonly client: number;
  readonly fromMs: number;
  toMs: number;
}

/** Polls the database server of each node locally and records when it is writable. */
export class WriteObserver {
  readonly #times: WritableInterval[] = [];
  /** The current interval of each node that was writable in its last sample. */
  readonly #open = new Map<string, WritableInterval>();
  readonly #clients: readonly ReconnectingClient[];
  /** Number of samples. If it is 0, nothing was observed. */
  answers = 0;

  constructor(machines: readonly Machine[], database: ReplicatedDatabase) {
    const { writable } = database;
    if (writable === undefined)
      throw new Error(`nobody can tell where clients may write to ${database.resource}`);
    this.#clients = machines.map(
      (machine) =>
        new ReconnectingClient({
          start: () => machine.spawnInteractive(...database.client()),
          statement: () => writable,
          answerLines: 1,
          onResponse: (answer, client) => this.#recordSample(machine.name, client, answer),
          pauseMs: POLL_INTERVAL_MS,
        }),
    );
  }

  stop(): void {
    for (const each of this.#clients) each.stop();
  }

  /** Returns true if the server on `node` was seen writable since `sinceMs` (epoch milliseconds). */
  wasWritable(node: string, sinceMs: number): boolean {
    return this.#times.some(({ machine, toMs }) => machine === node && toMs >= sinceMs);
  }

  /** Returns the times at which two servers were writable. */
  overlaps(): string[] {
    const sorted = this.#times.toSorted((a, b) => a.fromMs - b.fromMs);
    return sorted.flatMap((first, at) =>
      sorted
        .slice(at + 1)
        .filter(({ machine, fromMs }) => machine !== first.machine && fromMs <= first.toMs)
        .map(({ machine, fromMs }) => `${first.machine} and ${machine} at ${fromMs}`),
    );
  }

  #recordSample(machine: string, client: number, answer: string): boolean {
    const [atMs = Number.NaN, writable] = answer.trim().split(/\s+/).map(Number);
    if (Number.isNaN(atMs)) return false;
    this.answers++;
    const last = this.#open.get(machine);
    if (writable !== 1) this.#open.delete(machine);
    else if (last?.client === client && atMs - last.toMs < MAX_SAMPLE_GAP_MS) last.toMs = atMs;
    else {
      const time = { machine, client, fromMs: atMs, toMs: atMs };
      this.#open.set(machine, time);
      this.#times.push(time);
    }
    return true;
  }
}
