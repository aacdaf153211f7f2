import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseCluster } from '../../cluster/databases/fixtures/database-cluster.ts';
import { holdfastPostgres } from '../../cluster/databases/fixtures/holdfast-postgres.ts';
import type { PgBouncer } from '../../cluster/databases/fixtures/pgbouncer.ts';
import type { ReplicatedDatabase } from '../../cluster/databases/fixtures/replicated-database.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, type NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { SHIPPED_TIMING } from '../../harness/timing.ts';
import type { ManagedCluster } from './managed-cluster.ts';

/** A database under Holdfast, configured as in its example, with fencing and without a virtual IP. */
export class HoldfastCluster implements ManagedCluster {
  readonly name = 'Holdfast';
  readonly #database: ReplicatedDatabase;
  readonly #databases: DatabaseCluster;
  readonly #cluster: NamespaceCluster;
  readonly network: NamespaceCluster['network'];
  readonly nodes: NamespaceCluster['machines'];
  readonly #toleranceMs: number;

  constructor(toleranceMs: number = SHIPPED_TIMING.silenceToleranceMs, database = holdfastPostgres) {
    this.#database = database;
    this.#databases = new DatabaseCluster(database);
    this.#cluster = this.#databases.cluster;
    this.network = this.#cluster.network;
    this.nodes = this.#cluster.machines;
    this.#toleranceMs = toleranceMs;
  }

  get settings(): string {
    return `silenceToleranceMs=${this.#toleranceMs}, monitors every 2 s (primary) and 3 s, synchronous=on`;
  }

  async open(): Promise<void> {
    await this.#cluster.open(3, { ...SHIPPED_TIMING, silenceToleranceMs: this.#toleranceMs });
    await this.#database.prepare(this.#cluster);
    // Patroni moves no virtual IP, and the client needs none because it finds the primary by itself.
    const statements = `${baseConfiguration(this.#cluster)}${this.#database.configuration}`
      // This mode corresponds to Patroni's synchronous_mode.
      .replace('ocf:holdfast:postgres params', '$& synchronous=on')
      .split('\n');
    await this.#cluster.configure(statements.filter((each) => !/\bvip\b/.test(each)).join('\n'));
    this.#cluster.observer?.stop();
  }

  /** Adds the resource that pauses and repoints a pooler. */
  async manage(pooler: PgBouncer): Promise<void> {
    const example = await pooler.configurationFor(this.#cluster);
    const file = join(this.#cluster.directory, 'poolers.crm');
    writeFileSync(
      file,
      example
        .replace(/^order address-before.*/m, '')
        .replace(' params ', ` params config_directory=${pooler.directory} `),
    );
    await this.#cluster.machine('m1').holdfast(`configure load ${file} --wait`);
  }

  close(): Promise<void> {
    return this.#databases.close();
  }

  async readyPrimary(): Promise<Machine | undefined> {
    await this.#cluster.settled(2000);
    const primary = this.#cluster.machine((await this.#databases.promoted()) ?? '');
    // The killed servers would add up to a crash loop, which keeps a node from being promoted.
    if ((await this.#cluster.status()).failures.length > 0)
      return void (await primary.holdfast('resource cleanup'));
    const status = await primary.holdfast('db status');
    const isReady = status.match(/; synchronous$/gm)?.length === 2 && /any one of m\d, m\d, m\d/.test(status);
    return isReady ? primary : undefined;
  }

  powerOff(node: Machine): Promise<void> {
    this.#cluster.power.keepsOff.add(node.name);
    return this.#cluster.powerOff(node);
  }

  powerOn(node: Machine): Promise<void> {
    this.#cluster.power.keepsOff.delete(node.name);
    return this.#cluster.boot(node);
  }

  async switchover(primary: Machine): Promise<void> {
    await primary.holdfast('db switchover');
  }

  logs(): string {
    return this.#cluster.logs(40);
  }
}
