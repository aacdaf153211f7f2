import { MachineRoom, roomConfiguration, VIRTUAL_ADDRESS } from '../namespaces/machine-room.ts';
import { pause, until } from '../namespaces/run-command.ts';
import { Conversation } from './conversation.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

/** Clients that write at the same time. */
const WRITERS = 4;
const WRITE_PAUSE_MS = 10;
/** Promises before something happens, and after it. */
const ENOUGH_WRITES = 50;
/** An answer of a server that was killed may still be on its way so long afterwards. Milliseconds. */
const LATE_MS = 300;
/** A database that does not recover by then does not recover by itself. Milliseconds. */
const DEFAULT_RECOVERY_MS = 120_000;
const ONE_PROMOTED = ['Promoted', 'Unpromoted', 'Unpromoted'];

/** A commit that the database has acknowledged. */
export interface PromisedWrite {
  readonly value: number;
  /** Epoch milliseconds. */
  readonly atMs: number;
}

/** An event as clients saw it that write all the time. */
export interface WritersView {
  /** Promises that were broken: acknowledged, and not there afterwards. */
  readonly lost: readonly number[];
  /** All promises. */
  readonly promised: number;
  /** The longest time in which nobody could write. Milliseconds. */
  readonly awayMs: number;
}

/** Three machines with a replicated database; one of its copies, the promoted one, has the virtual address. */
export class DatabaseRoom {
  readonly room = new MachineRoom();
  readonly database: ReplicatedDatabase;
  #lastValue = 0;

  constructor(database: ReplicatedDatabase) {
    this.database = database;
  }

  /** @param settings of each machine's daemon */
  async open(settings: Readonly<Record<string, unknown>> = {}): Promise<void> {
    await this.room.open(3, settings);
    await this.database.prepare(this.room);
    await this.room.configure(`${roomConfiguration(this.room)}${this.database.configuration}`);
  }

  close(): Promise<void> {
    return this.room.close();
  }

  /** Where copies run, with their roles. */
  async roles(): Promise<ReadonlyMap<string, string>> {
    const { resources } = await this.room.status();
    const copies = resources
      .filter(({ id }) => id === this.database.resource)
      .flatMap((each) => each.copies ?? []);
    return new Map(copies.map(({ node, role }) => [node, role]));
  }

  /** Longest time that its copies may take to start or to end. Milliseconds. */
  get recoveryMs(): number {
    return this.database.recoveryMs ?? DEFAULT_RECOVERY_MS;
  }

  /** Roles of the copies when all is well. */
  get wanted(): readonly string[] {
    return this.database.copies ?? ONE_PROMOTED;
  }

  /** Where the promoted copy is; where all copies are equal, that with the virtual address. */
  async promoted(): Promise<string | undefined> {
    const [first, ...others] = this.wanted;
    const candidates = [...(await this.roles())].filter(([, role]) => role === first).map(([node]) => node);
    if (!others.includes(first ?? '')) return candidates[0];
    const holder = await this.room.holderOf('vip');
    return candidates.find((node) => node === holder);
  }

  /** Waits until another copy could take over without a loss. Returns where the promoted one is. */
  async ready(): Promise<string> {
    return until('a promoted copy and one that may follow it', this.recoveryMs, async () => {
      const promoted = await this.promoted();
      return promoted !== undefined && (await this.database.hasHeir(this.room, promoted)) && promoted;
    });
  }

  /** Asks the promoted copy something, as a client does. */
  ask(statement: string): Promise<string> {
    const client = this.database.client(VIRTUAL_ADDRESS);
    return this.room.network.run('sh', '-c', 'printf "%s\\n" "$0" | "$@"', statement, ...client);
  }

  /** Has clients write while something happens to the promoted copy, until they can write again. */
  async under(event: (promoted: string) => Promise<unknown>): Promise<WritersView> {
    const promoted = await this.ready();
    await until('an empty table', this.recoveryMs, async () => {
      await this.ask(this.database.empty);
      return true;
    });
    const writes: PromisedWrite[] = [];
    const writers = Array.from({ length: WRITERS }, () => this.startWriter(writes));
    try {
      await until('writes', 60_000, () => writes.length > ENOUGH_WRITES);
      const before = writes.length - 1;
      await event(promoted);
      await pause(LATE_MS);
      const after = writes.length;
      await until('writes afterwards', this.recoveryMs, () => writes.length > after + ENOUGH_WRITES);
      const made = writes.slice();
      const kept = new Set((await this.ask(this.database.readAll)).trim().split(/\s+/).map(Number));
      const pauses = made.slice(before).map(({ atMs }, at, all) => atMs - (all[at - 1]?.atMs ?? atMs));
      return {
        lost: made.map(({ value }) => value).filter((value) => !kept.has(value)),
        promised: made.length,
        awayMs: Math.max(...pauses),
      };
    } finally {
      for (const each of writers) each.stop();
    }
  }

  /** Kills the server of the promoted copy, and nothing else on its machine. */
  async killServer(promoted: string): Promise<void> {
    await this.room.machine(promoted).exec('sh', '-c', `kill -9 $(${this.database.serverPid})`);
  }

  /** The main process of the server there. */
  async serverPid(name: string): Promise<string> {
    return (await this.room.machine(name).exec('sh', '-c', this.database.serverPid)).trim();
  }

  /** Has a copy there again that follows the promoted one. */
  async repair(name: string): Promise<void> {
    const machine = this.room.machine(name);
    await until('the machine', 90_000, () => machine.poweredOn && machine.daemonRuns());
    await this.database.repair?.(this.room, name);
    await until('all copies', this.recoveryMs, async () => {
      const roles = [...(await this.roles()).values()].filter((role) => role !== 'Stopped');
      return roles.sort().join() === this.wanted.toSorted().join();
    });
  }

  /** Starts a client that writes to the virtual address and appends each acknowledged commit to `writes`. */
  startWriter(writes: PromisedWrite[], pauseMs = WRITE_PAUSE_MS, timeoutMs?: number): Conversation {
    const { client, clientStartMs, write } = this.database;
    let value = 0;
    return new Conversation({
      start: () => this.room.network.converse(...client(VIRTUAL_ADDRESS)),
      statement: () => {
        this.#lastValue++;
        value = this.#lastValue;
        return write.statement(value);
      },
      answerLines: write.answerLines,
      hear: (answer) => {
        if (!write.isPromise(answer)) return false;
        writes.push({ value, atMs: Date.now() });
        return true;
      },
      pauseMs,
      timeoutMs,
      startMs: clientStartMs,
    });
  }
}
