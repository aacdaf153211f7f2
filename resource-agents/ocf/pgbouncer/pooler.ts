import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentError, findProcess, NotConfiguredError, NotInstalledError } from '@holdfast/agent-sdk';
import { lastLine, newestProgram } from '../../shared/database/server-programs.ts';
import { type Context, listOf } from './parameters.ts';

type Row = Readonly<Record<string, string | undefined>>;

const COMMAND_MS = 3000;
/** Time in which a pooler notices that a server has closed its connection. */
const CLOSE_MS = 300;
const SEPARATOR = '\x1f';
/** The line that psql prints between two tables. */
const NEXT_TABLE = '--';
const SEVERAL_PROCESSES =
  'so_reuseport is on, so a command may miss some of its processes; turn it off, and give each process its own port';

/** Returns the configured poolers. @throws NotConfiguredError */
export function poolersOf(context: Context): Pooler[] {
  return listOf(context.parameters.poolers).map((address) => new Pooler(context, address));
}

/** The admin console of one PgBouncer. Its methods throw `AgentError`, and must be called on the primary's node. */
export class Pooler {
  readonly address: string;
  readonly #context: Context;
  readonly #databases: readonly string[];
  readonly #endpoint: { readonly PGHOST: string; readonly PGPORT: string };

  constructor(context: Context, address: string) {
    const [, host = '', port = '6432'] = isIP(address)
      ? ['', address]
      : (/^([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?$/i.exec(address) ?? []);
    if (host === '' || Number(port) < 1 || Number(port) > 65_535)
      throw new NotConfiguredError(`parameter poolers: "${address}" is not HOST or HOST:PORT`);
    this.address = address;
    this.#context = context;
    this.#databases = listOf(context.parameters.databases);
    this.#endpoint = { PGHOST: host.replace(/[[\]]/g, ''), PGPORT: port };
  }

  /** Holds new transactions back, and waits for the open ones. The pause stays in effect after a timeout. */
  async pause(timeoutMs: number): Promise<void> {
    // The command that ends the pause would probably reach another process.
    if (hasSeveralProcesses((await this.#show('CONFIG'))[0])) throw new AgentError(SEVERAL_PROCESSES);
    const results = await Promise.allSettled(
      this.#databases.map((name) => this.#run([`PAUSE ${quoted(name)}`], timeoutMs)),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async pausedDatabases(): Promise<string[]> {
    return pausedAmong(await this.#entries());
  }

  async resume(names: readonly string[]): Promise<void> {
    await this.#run(names.map(resumption));
  }

  /** Makes the pooler send its clients to this node. It ends a pause even if it cannot repoint the pooler. */
  async follow(): Promise<void> {
    const [databases = [], settings] = await this.#show('DATABASES', 'CONFIG');
    const entries = this.#own(databases);
    const paused = pausedAmong(entries);
    try {
      // A monitor would disconnect the clients over and over if the pooler led to another server by mistake.
      if ((await this.#repoint(entries)) || this.#context.operation === 'start')
        await this.#dropLostServers(entries, paused);
    } finally {
      await this.resume(paused);
    }
    const missing = this.#databases.find((name) => !entries.some((each) => each.name === name));
    if (missing !== undefined) throw new AgentError(`it has no database ${missing}`);
    if (hasSeveralProcesses(settings)) throw new AgentError(SEVERAL_PROCESSES);
    await this.#requireThisServer(entries);
  }

  /** Like `follow`, after a promotion. Clients are waiting, so it acts in one session before it checks anything. */
  async takeOver(): Promise<void> {
    // RESUME fails for a database that is not paused. `follow` reports what matters.
    await this.#run([...this.#reloading, ...this.#databases.map(resumption)]).catch(() => undefined);
    await this.follow();
  }

  /** The pooler's configuration file for this node, unless it uses a virtual IP. */
  get #file(): string | undefined {
    const { nodeName, parameters } = this.#context;
    return parameters.config_directory && join(parameters.config_directory, `${nodeName}.ini`);
  }

  get #reloading(): string[] {
    return this.#file ? [`SET conffile = '${this.#file.replaceAll("'", "''")}'`, 'RELOAD'] : [];
  }

  /** Returns true if the pooler led to another node until now. */
  async #repoint(entries: readonly Row[]): Promise<boolean> {
    const [file, nodeName = ''] = [this.#file, this.#context.nodeName];
    if (!file || (await leadHere(entries, nodeName))) return false;
    await this.#run(this.#reloading);
    // PgBouncer 1.18 confirms the reload of a file that it cannot read.
    if (!(await leadHere(await this.#entries(), nodeName)))
      throw new AgentError(
        `${file} is missing there, is invalid, or names a host that ${nodeName} cannot resolve to itself`,
      );
    return true;
  }

  /** A name may mean this node only where the pooler runs, so its connections decide. */
  async #requireThisServer(entries: readonly Row[]): Promise<void> {
    if (this.#file || (await leadHere(entries, this.#context.nodeName ?? ''))) return;
    const [{ addr } = {}] = await this.#lostServers();
    if (addr !== undefined)
      throw new AgentError(
        `it is connected to ${addr}, which is not the primary; point it at the virtual IP`,
      );
  }

  /** Returns the pooler's connections that no process on this node serves. */
  async #lostServers(): Promise<Row[]> {
    const [servers = []] = await this.#show('SERVERS');
    return servers.filter(
      ({ database = '', remote_pid }) =>
        this.#databases.includes(database) && !findProcess(Number(remote_pid)),
    );
  }

  /**
   * A lost host closes no connection, and with session pooling a client keeps that of a replica. Only KILL ends them,
   * with all other clients of their database. It also pauses that database, which is then added to `paused`.
   */
  async #dropLostServers(entries: readonly Row[], paused: string[]): Promise<void> {
    if (entries.every((each) => each.current_connections === '0')) return;
    const before = await this.#lostServers();
    if (before.length === 0) return;
    await this.#run(entries.map(({ name = '' }) => `RECONNECT ${quoted(name)}`));
    await sleep(CLOSE_MS);
    const isOld = (server: Row) => before.some(({ local_port }) => local_port === server.local_port);
    const names = new Set((await this.#lostServers()).filter(isOld).map(({ database = '' }) => database));
    for (const name of names) {
      if (!paused.includes(name)) paused.push(name);
      await this.#run([`KILL ${quoted(name)}`]);
    }
  }

  async #entries(): Promise<Row[]> {
    return this.#own((await this.#show('DATABASES'))[0] ?? []);
  }

  #own(databases: readonly Row[]): Row[] {
    return databases.filter(({ name = '' }) => this.#databases.includes(name));
  }

  /** Returns the rows of each table. */
  async #show(...tables: readonly string[]): Promise<Row[][]> {
    const output = await this.#run(tables.flatMap((each) => [`\\echo ${NEXT_TABLE}`, `SHOW ${each}`]));
    return output
      .split(new RegExp(`^${NEXT_TABLE}\n`, 'm'))
      .slice(1)
      .map((table) => {
        const [head = [], ...rows] = table
          .split('\n')
          .filter(Boolean)
          .map((line) => line.split(SEPARATOR));
        return rows.map((row) => Object.fromEntries(head.map((name, at) => [name, row[at]])));
      });
  }

  async #run(commands: readonly string[], limitMs = COMMAND_MS): Promise<string> {
    if (commands.length === 0) return '';
    const { user, password } = this.#context.parameters;
    const timeoutMs = Math.min(limitMs, this.#context.remainingMs / 2);
    const args = ['-XAqw', '-F', SEPARATOR, '-P', 'footer=off', ...commands.flatMap((each) => ['-c', each])];
    const env = {
      ...this.#endpoint,
      PGDATABASE: 'pgbouncer',
      PGUSER: user,
      PGPASSWORD: password,
      PGCONNECT_TIMEOUT: '2',
    };
    const result = await this.#context.run(newestProgram('psql'), args, { env, timeoutMs });
    if (result.code === 0) return result.stdout;
    if (result.code === 127) throw new NotInstalledError('psql is not installed');
    throw new AgentError(
      lastLine(result) || `${commands.at(-1)} did not finish within ${Math.round(timeoutMs)} ms`,
    );
  }
}

function hasSeveralProcesses(settings: readonly Row[] = []): boolean {
  return settings.some(({ key, value }) => key === 'so_reuseport' && value !== '0');
}

function pausedAmong(entries: readonly Row[]): string[] {
  return entries.flatMap(({ name = '', paused }) => (paused === '1' ? name : []));
}

async function leadHere(entries: readonly Row[], node: string): Promise<boolean> {
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  const isHere = async ({ host = '' }: Row) =>
    host.split('.')[0] === node ||
    (await lookup(host, { all: true }).catch(() => [])).some(({ address }) => own.includes(address));
  return (await Promise.all(entries.map(isHere))).every(Boolean);
}

function resumption(name: string): string {
  return `RESUME ${quoted(name)}`;
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
