import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MYSQL_SERVER } from '../../../../resource-agents/test/installed-mysql.ts';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { holdfastMariadb } from '../fixtures/holdfast-mariadb.ts';
import { holdfastMysql } from '../fixtures/holdfast-mysql.ts';
import { holdfastPostgres } from '../fixtures/holdfast-postgres.ts';
import { PROGRAMS } from '../fixtures/postgres.ts';
import type { ReplicatedDatabase } from '../fixtures/replicated-database.ts';

/** Runs statements as the administrator on the server of a node. */
export type Query = (node: Machine, ...statements: string[]) => Promise<string>;

/** The parts of the random test that differ between the database servers. */
export interface Engine {
  readonly name: string;
  /** Path of the server program. */
  readonly server: string;
  readonly database: ReplicatedDatabase;
  /** Paths relative to the disk of a node. */
  readonly dataDirectory: string;
  readonly configurationFile: string;
  /** Set if the logs are outside the data directory. */
  readonly logDirectory?: string;
  /** Option of the client program that precedes a statement. */
  readonly statementOption: string;
  /** Creates the application's user and tables. */
  readonly schema: string;
  /** Prints every committed value. */
  readonly readValues: string;
  /** Prints the start time of the server in epoch seconds, and its `max_connections`. */
  readonly readServer: string;
  /** Makes a server read its configuration file, if it can do that while it runs. */
  readonly reload?: string;
  /** Lets a replica receive changes but apply them late. Returns a function that ends the lag. */
  readonly delayReplica: (query: Query, replica: Machine) => Promise<() => Promise<unknown>>;
  /** Stops replicas from applying changes until `repairReplica` is run on them. */
  readonly breakReplicas: (query: Query, replicas: readonly Machine[], primary: Machine) => Promise<void>;
  readonly repairReplica: string;
  /** Selects the faults, commands and habits that exist for this database. @default all */
  readonly supports?: (kind: string) => boolean;
}

/** Sets a parameter in a configuration file whose last section belongs to the server. */
export function writeSetting(path: string, name: string, value: string | number): void {
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  const others = lines.filter((line) => !line.startsWith(`${name} =`));
  writeFileSync(path, `${others.join('\n')}\n${name} = ${value}\n`);
}

export const postgres: Engine = {
  name: 'PostgreSQL',
  server: `${PROGRAMS}/postgres`,
  database: {
    ...holdfastPostgres,
    // Clients that wait for a commit must not use up the connections that are reserved for superusers.
    client: (address) => {
      const [program, ...words] = holdfastPostgres.client(address);
      const user = address === undefined ? 'user=postgres' : 'user=writer dbname=postgres';
      return [program, ...words.map((word) => word.replace('user=postgres', user))];
    },
  },
  dataDirectory: 'pg/data',
  configurationFile: 'pg/data/postgresql.conf',
  statementOption: '-c',
  schema:
    'create user writer; create table written (value integer primary key); grant all on written to writer',
  readValues: 'select value from written',
  readServer: "select extract(epoch from pg_postmaster_start_time()), current_setting('max_connections')",
  reload: 'select pg_reload_conf()',
  delayReplica: async (query, replica) => {
    const file = join(replica.disk, postgres.configurationFile);
    writeSetting(file, 'recovery_min_apply_delay', '20s');
    // A server that is down reads the file at its next start.
    const reload = () => query(replica, 'select pg_reload_conf()').catch(() => undefined);
    await reload();
    return async () => {
      // The replica may be in the middle of a base backup.
      if (existsSync(file)) writeSetting(file, 'recovery_min_apply_delay', 0);
      await reload();
    };
  },
  breakReplicas: async (query, replicas) => {
    for (const replica of replicas) await query(replica, 'select pg_wal_replay_pause()');
  },
  repairReplica: 'select pg_wal_replay_resume() where pg_is_in_recovery()',
};

/** Returns the faults of MariaDB or MySQL. @param unlogged makes a statement change one server only */
const faultsOf = (
  database: ReplicatedDatabase,
  unlogged: (statement: string) => string,
): Pick<Engine, 'delayReplica' | 'breakReplicas' | 'repairReplica'> => ({
  delayReplica: async (_query, replica) => {
    const report = replica.spawnInteractive(...database.client());
    report.stdin?.write('lock tables app.written read;\n');
    return async () => report.stdin?.end();
  },
  // A row that only the replicas have stops their SQL threads with a duplicate key.
  breakReplicas: async (query, replicas, primary) => {
    const id = Date.now();
    for (const replica of replicas)
      await query(replica, unlogged(`insert into app.conflicts values (${id}, true)`));
    // Write as the application's user, who cannot write if this server has become a replica meanwhile.
    const client = database.client(primary.options.addresses[0]);
    await primary.exec('timeout', '15', ...client, '-e', `insert into conflicts values (${id}, false)`);
  },
  repairReplica: unlogged('delete from app.conflicts where is_local'),
});

export const mariadb: Engine = {
  name: 'MariaDB',
  server: '/usr/sbin/mariadbd',
  database: holdfastMariadb,
  dataDirectory: 'mysql',
  configurationFile: 'my.cnf',
  statementOption: '-e',
  schema: 'create table app.conflicts (id bigint primary key, is_local boolean)',
  readValues: 'select value from app.written',
  readServer: `select unix_timestamp() - variable_value, @@max_connections
    from information_schema.global_status where variable_name = 'uptime'`,
  ...faultsOf(holdfastMariadb, (statement) => `set sql_log_bin = 0; ${statement}`),
};

export const mysql: Engine = {
  ...mariadb,
  ...faultsOf(
    holdfastMysql,
    (statement) => `set global super_read_only = off; set sql_log_bin = 0; ${statement};
    set global super_read_only = @@global.read_only`,
  ),
  name: 'MySQL',
  server: MYSQL_SERVER,
  database: holdfastMysql,
  readServer: mariadb.readServer.replace('information_schema', 'performance_schema'),
};

export const ENGINES: readonly Engine[] = [postgres, mariadb, mysql];
