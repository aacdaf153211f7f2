import { baseConfiguration, NamespaceCluster, VIRTUAL_IP } from '../namespaces/namespace-cluster.ts';
import { pause, until } from '../namespaces/run-command.ts';
import { ReconnectingClient } from './reconnecting-client.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

/** Number of concurrent writing clients. */
const WRITERS = 4;
const WRITE_PAUSE_MS = 10;
/** Number of acknowledged writes to wait for before and after an event. */
const ENOUGH_WRITES = 50;
/** How long a response from a killed server may still be in flight. Milliseconds. */
const LATE_MS = 300;
/** A database that has not recovered within this time will not recover by itself. Milliseconds. */
const DEFAULT_RECOVERY_MS = 120_000;
const ONE_PROMOTED = ['Promoted', 'Unpromoted', 'Unpromoted'];

/** A commit that the database has acknowledged. */
export interface AcknowledgedWrite {
  readonly value: number;
  /** Epoch milliseconds. */
  readonly atMs: number;
}

/** The effect of an event on clients that write continuously. */
export interface WriteLoadResult {
  /** Values that were acknowledged but are missing afterwards. */
  readonly lost: readonly number[];
  /** Number of acknowledged writes. */
  readonly promised: number;
  /** The longest time without a successful write. Milliseconds. */
  readonly awayMs: number;
}

/** Three nodes with a replicated database and a virtual IP that follows the promoted instance. */
export class DatabaseCluster {
  readonly room = new NamespaceCluster();
  readonly database: ReplicatedDatabase;
  #lastValue = 0;

  constructor(database: ReplicatedDatabase) {
    this.database = database;
  }

  /** @param settings daemon settings for every node */
  async open(settings: Readonly<Record<string, unknown>> = {}): Promise<void> {
    await this.room.open(3, settings);
    await this.database.prepare(this.room);
    await this.room.configure(`${baseConfiguration(this.room)}${this.database.configuration}`);
  }

  close(): Promise<void> {
    return this.room.close();
  }

  /** Returns the role of the database instance on each node. */
  async roles(): Promise<ReadonlyMap<string, string>> {
    const { resources } = await this.room.status();
    const instances = resources
      .filter(({ id }) => id === this.database.resource)
      .flatMap((each) => each.copies ?? []);
    return new Map(instances.map(({ node, role }) => [node, role]));
  }

  /** Timeout for starting or stopping the database instances. Milliseconds. */
  get recoveryMs(): number {
    return this.database.recoveryMs ?? DEFAULT_RECOVERY_MS;
  }

  /** The roles of the instances in a healthy cluster. */
  get expectedRoles(): readonly string[] {
    return this.database.copies ?? ONE_PROMOTED;
  }

  /** Returns the primary's node or, if all instances have the same role, the node with the virtual IP. */
  async promoted(): Promise<string | undefined> {
    const [first, ...others] = this.expectedRoles;
    const candidates = [...(await this.roles())].filter(([, role]) => role === first).map(([node]) => node);
    if (!others.includes(first ?? '')) return candidates[0];
    const holder = await this.room.holderOf('vip');
    return candidates.find((node) => node === holder);
  }

  /** Waits until a replica could take over without data loss. Returns the primary's node. */
  async ready(): Promise<string> {
    return until('a promoted copy and one that may follow it', this.recoveryMs, async () => {
      const promoted = await this.promoted();
      return (
        promoted !== undefined && (await this.database.hasPromotableReplica(this.room, promoted)) && promoted
      );
    });
  }

  /** Runs a statement on the primary from the client network, through the virtual IP. */
  queryPrimary(statement: string): Promise<string> {
    const client = this.database.client(VIRTUAL_IP);
    return this.room.network.run('sh', '-c', 'printf "%s\\n" "$0" | "$@"', statement, ...client);
  }

  /** Runs `event` on the primary while clients write, and waits until writes succeed again. */
  async underWriteLoad(event: (promoted: string) => Promise<unknown>): Promise<WriteLoadResult> {
    const promoted = await this.ready();
    await until('an empty table', this.recoveryMs, async () => {
      await this.queryPrimary(this.database.empty);
      return true;
    });
    const writes: AcknowledgedWrite[] = [];
    const writers = Array.from({ length: WRITERS }, () => this.startWriter(writes));
    try {
      await until('writes', 60_000, () => writes.length > ENOUGH_WRITES);
      const before = writes.length - 1;
      await event(promoted);
      await pause(LATE_MS);
      const after = writes.length;
      await until('writes afterwards', this.recoveryMs, () => writes.length > after + ENOUGH_WRITES);
      const made = writes.slice();
      const kept = new Set((await this.queryPrimary(this.database.readAll)).trim().split(/\s+/).map(Number));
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

  /** Kills the database server of the primary, and no other process on its node. */
  async killServer(promoted: string): Promise<void> {
    await this.room.machine(promoted).exec('sh', '-c', `kill -9 $(${this.database.serverPid})`);
  }

  /** Returns the PID of the server's main process on a node. */
  async serverPid(name: string): Promise<string> {
    return (await this.room.machine(name).exec('sh', '-c', this.database.serverPid)).trim();
  }

  /** Repairs the instance on a node and waits until all instances have their expected roles. */
  async repair(name: string): Promise<void> {
    const machine = this.room.machine(name);
    await until('the machine', 90_000, () => machine.poweredOn && machine.daemonRuns());
    await this.database.repair?.(this.room, name);
    await until('all copies', this.recoveryMs, async () => {
      const roles = [...(await this.roles()).values()].filter((role) => role !== 'Stopped');
      return roles.sort().join() === this.expectedRoles.toSorted().join();
    });
  }

  /** Starts a client that writes to the virtual IP and appends each acknowledged commit to `writes`. */
  startWriter(writes: AcknowledgedWrite[], pauseMs = WRITE_PAUSE_MS, timeoutMs?: number): ReconnectingClient {
    const { client, clientStartMs, write } = this.database;
    let value = 0;
    return new ReconnectingClient({
      start: () => this.room.network.spawnInteractive(...client(VIRTUAL_IP)),
      statement: () => {
        this.#lastValue++;
        value = this.#lastValue;
        return write.statement(value);
      },
      answerLines: write.answerLines,
      onResponse: (answer) => {
        if (!write.isAcknowledged(answer)) return false;
        writes.push({ value, atMs: Date.now() });
        return true;
      },
      pauseMs,
      timeoutMs,
      startMs: clientStartMs,
    });
  }
}
