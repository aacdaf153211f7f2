import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { addressOf } from '../rack/switch.ts';
import { until } from '../timing.ts';
import type { Machine } from './machine.ts';

const PROGRAM = join(import.meta.dirname, '../clients/link_capture.py');
const CLIENT_INTERFACE = 'eth2';

/** Listens on the links between the hosts for words with a prefix. A host's capture ends with its power. */
export class LinkCapture {
  readonly #machines: readonly Machine[];
  readonly #prefix: string;
  readonly #words = new Set<string>();
  readonly #processes: ChildProcess[];
  #listening = 0;
  #controls = 0;

  private constructor(machines: readonly Machine[], prefix: string) {
    this.#machines = machines;
    this.#prefix = prefix;
    this.#processes = machines.map((each) =>
      each.spawnInteractive('/usr/bin/python3', PROGRAM, prefix, CLIENT_INTERFACE),
    );
    for (const { stdout } of this.#processes)
      createInterface(stdout!).on('line', (line) =>
        line === 'ready' ? this.#listening++ : this.#words.add(line),
      );
  }

  static async start(machines: readonly Machine[], prefix: string): Promise<LinkCapture> {
    const capture = new LinkCapture(machines, prefix);
    await until('the capture', 30_000, () => capture.#listening === machines.length);
    return capture;
  }

  /** Returns the words since the last call. A word of its own shows that the capture works, and has caught up. */
  async take(): Promise<string[]> {
    const control = `${this.#prefix}Control${'x'.repeat(++this.#controls)}`;
    const send = `echo ${control} > /dev/udp/${addressOf('link0', 2)}/9`;
    await this.#machines[0]?.exec('bash', '-c', send);
    await until('the control word', 30_000, () => this.#words.has(control));
    const words = [...this.#words].filter((each) => !each.startsWith(`${this.#prefix}Control`));
    this.#words.clear();
    return words;
  }

  stop(): void {
    for (const each of this.#processes) each.kill('SIGKILL');
  }
}
