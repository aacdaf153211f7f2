import { execFile } from 'node:child_process';
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { sh } from './built-agents.ts';

/** The directory of the PostgreSQL programs, as a shell expression. */
export const PROGRAMS = process.env.HOLDFAST_POSTGRES || '$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)';

/** A simulated PostgreSQL node. Several of them share this host and the state of a fake cluster. */
export class PostgresNode {
  readonly directory: string;
  readonly name: string;
  readonly port: number;
  readonly pgdata: string;
  /** Additional parameters for this node's agent. */
  parameters: Readonly<Record<string, string>> = {};
  /** Additional environment variables for this node's agent and its server. */
  environment: Readonly<Record<string, string>> = {};
  /** Standard output of the last action. */
  output = '';

  constructor(directory: string, name: string, port: number) {
    this.directory = directory;
    this.name = name;
    this.port = port;
    this.pgdata = join(directory, name, 'data');
  }

  /** Runs an agent action and returns its exit code, followed on failure by the last line of stderr. */
  run(action: string, intervalMs = 0, timeoutMs = 30_000): Promise<string> {
    const { directory } = this;
    const env = {
      ...this.environment,
      PATH: `${directory}/commands:${process.env.PATH}`,
      HOLDFAST_NODE_BINARY: process.execPath,
      FAKE_CLUSTER: `${directory}/cluster`,
      FAKE_NODE: this.name,
      HA_RSCTMP: `${directory}/${this.name}/run`,
      OCF_RESOURCE_INSTANCE: 'pg',
      OCF_RESKEY_pgdata: `${this.pgdata}/`,
      OCF_RESKEY_hosts: 'n1=127.0.0.1 n2=127.0.0.1 n3=127.0.0.1',
      OCF_RESKEY_bindir: process.env.HOLDFAST_POSTGRES,
      OCF_RESKEY_options: `-p ${this.port}`,
      ...Object.fromEntries(
        Object.entries(this.parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
      ),
      OCF_RESKEY_CRM_meta_on_node: this.name,
      OCF_RESKEY_CRM_meta_timeout: String(timeoutMs),
      OCF_RESKEY_CRM_meta_interval: String(intervalMs),
    };
    return new Promise((resolve) => {
      execFile(`${directory}/dist/ocf/holdfast/postgres`, [action], { env }, (error, stdout, stderr) => {
        this.output = stdout;
        // Exit code 8 (OCF_RUNNING_PROMOTED) means a healthy primary.
        const isGood = error === null || error.code === 8;
        resolve(`${error?.code ?? 0}${isGood ? '' : `: ${stderr.trim().split('\n').at(-1)}`}`);
      });
    });
  }

  /** Returns a transient attribute of this node, by default its replication report. */
  attribute(name = 'replication-of-pg'): string {
    const file = join(this.directory, 'cluster', name, this.name);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  /** Returns the replication record of the cluster. */
  record(): string {
    return readFileSync(join(this.directory, 'cluster/record'), 'utf8');
  }

  monitor(): Promise<string> {
    return this.run('monitor', 2000);
  }

  /** Kills the postmaster with SIGKILL. */
  kill(): void {
    sh(`kill -KILL $(head -n 1 ${this.pgdata}/postmaster.pid)`);
  }

  /** Starts the server outside the cluster, as an init system would. Returns the output once it is up or has exited. */
  startManually(): string {
    const { directory } = this;
    const start = `${PROGRAMS}/pg_ctl start -D ${this.pgdata} -o "-p ${this.port}"`;
    sh(
      `cd / && setpriv --reuid=postgres --regid=postgres --clear-groups ${start} > ${directory}/by-hand.log 2>&1 || true`,
    );
    return readFileSync(`${directory}/by-hand.log`, 'utf8');
  }

  /** Returns the newest timeline that has a history file. */
  timeline(): number {
    const names = readdirSync(join(this.pgdata, 'pg_wal')).filter((name) => name.endsWith('.history'));
    return Number.parseInt(names.sort().at(-1) ?? '', 16);
  }

  query(statement: string): string {
    const psql = `psql -h ${this.directory}/socket -p ${this.port} -U postgres -Atqc`;
    return sh(
      `cd / && setpriv --reuid=postgres --regid=postgres --clear-groups ${psql} "${statement}"`,
    ).trim();
  }
}

/** Sets up the fake cluster commands, a new database on the first node, and empty data directories on the others. */
export function prepareNodes(directory: string, machines: readonly [PostgresNode, ...PostgresNode[]]): void {
  const names = machines.map(({ name }) => name);
  for (const each of ['cluster', 'commands', ...names.map((name) => `${name}/run`)])
    mkdirSync(join(directory, each), { recursive: true });
  for (const name of ['attrd_updater', 'cibadmin', 'crm_attribute', 'crm_node'])
    copyFileSync(join(import.meta.dirname, 'cluster-commands.sh'), join(directory, 'commands', name));
  writeFileSync(join(directory, 'cluster/members'), `${names.join(' ')}\n`);
  writeFileSync(
    join(directory, 'cluster/nodes'),
    names.map((name, at) => `${at + 1} ${name} member\n`).join(''),
  );
  sh(`install -d -o postgres ${directory}/socket ${machines.map(({ pgdata }) => pgdata).join(' ')}`);
  const [{ pgdata }] = machines;
  const initdb = `${PROGRAMS}/initdb -D ${pgdata} -A trust`;
  sh(`cd / && setpriv --reuid=postgres --regid=postgres --clear-groups ${initdb} > /dev/null`);
  const settings = `listen_addresses = '127.0.0.1'\nunix_socket_directories = '${directory}/socket'\n`;
  appendFileSync(join(pgdata, 'postgresql.conf'), settings);
}
