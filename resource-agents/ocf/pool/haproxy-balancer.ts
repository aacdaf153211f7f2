import { existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { SupervisedProcess } from '@holdfast/agent-sdk';
import { type PoolServer, serverKey } from '@holdfast/pool';
import { runTool } from '../../shared/processes/run-tool.ts';
import type { Balancer, DesiredService, PoolIdentity } from './balancer.ts';
import {
  type HaproxyRuntime,
  type HaproxyServer,
  haproxyConfiguration,
  haproxyName,
  haproxyServers,
  serverArguments,
} from './haproxy-configuration.ts';
import { openSessions, presentServers, runningConfigHash, sendHaproxyCommands } from './haproxy-socket.ts';

const USER = 'haproxy';
const START_MS = 10_000;
const POLL_MS = 20;
/** Backoff for a rejected configuration: each attempt starts HAProxy, and health checks trigger many. */
const RETRY_MS = 3000;
/** Documentation addresses that no real server has (RFC 5737, RFC 3849), by IP version. */
const PLACEHOLDER_ADDRESS = { 4: '192.0.2.1', 6: '[2001:db8::1]' } as const;

/** Backend that runs a dedicated HAProxy. Servers are changed through its stats socket, without a reload. */
export class HaproxyBalancer implements Balancer {
  /** A check takes less than a millisecond, and clients wait for as long as HAProxy is down. */
  readonly checkIntervalMs = 250;
  readonly #files: string;
  readonly #process: SupervisedProcess;
  #user: Promise<Pick<HaproxyRuntime, 'user'>> | undefined;
  #wanted: DesiredService | undefined;
  /** Text of the last configuration that was fully applied. */
  #applied: string | undefined;
  /** Hash of the configuration that HAProxy rejected, and when it may be retried. */
  #refused: { readonly mark: string; readonly error: Error; readonly untilMs: number } | undefined;

  constructor({ files }: PoolIdentity) {
    this.#files = files;
    this.#process = new SupervisedProcess({ pidFile: `${files}haproxy.pid` });
  }

  async apply(wanted: DesiredService): Promise<void> {
    const { mark, text } = haproxyConfiguration(wanted, await this.#runtime());
    if (text === this.#applied) return;
    if (mark === this.#refused?.mark && performance.now() < this.#refused.untilMs) throw this.#refused.error;
    this.#applied = undefined;
    writeFileSync(this.#configuration, text, { mode: 0o600 });
    this.#wanted = wanted;
    const found = this.#process.find();
    if (!found || !existsSync(this.#socket)) await this.#start(mark);
    else if ((await runningConfigHash(this.#socket)) !== mark) await this.#reload(found.pid, mark);
    else if (!(await this.#changeServers(wanted))) await this.#reload(found.pid, mark);
    this.#applied = text;
  }

  async repair(): Promise<string | undefined> {
    if (!this.#wanted) return undefined;
    const wrong = await this.#findDrift(this.#wanted);
    if (wrong === undefined) return undefined;
    this.#applied = undefined;
    await this.apply(this.#wanted);
    return wrong;
  }

  async connections(servers: readonly PoolServer[]): Promise<ReadonlyMap<string, number> | undefined> {
    const open = await openSessions(this.#socket);
    return new Map(servers.map((each) => [serverKey(each), open.get(haproxyName(each)) ?? 0]));
  }

  async retire(): Promise<void> {
    const found = this.#process.find();
    this.#wanted = undefined;
    this.#applied = undefined;
    // Soft stop: HAProxy exits after its last connection. Removing the socket marks it as no longer serving.
    if (found) process.kill(found.pid, 'SIGUSR1');
    rmSync(this.#socket, { force: true });
  }

  async isPresent(): Promise<boolean> {
    return this.#process.find() !== undefined || this.#process.strays().length > 0;
  }

  async remove(): Promise<void> {
    if (!existsSync(this.#configuration)) return;
    await this.#process.stop({ graceMs: 1000 });
    for (const file of [this.#configuration, this.#socket, this.#peers, this.#log])
      rmSync(file, { force: true });
  }

  get #configuration(): string {
    return `${this.#files}haproxy.cfg`;
  }
  get #socket(): string {
    return `${this.#files}haproxy.sock`;
  }
  get #peers(): string {
    return `${this.#files}haproxy.peers`;
  }
  get #log(): string {
    return `${this.#files}haproxy.log`;
  }

  async #runtime(): Promise<HaproxyRuntime> {
    this.#user ??= runTool('id', ['-u', USER]).then(
      () => ({ user: USER }),
      () => ({}),
    );
    return { socket: this.#socket, peers: this.#peers, ...(await this.#user) };
  }

  async #start(mark: string): Promise<void> {
    // Kill leftovers first, because an orphaned worker would still be bound to the address.
    await this.#process.stop({ graceMs: 0 });
    rmSync(this.#log, { force: true });
    const args = ['-W', '-db', '-f', this.#configuration];
    await this.#process.start({ command: 'haproxy', args, env: process.env, logFile: this.#log });
    await this.#waitUntilLoaded(mark);
  }

  /** Reloads HAProxy. The new worker takes over the listeners while the old one finishes its connections. */
  async #reload(pid: number, mark: string): Promise<void> {
    truncateSync(this.#log);
    process.kill(pid, 'SIGUSR2');
    await this.#waitUntilLoaded(mark);
  }

  async #waitUntilLoaded(mark: string): Promise<void> {
    const endMs = performance.now() + START_MS;
    while ((await runningConfigHash(this.#socket)) !== mark) {
      const logText = readFileSync(this.#log, 'utf8');
      const hasFailed = this.#process.find() === undefined || logText.includes('Loading failure');
      if (hasFailed || performance.now() > endMs) {
        const error = new Error(`haproxy: ${firstAlert(logText)}`);
        this.#refused = { mark, error, untilMs: performance.now() + RETRY_MS };
        throw error;
      }
      await sleep(POLL_MS);
    }
  }

  /** Updates the servers at runtime. @returns false if that needs a reload, as before HAProxy 2.5 */
  async #changeServers(wanted: DesiredService): Promise<boolean> {
    truncateSync(this.#log);
    const present = new Map((await presentServers(this.#socket)).map((each) => [each.name, each]));
    const servers = haproxyServers(wanted);
    const names = new Set(servers.map(({ name }) => name));
    const commands = servers.flatMap((server) => {
      const { name, weight } = server;
      const found = present.get(name);
      if (found?.isReady && found.weight === weight) return [];
      if (found)
        return [`set server servers/${name} weight ${weight}`, `set server servers/${name} state ready`];
      return addServerCommands(server);
    });
    for (const { name, isLeaving } of present.values())
      if (!names.has(name) && !isLeaving) commands.push(`set server servers/${name} state maint`);
    await sendHaproxyCommands(this.#socket, commands);
    return (await this.#findDrift(wanted)) === undefined;
  }

  async #findDrift(wanted: DesiredService): Promise<string | undefined> {
    if (this.#process.find() === undefined) return 'HAProxy has exited';
    const { mark } = haproxyConfiguration(wanted, await this.#runtime());
    const running = await runningConfigHash(this.#socket);
    if (running !== mark)
      return running === undefined
        ? 'HAProxy is not responding'
        : 'HAProxy is running with the wrong configuration';
    const weights = new Map(haproxyServers(wanted).map(({ name, weight }) => [name, weight]));
    const present = await presentServers(this.#socket);
    const isRight = present.every(({ name, weight, isReady, isLeaving }) =>
      weights.has(name) ? isReady && weights.get(name) === weight : isLeaving,
    );
    const names = new Set(present.map(({ name }) => name));
    if (!isRight || [...weights.keys()].some((name) => !names.has(name)))
      return 'the HAProxy server list was changed outside the cluster';
    // HAProxy refuses to delete a server that still has connections. The next check retries.
    const gone = [...names].filter((name) => !weights.has(name));
    await sendHaproxyCommands(
      this.#socket,
      gone.map((name) => `del server servers/${name}`),
    );
    return undefined;
  }
}

/** Returns the commands that add a server. Only an address change sets its dynamic cookie, hence the placeholder. */
function addServerCommands({ name, place, weight }: HaproxyServer): string[] {
  const [, address = '', port] = /^(.*?)(?::(\d+))?$/.exec(place) ?? [];
  const isIpv6 = address.startsWith('[');
  const placeholder = `${PLACEHOLDER_ADDRESS[isIpv6 ? 6 : 4]}${port === undefined ? '' : `:${port}`}`;
  return [
    `add server servers/${serverArguments({ name, place: placeholder, weight })}`,
    `set server servers/${name} addr ${isIpv6 ? address.slice(1, -1) : address}`,
    `enable server servers/${name}`,
  ];
}

function firstAlert(log: string): string {
  const line = log.split('\n').find((each) => each.includes('[ALERT]'));
  return line?.replace(/^\[ALERT\]\s*(\(\d+\))?\s*:\s*/, '') ?? 'did not start in time';
}
