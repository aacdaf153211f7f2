import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { follow } from '../../harness/run-command.ts';
import { pause, until } from '../../harness/timing.ts';
import { portOf, type RouterAddress } from './router.ts';
import type { RouterPair } from './router-pairs.ts';

export const EVENTS = ['edit', 'carrier-loss', 'failback', 'power-loss', 'overload'] as const;
export type EventName = (typeof EVENTS)[number];

/** What one event cost. */
export interface Cost {
  /** The longest silence of any address. For an edit, also the time until the new address is there. */
  readonly outageMs: number;
  /** The addresses that an edit has deleted. */
  readonly deleted: number;
}

/** The client sends at most this many requests per second, and asks an address at most every 10 ms. */
const MAX_REQUESTS_PER_SECOND = 8000;
const QUIET_MS = 1000;
const GIVE_UP_MS = 100_000;
const BUSY_PROCESSES_PER_CORE = 16;

/** Takes a pair through the events, and watches all its addresses from the client. */
export class RouterRun {
  readonly #pair: RouterPair;
  readonly #addresses: readonly RouterAddress[];
  readonly #reports: { atMs: number; gapMs: number; silentMs: number }[] = [];
  readonly #stopClient: () => void;
  #edits = 0;

  constructor(pair: RouterPair, addresses: readonly RouterAddress[]) {
    this.#pair = pair;
    this.#addresses = addresses;
    const intervalMs = Math.max(10, Math.ceil((1000 * addresses.length) / MAX_REQUESTS_PER_SECOND));
    const targets = addresses.map(({ ip, network }) => (ip === 'fe80::1' ? `${ip}%net${network}` : ip));
    const args = [join(import.meta.dirname, 'ping_client.py'), String(intervalMs), ...targets];
    const client = pair.network.followClient('/usr/bin/python3', args, (line) => {
      const [atMs = 0, gapMs = 0, silentMs = 0] = line.split(' ').map(Number);
      this.#reports.push({ atMs, gapMs, silentMs });
    });
    this.#stopClient = () => client.kill('SIGKILL');
  }

  close(): void {
    this.#stopClient();
  }

  /** Measures the chosen events once. A failback follows each carrier loss. */
  async measure(chosen: readonly EventName[], onCost: (event: EventName, cost: Cost) => void): Promise<void> {
    const pair = this.#pair;
    const [first, second] = pair.machines as [Machine, Machine];
    const cable = (state: string) => pair.network.run('ip', 'link', 'set', portOf(first, 0), state);
    if (chosen.includes('edit')) onCost('edit', await this.#edit(first));
    if (chosen.includes('carrier-loss') || chosen.includes('failback')) {
      await this.#awaitSteady(first);
      onCost('carrier-loss', await this.#watch(() => cable('down'), second));
      await this.#awaitSteady(second);
      onCost('failback', await this.#watch(() => cable('up'), first));
    }
    for (const event of chosen.filter((each) => each === 'power-loss' || each === 'overload')) {
      await this.#awaitSteady(first);
      const count = event === 'overload' ? BUSY_PROCESSES_PER_CORE * availableParallelism() : 0;
      // Each loop has its own session, because the scheduler may divide the CPU time among sessions first.
      const loop = ['-s', 'KILL', String(GIVE_UP_MS / 1000), 'sh', '-c', 'while :; do :; done'];
      const busy = Array.from({ length: count }, () =>
        spawn('timeout', loop, { stdio: 'ignore', detached: true }),
      );
      try {
        onCost(event, await this.#watch(() => pair.powerOff(first), second));
      } finally {
        for (const { pid, exitCode, signalCode } of busy)
          if (pid && (exitCode ?? signalCode) === null) process.kill(-pid, 'SIGKILL');
      }
    }
  }

  async #edit(holder: Machine): Promise<Cost> {
    const ip = `10.80.0.${150 + this.#edits++}`;
    const added = Array.from({ length: this.#edits }, (_, at) => ({ ip: `10.80.0.${150 + at}`, network: 0 }));
    const lines: { atMs: number; line: string }[] = [];
    await this.#awaitSteady(holder);
    const monitor = follow(
      'nsenter',
      ['-t', String(holder.pid), '-n', 'ip', '-o', 'monitor', 'address'],
      (line) => lines.push({ atMs: Date.now(), line }),
    );
    try {
      const apply = this.#pair.stage([...this.#addresses, ...added]);
      await pause(QUIET_MS);
      const beganMs = Date.now();
      const arrival = () => lines.find(({ line }) => line.includes(` ${ip}/`));
      const { outageMs } = await this.#watch(async () => {
        await apply();
        await until('the new address', GIVE_UP_MS, arrival);
        await this.#pair.settled();
      }, holder);
      const deleted = lines.filter(({ line }) => line.startsWith('Deleted')).length;
      return { outageMs: Math.max(outageMs, (arrival()?.atMs ?? Infinity) - beganMs), deleted };
    } finally {
      monitor.kill('SIGKILL');
    }
  }

  async #watch(happen: () => Promise<unknown>, holder: Machine): Promise<Cost> {
    const beganMs = Date.now();
    await happen();
    await this.#awaitAnswers(holder);
    const gaps = this.#reports.filter(({ atMs }) => atMs > beganMs).map(({ gapMs }) => gapMs);
    return { outageMs: Math.max(...gaps), deleted: 0 };
  }

  async #awaitSteady(holder: Machine): Promise<void> {
    const [first] = this.#pair.machines as [Machine];
    if (!first.poweredOn) await this.#pair.bootTogether([first]);
    await this.#pair.settled();
    await this.#awaitAnswers(holder);
    // The event follows the last announcement, at a random point between two heartbeats.
    await pause(3 * QUIET_MS + Math.random() * 1000);
  }

  /** Waits until a router has all addresses, and each has answered since then. */
  async #awaitAnswers(holder: Machine): Promise<void> {
    const hasAll = async () => {
      const listing = await holder.exec('ip', '-o', 'address');
      const held = new Set(
        [...listing.matchAll(/ net(\d) +inet6? ([^/]+)/g)].map(([, at, ip]) => `${at} ${ip}`),
      );
      return this.#addresses.every(({ ip, network }) => held.has(`${network} ${ip}`));
    };
    // Looking rarely leaves the CPU to the failover.
    const giveUpMs = Date.now() + GIVE_UP_MS;
    do {
      if (Date.now() > giveUpMs) throw new Error(`${holder.name} does not get all addresses`);
      await pause(QUIET_MS);
    } while (!(await hasAll()));
    const sinceMs = Date.now() + QUIET_MS / 2;
    await until('answers from all addresses', GIVE_UP_MS, () => {
      const last = this.#reports.at(-1);
      return last !== undefined && last.atMs - last.silentMs > sinceMs;
    });
  }
}
