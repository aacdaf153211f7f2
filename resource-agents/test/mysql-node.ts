import { execFile, execFileSync, spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SupervisedProcess } from '@holdfast/agent-sdk';
import { RESIDENT_ACTION, type ResidentMessage } from '@holdfast/protocol';
import { type CopyReport, replicaReportFromText } from '@holdfast/replication';
import { onTestFinished } from 'vitest';
import { sh } from './built-agents.ts';
import { MYSQL_CLIENT, MYSQL_DIRECTORY, MYSQL_SERVER } from './installed-mysql.ts';

export const SERVERS = {
  mariadb: { server: '/usr/sbin/mariadbd', client: 'mariadb', bindir: undefined },
  mysql: { server: MYSQL_SERVER, client: MYSQL_CLIENT, bindir: MYSQL_DIRECTORY },
};

/** A simulated node of MariaDB or MySQL. The nodes share one network namespace and the state of a fake cluster. */
export class MysqlNode {
  readonly name: string;
  readonly address: string;
  readonly home: string;
  readonly datadir: string;
  readonly process: SupervisedProcess;
  /** Additional parameters for this node's agent. */
  parameters: Readonly<Record<string, string>> = {};
  readonly #directory: string;
  readonly #agent: keyof typeof SERVERS;
  readonly #inNamespace: readonly string[];

  constructor(directory: string, namespace: string, agent: keyof typeof SERVERS, number: number) {
    this.#directory = directory;
    this.#agent = agent;
    this.#inNamespace = ['netns', 'exec', namespace];
    this.name = `n${number}`;
    this.address = `192.0.2.${number}`;
    this.home = join(directory, this.name);
    this.datadir = join(this.home, 'data');
    this.process = new SupervisedProcess({ pidFile: `${this.home}/run/${agent}-db.pid` });
  }

  /** Creates the node's directories and settings. The binary log has a directory of its own. */
  prepare(): void {
    sh(`install -d -o mysql ${this.home} ${this.home}/logs ${this.home}/run`);
    const settings = `[mysqld]
log_bin = ${this.home}/logs/bin
tmpdir = ${this.home}
skip_name_resolve = ON
innodb_buffer_pool_size = 128M
loose_mysqlx = OFF
loose_innodb_directories = ${this.#directory}/${this.name}-tables
loose_innodb_redo_log_capacity = 8M
`;
    writeFileSync(`${this.home}/my.cnf`, settings);
  }

  /** Runs an action and returns its exit code, followed on failure by the last line of stderr. */
  run(action: string, intervalMs = 0): Promise<string> {
    return new Promise((resolve) => {
      const env = this.#environment(intervalMs);
      execFile('ip', [...this.#inNamespace, this.#program, action], { env }, (error, _stdout, stderr) => {
        const isGood = error === null || error.code === 8;
        resolve(`${error?.code ?? 0}${isGood ? '' : `: ${stderr.trim().split('\n').at(-1)}`}`);
      });
    });
  }

  /** Runs a recurring monitor whose rehearsal is due. */
  monitor(): Promise<string> {
    sh(`rm -f ${this.home}/run/*.rehearsal ${this.home}/run/never-promoted-db`);
    return this.run('monitor', 2000);
  }

  /** Starts the agent's resident process for one test. Returns a function that has it run a monitor. */
  async resident(): Promise<() => Promise<number>> {
    const environment = this.#environment(2000);
    const child = spawn('ip', [...this.#inNamespace, this.#program, RESIDENT_ACTION], {
      env: environment,
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    onTestFinished(() => child.disconnect());
    await once(child, 'message');
    return async () => {
      const messages = on(child, 'message', { close: ['exit'] }) as AsyncIterable<[ResidentMessage]>;
      child.send({ id: 1, action: 'monitor', environment });
      for await (const [message] of messages) if (message.type === 'done') return message.code;
      throw new Error('the resident process has exited');
    };
  }

  /** Starts the server outside the cluster, as an init system would. Returns a promise of its exit. */
  startManually(): Promise<unknown> {
    const options = [
      `--defaults-file=${this.home}/my.cnf`,
      `--datadir=${this.datadir}`,
      `--socket=${this.home}/sock`,
    ];
    const { server } = SERVERS[this.#agent];
    const plugin =
      this.#agent === 'mysql'
        ? ['--plugin-load-add=auth_socket.so', '--gtid-mode=ON', '--enforce-gtid-consistency']
        : [];
    const child = spawn(
      server,
      [...options, ...plugin, '--user=mysql', '--skip-networking', '--skip-slave-start'],
      { stdio: 'ignore' },
    );
    onTestFinished(() => void child.kill('SIGKILL'));
    return new Promise((resolve) => child.once('exit', resolve));
  }

  attribute(name: string): string {
    const file = join(this.#directory, 'cluster', name, this.name);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  get report(): CopyReport | undefined {
    return replicaReportFromText(this.name, this.attribute('replication-of-db'));
  }

  /** The command that runs statements as the administrator. */
  client(statements: string): [string, string[]] {
    return [
      SERVERS[this.#agent].client,
      ['--no-defaults', `-S${this.home}/sock`, '-uroot', '-BNe', statements],
    ];
  }

  query(statements: string): string {
    return execFileSync(...this.client(statements), {
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: 60_000,
    }).trim();
  }

  /** Changes this server only, even if it is a replica. */
  queryUnlogged(statements: string): string {
    const allow = this.#agent === 'mysql' ? 'set global super_read_only = off;' : '';
    return this.query(`${allow} set sql_log_bin = 0; ${statements}`);
  }

  get #program(): string {
    return `${this.#directory}/dist/ocf/holdfast/${this.#agent}`;
  }

  #environment(intervalMs: number): Record<string, string | undefined> {
    const parameters = {
      datadir: this.datadir,
      config: `${this.home}/my.cnf`,
      socket: `${this.home}/sock`,
      bindir: SERVERS[this.#agent].bindir,
      listen: this.address,
      address: this.address,
      replication_password: 'secret',
      backup_port: '0',
      CRM_meta_on_node: this.name,
      CRM_meta_clone_max: '2',
      CRM_meta_timeout: '90000',
      CRM_meta_interval: String(intervalMs),
      ...this.parameters,
    };
    return {
      PATH: `${this.#directory}/commands:${process.env.PATH}`,
      HOLDFAST_NODE_BINARY: process.execPath,
      FAKE_CLUSTER: `${this.#directory}/cluster`,
      FAKE_NODE: this.name,
      HA_RSCTMP: `${this.home}/run`,
      OCF_RESOURCE_INSTANCE: 'db',
      ...Object.fromEntries(Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
    };
  }
}

/** Sets up the fake cluster commands and the network namespace, which the caller must delete. */
export function prepareMysqlNodes(directory: string, namespace: string, nodes: readonly MysqlNode[]): void {
  for (const each of ['cluster', 'commands']) mkdirSync(join(directory, each), { recursive: true });
  for (const name of ['attrd_updater', 'cibadmin', 'crm_attribute', 'crm_node'])
    copyFileSync(join(import.meta.dirname, 'cluster-commands.sh'), join(directory, 'commands', name));
  writeFileSync(join(directory, 'cluster/members'), `${nodes.map(({ name }) => name).join(' ')}\n`);
  writeFileSync(
    join(directory, 'cluster/nodes'),
    nodes.map(({ name }, at) => `${at + 1} ${name} member\n`).join(''),
  );
  const steps = [
    'link add one type veth peer name other',
    ...['lo', 'one', 'other'].map((name) => `link set ${name} up`),
    ...nodes.map(({ address }) => `address add ${address}/24 dev one`),
  ];
  sh(`ip netns add ${namespace} && ${steps.map((each) => `ip -n ${namespace} ${each}`).join(' && ')}`);
  for (const node of nodes) node.prepare();
}
