import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { MONGODB_DIRECTORY } from '../../../../resource-agents/test/installed-mongodb.ts';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { until } from '../../../harness/timing.ts';
import type { Engine, Query } from './engines.ts';
import { type DatabaseStatus, RECOVERY_MS, TestedCluster } from './tested-cluster.ts';

const CLIENT = [process.execPath, join(import.meta.dirname, '../fixtures/mongodb-client.ts'), ''] as const;
const NOBODY = 65_534;
/** The nodes share /tmp, and so would share the Unix socket. */
const SETTINGS = `
net: { unixDomainSocket: { enabled: false } }
storage: { directoryPerDB: true, wiredTiger: { engineConfig: { cacheSizeGB: 0.25 } } }
replication: { oplogSizeMB: 50 }
setParameter: { shutdownTimeoutMillisForSignaledShutdown: 1000, diagnosticDataCollectionEnabled: false }
`;
const READ_VALUES = { $db: 'app', distinct: 'values', key: '_id' };
/** The `db` commands do not apply. A member with an outdated volume has forgotten its votes, which MongoDB does not survive. */
const KINDS = [
  ...['power loss', 'power loss of all nodes', 'killed server', 'hung server', 'partition'],
  ...['lagging replica', 'broken replica', 'full disk', 'a full volume', 'a package upgrade'],
];
export const LOCK = '{"fsync": 1, "lock": true}';
export const UNLOCK = '{"fsyncUnlock": 1}';

/** The statements of MongoDB are commands in JSON. The field `$db` names a database other than `admin`. */
export const mongodb: Engine = {
  name: 'MongoDB',
  server: join(MONGODB_DIRECTORY ?? '/usr/bin', 'mongod'),
  database: {
    resource: 'mongo',
    configuration: `
primitive mongo ocf:holdfast:mongodb params dbpath=/srv/mongo keyfile=/srv/key config=/srv/mongod.conf user=nobody \
  bindir=${MONGODB_DIRECTORY} op monitor interval=3s timeout=30s op start timeout=10min op stop timeout=120s
clone mongos mongo meta ordered=true
`,
    prepare: async ({ machines }) => {
      const files = { key: randomBytes(96).toString('base64'), 'mongod.conf': SETTINGS };
      for (const { disk } of machines)
        for (const [name, text] of Object.entries(files)) {
          writeFileSync(join(disk, name), text, { mode: 0o600 });
          chownSync(join(disk, name), NOBODY, NOBODY);
        }
    },
    client: () => [...CLIENT, 'shell'],
    write: { statement: String, answerLines: 1, isAcknowledged: (answer) => /^\d+$/.test(answer) },
    empty: '{"$db": "app", "drop": "values"}',
    readAll: JSON.stringify(READ_VALUES),
    serverPid: 'cat /srv/mongo/mongod.lock',
    hasPromotableReplica: async () => true,
  },
  dataDirectory: 'mongo',
  configurationFile: 'mongod.conf',
  statementOption: '',
  schema: '{"$db": "app", "create": "values"}',
  readValues: JSON.stringify(READ_VALUES),
  readServer: '{"serverStatus": 1}',
  delayReplica: async (query, replica) => {
    await query(replica, LOCK);
    // A restart releases the lock too.
    return () => query(replica, UNLOCK).catch(() => undefined);
  },
  breakReplicas: async (query, replicas) => {
    for (const replica of replicas) await query(replica, '{"replSetMaintenance": true}');
  },
  repairReplica: '{"replSetMaintenance": false}',
  supports: (kind) => KINDS.includes(kind),
};

/** A replica set. Its driver reconnects by itself and takes long to load, so one process runs all statements. */
export class MongodbCluster extends TestedCluster {
  #shell: ChildProcess | undefined;
  readonly #pending = new Map<number, PromiseWithResolvers<string>>();
  #lastId = 0;

  constructor(pauseMs: number) {
    // A primary that is cut off accepts writes for some seconds, but acknowledges none. That is no split brain.
    super(mongodb, { timeoutsMs: [10 * RECOVERY_MS], pauseMs, isObserved: false });
  }

  protected override async createSchema(): Promise<void> {
    const primary = await until('a primary', RECOVERY_MS, async () => {
      await this.cluster.settled();
      return (await this.databaseStatus()).copies.find(({ role }) => role === 'primary')?.node;
    });
    await this.cluster.machine(primary).script('"$0" "$@"', ...CLIENT, 'create-user');
    this.#shell = this.cluster.network.spawnInteractive(...this.database.client());
    createInterface(this.#shell.stdout!).on('line', (line) => {
      const { id, output, error } = JSON.parse(line);
      if (error) this.#pending.get(id)?.reject(new Error(error));
      else this.#pending.get(id)?.resolve(output);
      this.#pending.delete(id);
    });
    await this.queryPrimary(this.engine.schema);
    // A crash recovery replaces the file of a collection that no checkpoint has, which would look like its destruction.
    await this.queryPrimary(
      '{"$db": "app", "insert": "created", "documents": [{}], "writeConcern": {"w": 3, "j": true}}',
    );
    for (const node of this.cluster.machines) await this.query(node, '{"fsync": 1}');
  }

  override stopClients(): void {
    super.stopClients();
    this.#shell?.kill('SIGKILL');
  }

  override readonly query: Query = async (node, ...statements) => {
    let output = '';
    for (const statement of statements)
      output = await this.#send(statement, node.name).catch((error) => {
        // A member that has become the primary meanwhile needs no repair.
        if (statement === mongodb.repairReplica && /primaries can't modify/.test(`${error}`))
          return 'primary';
        throw error;
      });
    return output;
  };

  override queryAsClient(node: Machine, statement: string): Promise<string> {
    return this.query(node, statement);
  }

  override queryPrimary(statement: string): Promise<string> {
    return this.#send(statement.replace(/;$/, ''));
  }

  override async isWritable(node: Machine): Promise<boolean> {
    return (await this.#electionOf(node)) !== undefined;
  }

  override async watchPrimary(primary: Machine): Promise<() => Promise<boolean>> {
    const election = await this.#electionOf(primary);
    if (election === undefined) throw new Error(`${primary.name} is not the primary`);
    return async () => (await this.#electionOf(primary).catch(() => undefined)) === election;
  }

  protected override readValue(value: number): string {
    return JSON.stringify({ ...READ_VALUES, query: { _id: value } });
  }

  /** Every secondary counts for a majority, whichever member it replicates from. */
  protected override isSynchronous({ role, upstream }: DatabaseStatus['copies'][number]): boolean {
    return role === 'replica' && upstream !== undefined;
  }

  async #electionOf(node: Machine): Promise<string | undefined> {
    const { isWritablePrimary, electionId } = JSON.parse(await this.query(node, '{"hello": 1}'));
    return isWritablePrimary ? electionId : undefined;
  }

  #send(command: string, host?: string): Promise<string> {
    const id = ++this.#lastId;
    const answer = Promise.withResolvers<string>();
    this.#pending.set(id, answer);
    this.#shell?.stdin?.write(`${JSON.stringify({ id, host, command })}\n`);
    return answer.promise;
  }
}
