import { setTimeout as sleep } from 'node:timers/promises';
import type { PoolServerState, PoolState } from '@holdfast/agent-sdk';
import { formatEndpoint, healthCheckPort, type PoolServer, serverKey } from '@holdfast/pool';
import type { PoolRegistry } from '../../shared/pool/pool-registry.ts';
import type { Balancer, DesiredService } from './balancer.ts';
import { checkServer } from './check-server.ts';
import type { Backend, PoolSettings } from './pool-settings.ts';
import { afterCheck, type ServerHealth } from './server-health.ts';
import { computeShares, isInSlowStart, type Share, type ShareOptions } from './server-shares.ts';

/** Maximum wait for the initial health checks once a server is up, so that a hung one does not delay clients. */
const FIRST_CHECKS_MS = 3000;
/** Maximum wait for the initial health checks while no server is up. The start timeout is 20 seconds. */
const FIRST_SERVER_MS = 10_000;
const POLL_MS = 20;
/** Interval between polls of the pool's membership. */
const MEMBERS_MS = 500;
/** Interval between connection counts, each of which is published to the whole cluster. */
const COUNT_MS = 10_000;
/** Maximum fraction of time spent counting connections. */
const COUNT_SHARE = 0.01;

interface Watched {
  server: PoolServer;
  health: ServerHealth | undefined;
  timer: NodeJS.Timeout | undefined;
}

export interface ControllerDependencies {
  readonly registry: PoolRegistry;
  readonly balancerOf: (backend: Backend) => Balancer;
  readonly log: (text: string) => void;
  /** Called with the error when load balancing fails, and with undefined when it recovers. */
  readonly onProblem: (problem: string | undefined) => void;
}

/** Runs the health checks of one pool's servers and updates its load balancer accordingly. */
export class PoolController {
  readonly #deps: ControllerDependencies;
  readonly #watched = new Map<string, Watched>();
  #settings: PoolSettings;
  #joined: readonly PoolServer[] = [];
  #balancer: Balancer;
  #problem: string | undefined;
  #connections: ReadonlyMap<string, number> | undefined;
  #sorrySinceMs: number | undefined;
  #published: string | undefined;
  /** Cluster errors already logged. Each is logged again only after its request has succeeded. */
  readonly #loggedErrors = new Set<string>();
  #slowStartTimer: NodeJS.Timeout | undefined;
  #stopped = false;
  #work: Promise<void> = Promise.resolve();

  constructor(settings: PoolSettings, deps: ControllerDependencies) {
    this.#settings = settings;
    this.#deps = deps;
    this.#balancer = deps.balancerOf(settings.backend);
  }

  get problem(): string | undefined {
    return this.#problem;
  }

  /** Runs the initial health checks and configures the load balancer. @throws Error if that fails */
  async start(): Promise<void> {
    const checks = new Map((await this.#syncMembers()).map((each) => [each, this.#check(each)]));
    const sinceMs = performance.now();
    const mayWait = () => {
      const isServed = [...checks.keys()].some(({ health }) => health?.up);
      return performance.now() - sinceMs < (isServed ? FIRST_CHECKS_MS : FIRST_SERVER_MS);
    };
    while ([...checks.keys()].some(({ health }) => !health) && mayWait()) await sleep(POLL_MS);
    await this.#apply();
    for (const [each, check] of checks) {
      if (each.health) this.#scheduleCheck(each, this.#settings.intervalMs);
      else
        void check
          .then(() => this.#queueUpdate())
          .then(() => this.#scheduleCheck(each, this.#settings.intervalMs));
    }
    this.#repeat(
      () => this.#refresh(),
      () => MEMBERS_MS,
    );
    this.#repeat(
      () => this.#repairDrift(),
      () => this.#balancer.checkIntervalMs,
    );
    void this.#count();
  }

  /** Applies new settings, keeping existing connections. @throws Error if a new backend fails to start */
  async change(settings: PoolSettings): Promise<void> {
    const { backend, check, intervalMs } = this.#settings;
    this.#settings = { ...settings, backend };
    if (JSON.stringify([check, intervalMs]) !== JSON.stringify([settings.check, settings.intervalMs]))
      this.#restartChecks();
    if (settings.backend !== backend) await this.#replace(settings);
    await this.#refresh();
  }

  /** Restarts all health checks after their settings changed, since the next one could be a minute away. */
  #restartChecks(): void {
    for (const [key, { server, health, timer }] of this.#watched) {
      clearTimeout(timer);
      // Replacing the entry makes an old check that is still in flight stop rescheduling itself.
      const watched = { server, health: health?.up ? health : undefined, timer: undefined };
      this.#watched.set(key, watched);
      this.#scheduleCheck(watched, 0);
    }
  }

  /** Switches backends. The new one must be serving before the old one is retired. */
  async #replace(settings: PoolSettings): Promise<void> {
    const replaced = this.#work.then(async () => {
      const balancer = this.#deps.balancerOf(settings.backend);
      await balancer.apply(this.#wantedService());
      const before = this.#balancer;
      this.#balancer = balancer;
      this.#settings = settings;
      await before.retire();
    });
    this.#work = replaced.catch(() => undefined);
    await replaced;
  }

  stop(): void {
    this.#stopped = true;
    for (const { timer } of this.#watched.values()) clearTimeout(timer);
  }

  #repeat(task: () => Promise<void>, pauseMs: () => number): void {
    if (this.#stopped) return;
    setTimeout(async () => {
      await task().catch((error: Error) => this.#deps.log(error.message));
      this.#repeat(task, pauseMs);
    }, pauseMs());
  }

  async #refresh(): Promise<void> {
    for (const each of await this.#syncMembers()) this.#scheduleCheck(each, 0);
    await this.#queueUpdate();
  }

  /** Refreshes the servers and returns the new ones. Without the cluster, the previous members are kept. */
  async #syncMembers(): Promise<Watched[]> {
    this.#joined =
      (await this.#tryCluster('cannot query the pool members', () => this.#deps.registry.members())) ??
      this.#joined;
    const all = new Map([...this.#settings.servers, ...this.#joined].map((each) => [serverKey(each), each]));
    for (const [key, { timer }] of this.#watched) {
      if (all.has(key)) continue;
      clearTimeout(timer);
      this.#watched.delete(key);
    }
    const added: Watched[] = [];
    for (const [key, server] of all) {
      const known = this.#watched.get(key);
      if (known) {
        known.server = server;
        continue;
      }
      const watched: Watched = { server, health: undefined, timer: undefined };
      this.#watched.set(key, watched);
      added.push(watched);
    }
    return added;
  }

  /** Runs a cluster request, logging a failure only once, since this process outlives daemon restarts. */
  async #tryCluster<T>(errorPrefix: string, request: () => Promise<T>): Promise<T | undefined> {
    try {
      const result = await request();
      this.#loggedErrors.delete(errorPrefix);
      return result;
    } catch (error) {
      if (!this.#loggedErrors.has(errorPrefix)) this.#deps.log(`${errorPrefix}: ${(error as Error).message}`);
      this.#loggedErrors.add(errorPrefix);
      return undefined;
    }
  }

  #scheduleCheck(watched: Watched, delayMs: number): void {
    watched.timer = setTimeout(async () => {
      await this.#check(watched);
      if (this.#stopped || this.#watched.get(serverKey(watched.server)) !== watched) return;
      await this.#queueUpdate();
      const { intervalMs } = this.#settings;
      // Recheck quickly after a failure, because clients go to the server until it is marked down.
      this.#scheduleCheck(
        watched,
        watched.health!.up && watched.health!.against > 0 ? intervalMs / 5 : intervalMs,
      );
    }, delayMs);
  }

  async #check(watched: Watched): Promise<void> {
    const { check, limits, ports } = this.#settings;
    const { server } = watched;
    const problem = await checkServer(check, { host: server.address, port: healthCheckPort(server, ports) });
    const before = watched.health?.up;
    watched.health = afterCheck(watched.health, problem, limits, Date.now());
    const { up } = watched.health;
    if (before !== up) this.#deps.log(`${watched.server.name} is ${up ? 'up' : `down: ${problem}`}`);
  }

  #queueUpdate(): Promise<void> {
    return this.#enqueue(async () => {
      await this.#apply();
      this.#setProblem(undefined);
    });
  }

  #enqueue(task: () => Promise<void>): Promise<void> {
    this.#work = this.#work.then(task).catch((error: Error) => this.#setProblem(error.message));
    return this.#work;
  }

  #setProblem(problem: string | undefined): void {
    if (problem === this.#problem || this.#stopped) return;
    this.#problem = problem;
    this.#deps.log(problem ?? 'load balancing has recovered');
    this.#deps.onProblem(problem);
  }

  async #apply(): Promise<void> {
    if (this.#stopped) return;
    const wanted = this.#wantedService();
    // Take a snapshot to publish: a server that leaves during `apply` still gets clients and must stay listed.
    const watched = [...this.#watched.values()].map((each) => ({ ...each }));
    await this.#balancer.apply(wanted);
    await this.#tryCluster('cannot report the pool status to the cluster', () =>
      this.#publish(wanted.shares, watched),
    );
    // Keep a single timer, because every health check also runs this code.
    clearTimeout(this.#slowStartTimer);
    if (isInSlowStart(this.#shareOptions()))
      this.#slowStartTimer = setTimeout(
        () => void this.#queueUpdate(),
        this.#settings.slowStartMs / 10,
      ).unref();
  }

  #wantedService(): DesiredService {
    const shares = computeShares(this.#shareOptions());
    // Exclude servers that have a share, because the fallback server may also be a regular server with weight 0.
    const serving = new Set(shares.map(({ server }) => serverKey(server)));
    const healthy = [...this.#watched.values()].filter(({ health }) => health?.up);
    const unused = healthy.map(({ server }) => server).filter((each) => !serving.has(serverKey(each)));
    const resting = unused.filter(({ weight }) => weight === 0);
    const displaced = unused.filter(({ weight }) => weight > 0);
    return { ...this.#settings, shares, resting, displaced };
  }

  #shareOptions(): ShareOptions {
    const servers = [...this.#watched.values()];
    return { ...this.#settings, servers, nowMs: Date.now() };
  }

  /** Reverts manual changes to the load balancer. */
  #repairDrift(): Promise<void> {
    return this.#enqueue(async () => {
      const wrong = this.#stopped ? undefined : await this.#balancer.repair();
      if (wrong !== undefined) this.#deps.log(`${wrong}: repaired`);
    });
  }

  async #count(): Promise<void> {
    const startMs = performance.now();
    const servers = [...this.#watched.values()].map(({ server }) => server);
    this.#connections = await this.#balancer.connections(servers).catch(() => undefined);
    const tookMs = performance.now() - startMs;
    if (this.#stopped) return;
    await this.#queueUpdate();
    setTimeout(() => void this.#count(), Math.max(COUNT_MS, tookMs / COUNT_SHARE));
  }

  async #publish(shares: readonly Share[], watched: readonly Watched[]): Promise<void> {
    const { address, ports, backend } = this.#settings;
    const served = new Set(shares.map(({ server }) => serverKey(server)));
    const keys = new Set(watched.map(({ server }) => serverKey(server)));
    const servers = watched.map(({ server, health }): PoolServerState => {
      const key = serverKey(server);
      const state = !health?.up ? 'down' : served.has(key) ? 'up' : 'off';
      const problem = health ? health.problem : 'the first health check is in progress';
      const connections = this.#connections?.get(key);
      return {
        ...shown(server),
        state,
        sinceMs: health?.sinceMs ?? Date.now(),
        ...(connections === undefined ? {} : { connections }),
        ...(problem === undefined ? {} : { problem }),
      };
    });
    const sorry = shares.find(({ server }) => !keys.has(serverKey(server)));
    this.#sorrySinceMs = sorry && (this.#sorrySinceMs ?? Date.now());
    if (sorry) servers.push({ ...shown(sorry.server), state: 'sorry', sinceMs: this.#sorrySinceMs! });
    const service = formatEndpoint({ address, port: ports.join(',') });
    const state: PoolState = { service, backend, servers };
    const text = JSON.stringify({ ...state, servers: servers.map(({ sinceMs: _, ...rest }) => rest) });
    if (text === this.#published) return;
    await this.#deps.registry.publish(state);
    this.#published = text;
  }
}

function shown(server: PoolServer): Pick<PoolServerState, 'name' | 'place' | 'weight'> {
  return { name: server.name, place: formatEndpoint(server), weight: server.weight };
}
