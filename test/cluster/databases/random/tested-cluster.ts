import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { addressOf } from '../../../harness/rack/switch.ts';
import { run } from '../../../harness/run-command.ts';
import { pause, scaled, until } from '../../../harness/timing.ts';
import { type AcknowledgedWrite, DatabaseCluster } from '../fixtures/database-cluster.ts';
import type { ReconnectingClient } from '../fixtures/reconnecting-client.ts';
import { WriteObserver } from '../fixtures/write-observer.ts';
import type { Engine, Query } from './engines.ts';
import { SmallDiskCluster } from './small-disk-cluster.ts';

/** Timeout for a failover or a recovery, which may include monitor timeouts and rebuilding a replica. */
export const RECOVERY_MS = 240_000;
const COMMAND_MS = 600_000;
const ANSWER_MS = 5000;
const WRITE_PAUSE_MS = 40;
/** One client per timeout. Those with long timeouts receive late acknowledgements from an old primary. */
const CLIENT_TIMEOUTS_MS = [2000, 5000, 20_000];
/** Delay between polls, because each `db status` starts a process that competes with the cluster for CPU. */
const STATUS_PAUSE_MS = 700;

/** The fields of `holdfast db status --json` that the test reads. */
export interface DatabaseStatus {
  readonly safeToLose: readonly string[];
  readonly copies: readonly {
    readonly node: string;
    readonly role: string;
    readonly upstream?: string;
    readonly sync?: string;
    readonly trouble?: string;
    readonly obstacles?: readonly unknown[];
  }[];
}

/** The clients of a cluster. */
export interface Clients {
  /** The timeout of each writer. Milliseconds. */
  readonly timeoutsMs: readonly number[];
  readonly pauseMs: number;
  /** Whether a `WriteObserver` polls the servers. */
  readonly isObserved: boolean;
}

const BUSY_CLIENTS: Clients = { timeoutsMs: CLIENT_TIMEOUTS_MS, pauseMs: WRITE_PAUSE_MS, isObserved: true };

/** A replicated database on three nodes, with clients that record every acknowledged commit. */
export class TestedCluster extends DatabaseCluster {
  override readonly cluster = new SmallDiskCluster();
  readonly engine: Engine;
  readonly commits: AcknowledgedWrite[] = [];
  /** The `max_connections` in the configuration files, once the test has set it. */
  maxConnections: number | undefined;
  /** The number of commits that every server must have, as of the last health check. */
  replicatedCommits = 0;
  readonly clients: Clients;
  #writers: readonly ReconnectingClient[] = [];
  #observer: WriteObserver | undefined;

  constructor(engine: Engine, clients = BUSY_CLIENTS) {
    super(engine.database);
    this.engine = engine;
    this.clients = clients;
  }

  get observer(): WriteObserver {
    if (!this.#observer) throw new Error('The cluster has not been opened.');
    return this.#observer;
  }

  override async open(settings?: Readonly<Record<string, unknown>>, root?: string): Promise<void> {
    await super.open(settings, root);
    await this.createSchema();
    if (this.clients.isObserved) this.#observer = new WriteObserver(this.cluster.machines, this.database);
    this.startWriters();
  }

  protected async createSchema(): Promise<void> {
    await this.query(this.cluster.machine(await this.ready()), this.engine.schema);
  }

  /** Does nothing if they are running. */
  startWriters(): void {
    const { timeoutsMs, pauseMs } = this.clients;
    if (this.#writers.length === 0)
      this.#writers = timeoutsMs.map((timeoutMs) => this.startWriter(this.commits, pauseMs, timeoutMs));
  }

  stopWriters(): void {
    for (const writer of this.#writers) writer.stop();
    this.#writers = [];
  }

  stopClients(): void {
    this.stopWriters();
    this.#observer?.stop();
  }

  readonly query: Query = async (node, ...statements) => {
    const options = statements.flatMap((statement) => [this.engine.statementOption, statement]);
    return (await node.exec('timeout', '15', ...this.database.client(), ...options)).trim();
  };

  /** Runs a statement on one server as the application does, from the client network. */
  queryAsClient(node: Machine, statement: string): Promise<string> {
    const client = this.database.client(this.#publicAddress(node));
    return this.cluster.network.run('timeout', '15', ...client, this.engine.statementOption, statement);
  }

  /**
   * Returns a function for one call, which tells whether the primary has been one ever since. A demotion closes the
   * sessions of clients, so one that stays open is the proof.
   */
  async watchPrimary(primary: Machine): Promise<() => Promise<boolean>> {
    const session = this.cluster.network.spawnInteractive(
      ...this.database.client(this.#publicAddress(primary)),
    );
    const answers = createInterface(session.stdout!)[Symbol.asyncIterator]();
    const isWritable = async () => {
      session.stdin?.write(`${this.database.writable}\n`);
      const answer = await Promise.race([answers.next(), pause(scaled(ANSWER_MS))]);
      return /\s1$/.test(answer?.value ?? '');
    };
    if (!(await isWritable())) throw new Error(`${primary.name} accepts no session as the primary`);
    return () => isWritable().finally(() => session.kill('SIGKILL'));
  }

  /** Runs a `holdfast` command that may take minutes. @throws Error if its exit status is not 0 */
  command(node: Machine, words: string): Promise<string> {
    const program = join(node.options.root, 'packages/cli/dist/bundle/holdfast');
    const command = ['env', `HOLDFAST_SOCKET=${node.socket}`, program, ...words.split(' ')];
    return run('nsenter', ['-t', String(node.pid), '-n', '-m', '-p', '-u', '-i', ...command], COMMAND_MS);
  }

  /** Returns the database status from the first node that responds. */
  async databaseStatus(nodes: readonly Machine[] = this.cluster.machines): Promise<DatabaseStatus> {
    let problem: unknown = 'no database is listed';
    for (const node of nodes) {
      try {
        const [status]: DatabaseStatus[] = JSON.parse(await node.holdfast('db status --json'));
        if (status) return status;
      } catch (error) {
        problem = error;
      }
    }
    throw new Error(`db status failed on every node: ${problem}`);
  }

  async isWritable(node: Machine): Promise<boolean> {
    return (await this.query(node, this.database.writable ?? '')).split(/\s+/)[1] === '1';
  }

  /** Waits for a commit that started after this call. */
  async awaitCommit(timeoutMs: number): Promise<void> {
    // Each client may have one acknowledgement in flight.
    const enough = this.commits.length + this.clients.timeoutsMs.length;
    await until('an acknowledged commit', timeoutMs, () => this.commits.length > enough);
  }

  /** Returns the acknowledged commits among the first `count` that are missing from the `readValues` output. */
  missingFrom(output: string, count: number): AcknowledgedWrite[] {
    const present = new Set(output.split(/\s+/).map(Number));
    return this.commits.slice(0, count).filter(({ value }) => !present.has(value));
  }

  /** Waits until the status and the servers show a primary with two synchronous replicas. Returns the primary. */
  awaitHealthy(timeoutMs = RECOVERY_MS): Promise<Machine> {
    return until('a primary with two synchronous replicas', timeoutMs, async () => {
      try {
        return await this.#checkHealth();
      } catch (error) {
        await pause(STATUS_PAUSE_MS);
        throw error;
      }
    });
  }

  /** Puts nodes in standby one after the other, and waits until their servers have stopped. */
  async takeAway(nodes: readonly Machine[]): Promise<void> {
    for (const node of nodes)
      await this.command(node, `node standby ${node.name} --accept waiting-writes --wait 120`);
  }

  async bringBack(nodes: readonly Machine[]): Promise<void> {
    const [operator] = this.cluster.machines.filter(({ poweredOn }) => poweredOn);
    for (const node of nodes) await this.command(operator ?? node, `node online ${node.name}`);
  }

  /** Leaves a node whose server is down as a replacement host would be: without any data. */
  eraseData({ disk }: Machine): void {
    const { dataDirectory, logDirectory = [] } = this.engine;
    for (const directory of [dataDirectory, logDirectory].flat().map((path) => join(disk, path)))
      for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true });
  }

  /** Removes the data directories that the agents have set aside, as the manual advises. Returns their number. */
  removeSetAside(): number {
    const paths = this.cluster.machines.flatMap(({ disk }) => {
      const data = join(disk, this.engine.dataDirectory);
      const names = readdirSync(dirname(data)).filter((name) => name.startsWith(`${basename(data)}.aside-`));
      return names.map((name) => join(dirname(data), name));
    });
    for (const path of paths) rmSync(path, { recursive: true });
    return paths.length;
  }

  /** Returns a statement that prints one value, if the server has it. */
  protected readValue(value: number): string {
    return `${this.engine.readValues} where value = ${value}`;
  }

  protected isSynchronous({ upstream, sync }: DatabaseStatus['copies'][number], primary?: string): boolean {
    return upstream === primary && sync === 'waits';
  }

  #publicAddress(node: Machine): string {
    return addressOf('public', this.cluster.machines.indexOf(node) + 1);
  }

  async #checkHealth(): Promise<Machine> {
    const { cluster } = this;
    await cluster.settled(2000);
    const earlier = this.commits.length;
    await this.awaitCommit(3000);
    const latest = Math.max(...this.commits.slice(earlier).map(({ value }) => value));
    const newest = this.readValue(latest);
    for (const node of cluster.machines)
      await until(
        `the newest commit on ${node.name}`,
        3000,
        async () => (await this.query(node, newest)) !== '',
      );
    // Replicas apply commits in order, and the newest one started after the earlier ones were acknowledged.
    this.replicatedCommits = earlier;
    const status = await this.databaseStatus();
    const primary = status.copies.find(({ role, trouble }) => role === 'primary' && !trouble)?.node;
    const replicas = status.copies.filter((copy) => this.isSynchronous(copy, primary) && !copy.trouble);
    if (primary === undefined || replicas.length !== 2 || status.safeToLose.length !== 3)
      throw new Error(JSON.stringify(status));
    if (!(await this.isWritable(cluster.machine(primary)))) throw new Error(`${primary} is read-only`);
    await cluster.settled(2000);
    return cluster.machine(primary);
  }
}
