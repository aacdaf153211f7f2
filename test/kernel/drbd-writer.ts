import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { type Outcome, progress, runClient, waitFor } from '../harness/qemu/lab.ts';
import { DATABASE_ADDRESS } from './drbd-cluster.ts';

const PAUSE_MS = 500;

/** A client on the host that keeps inserting numbered rows, and remembers those that the database acknowledged. */
export class RowWriter {
  readonly #acknowledged: number[] = [];
  #sent = 0;
  #isStopped = false;

  /** Starts a writer that runs until the end of the test, and waits for its first row. */
  static async start(): Promise<RowWriter> {
    const writer = new RowWriter();
    onTestFinished(() => {
      writer.#isStopped = true;
    });
    void writer.#write();
    await writer.waitForWrite();
    return writer;
  }

  get acknowledgedRows(): number {
    return this.#acknowledged.length;
  }

  /** Waits until a row that is sent after this call has been acknowledged. */
  async waitForWrite(): Promise<void> {
    const sent = this.#sent;
    await waitFor('the database accepts writes', () => (this.#acknowledged.at(-1) ?? 0) > sent);
  }

  /** Waits until writes succeed, and checks that the database has every acknowledged row. */
  async expectNoLoss(): Promise<void> {
    await this.waitForWrite();
    const acknowledged = [...this.#acknowledged];
    const { code, output } = await sql('select n from t', 60);
    expect(code, output).toBe(0);
    const stored = new Set(output.split('\n').map(Number));
    expect(acknowledged.filter((row) => !stored.has(row))).toEqual([]);
    progress(`all ${acknowledged.length} acknowledged rows are stored`);
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      const row = ++this.#sent;
      const { code } = await sql(`insert into t values (${row})`, 5);
      if (code === 0) this.#acknowledged.push(row);
      await sleep(PAUSE_MS);
    }
  }
}

function sql(statement: string, timeoutSeconds: number): Promise<Outcome> {
  const client = [
    'mariadb',
    '--no-defaults',
    '-h',
    DATABASE_ADDRESS,
    '-u',
    'lab',
    '-N',
    'lab',
    '-e',
    statement,
  ];
  return runClient('timeout', [`${timeoutSeconds}`, ...client]);
}
