import type { PoolServerState, PoolState } from '@holdfast/agent-sdk';
import { checkedPort, type PoolServer, placeText, serverKey } from '@holdfast/model';
import type { Backend, Balancer, WantedService } from './balancer.ts';
import { checkServer } from './check-server.ts';
import type { PoolBoard } from './pool-board.ts';
import type { PoolSettings } from './pool-settings.ts';
import { afterCheck, type ServerHealth } from './server-health.ts';
import { isSlowlyStarting, type Share, type ShareOptions, shareClients } from './share-clients.ts';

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

/** The dependencies of a pool controller. */
export interface KeeperTools {
  readonly board: PoolBoard;
  readonly balancerOf: (backend: Backend) => Balancer;
  readonly log: (text: string) => void;
  /** Called with the error when load balancing fails, and with undefined when it recovers. */
  readonly say: (problem: string | undefined) => void;
}

/** Runs the health checks of one pool's servers and updates its load balancer accordingly. */
export class PoolKeeper {
  readonly #tools: KeeperTools;
  readonly #watched = new Map<string, Watched>();
  #settings: PoolSettings;
  #joined: readonly PoolServer[] = [];
  #balancer: Balancer;
  #problem: string | undefined;
  #connections: ReadonlyMap<string, number> | undefined;
  #sorrySinceMs: number | undefined;
  #told: string | undefined;
  /** Cluster errors that have been logged and are not logged again until the request succeeds. */
  readonly #unheard = new Set<string>();
  #growth: NodeJS.Timeout | undefined;
  #ended = false;
  #work: Promise<void> = Promise.resolve();

  constructor(settings: PoolSettings, tools: KeeperTools) {
    this.#settings = settings;
    this.#tools = tools;
    this.#balancer = tools.balancerOf(settings.backend);
  }

  /** The current load balancing error, if any. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Runs the initial health checks and configures the load balancer. @throws Error if that fails */
  async start(): Promise<void> {
    const checks = new Map((await this.#meet()).map((each) => [each, this.#check(each)]));
    const sinceMs = performance.now();
    const isPatient = () => {
      const isServed = [...checks.keys()].some(({ health }) => health?.up);
      return performance.now() - sinceMs < (isServed ? FIRST_CHECKS_MS : FIRST_SERVER_MS);
    };
    while ([...checks.keys()].some(({ health }) => !health) && isPatient())
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    await this.#apply();
    for (const [each, check] of checks) {
      if (each.health) this.#follow(each, this.#settings.intervalMs);
      else void check.then(() => this.#soon()).then(() => this.#follow(each, this.#settings.intervalMs));
    }
    this.#repeat(
      () => this.#renew(),
      () => MEMBERS_MS,
    );
    this.#repeat(
      () => this.#look(),
      () => this.#balancer.lookMs,
    );
    void this.#count();
  }

  /** Applies new settings, keeping existing connections. @throws Error if a new backend fails to start */
  async change(settings: PoolSettings): Promise<void> {
    const { backend, check, intervalMs } = this.#settings;
    this.#settings = { ...settings, backend };
    if (JSON.stringify([check, intervalMs]) !== JSON.stringify([settings.check, settings.intervalMs]))
      this.#checkAnew();
    if (settings.backend !== backend) await this.#replace(settings);
    await this.#renew();
  }

  /** Restarts all health checks after their settings changed, since the next one could be a minute away. */
  #checkAnew(): void {
    for (const [key, { server, health, timer }] of this.#watched) {
      clearTimeout(timer);
      // Replacing the entry makes an old check that is still in flight stop rescheduling itself.
      const watched = { server, health: health?.up ? health : undefined, timer: undefined };
      this.#watched.set(key, watched);
      this.#follow(watched, 0);
    }
  }

  /** Switches backends. The new one must be serving before the old one is retired. */
  async #replace(settings: PoolSettings): Promise<void> {
    const replaced = this.#work.then(async () => {
      const balancer = this.#tools.balancerOf(settings.backend);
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
    this.#ended = true;
    for (const { timer } of this.#watched.values()) clearTimeout(timer);
  }

  #repeat(task: () => Promise<void>, pauseMs: () => number): void {
    if (this.#ended) return;
    setTimeout(async () => {
      await task().catch((error: Error) => this.#tools.log(error.message));
      this.#repeat(task, pauseMs);
    }, pauseMs());
  }

  async #renew(): Promise<void> {
    for (const each of await this.#meet()) this.#follow(each, 0);
    await this.#soon();
  }

  /**
   * Refreshes the list of servers and returns the new ones. If the cluster is unavailable, the previous members are
   * kept, and health checks detect those that are gone.
   */
  async #meet(): Promise<Watched[]> {
    this.#joined =
      (await this.#heard('members of the pool cannot be asked for', () => this.#tools.board.members())) ??
      this.#joined;
    const all = new Map([...this.#settings.servers, ...this.#joined].map((each) => [serverKey(each), each]));
    for (const [key, { timer }] of this.#watched) {
      if (all.has(key)) continue;
      clearTimeout(timer);
      this.#watched.delete(key);
    }
    const met: Watched[] = [];
    for (const [key, server] of all) {
      const known = this.#watched.get(key);
      if (known) {
        known.server = server;
        continue;
      }
      const watched: Watched = { server, health: undefined, timer: undefined };
      this.#watched.set(key, watched);
      met.push(watched);
    }
    return met;
  }

  /** Runs a cluster request, logging a failure only once, since this process outlives daemon restarts. */
  async #heard<T>(complaint: string, ask: () => Promise<T>): Promise<T | undefined> {
    try {
      const answer = await ask();
      this.#unheard.delete(complaint);
      return answer;
    } catch (error) {
      if (!this.#unheard.has(complaint)) this.#tools.log(`${complaint}: ${(error as Error).message}`);
      this.#unheard.add(complaint);
      return undefined;
    }
  }

  /** Checks a server periodically for as long as it is in the pool. */
  #follow(watched: Watched, delayMs: number): void {
    watched.timer = setTimeout(async () => {
      await this.#check(watched);
      if (this.#ended || this.#watched.get(serverKey(watched.server)) !== watched) return;
      await this.#soon();
      const { intervalMs } = this.#settings;
      // Recheck quickly after a failure, because clients go to the server until it is marked down.
      this.#follow(watched, watched.health!.up && watched.health!.against > 0 ? intervalMs / 5 : intervalMs);
    }, delayMs);
  }

  async #check(watched: Watched): Promise<void> {
    const { check, limits, ports } = this.#settings;
    const { server } = watched;
    const problem = await checkServer(check, { host: server.address, port: checkedPort(server, ports) });
    const before = watched.health?.up;
    watched.health = afterCheck(watched.health, problem, limits, Date.now());
    const { up } = watched.health;
    if (before !== up) this.#tools.log(`${watched.server.name} is ${up ? 'up' : `down: ${problem}`}`);
  }

  /** Queues an update of the load balancer behind the work in progress. */
  #soon(): Promise<void> {
    return this.#next(async () => {
      await this.#apply();
      this.#judge(undefined);
    });
  }

  #next(task: () => Promise<void>): Promise<void> {
    this.#work = this.#work.then(task).catch((error: Error) => this.#judge(error.message));
    return this.#work;
  }

  #judge(problem: string | undefined): void {
    if (problem === this.#problem || this.#ended) return;
    this.#problem = problem;
    this.#tools.log(problem ?? 'clients are balanced again');
    this.#tools.say(problem);
  }

  async #apply(): Promise<void> {
    if (this.#ended) return;
    const wanted = this.#wantedService();
    // Publish this snapshot: a server that leaves meanwhile still gets clients and must not be reported as gone.
    const watched = [...this.#watched.values()].map((each) => ({ ...each }));
    await this.#balancer.apply(wanted);
    await this.#heard('the cluster does not hear how it is', () => this.#tell(wanted.shares, watched));
    // Keep a single timer, because every health check also runs this code.
    clearTimeout(this.#growth);
    if (isSlowlyStarting(this.#shareOptions()))
      this.#growth = setTimeout(() => void this.#soon(), this.#settings.slowStartMs / 10).unref();
  }

  #wantedService(): WantedService {
    const shares = shareClients(this.#shareOptions());
    // The fallback (sorry) server may also be a regular server with weight 0.
    const serving = new Set(shares.map(({ server }) => serverKey(server)));
    const well = [...this.#watched.values()].filter(({ health }) => health?.up);
    const resting = well.flatMap(({ server }) =>
      server.weight === 0 && !serving.has(serverKey(server)) ? server : [],
    );
    return { ...this.#settings, shares, resting };
  }

  #shareOptions(): ShareOptions {
    const servers = [...this.#watched.values()];
    return { ...this.#settings, servers, nowMs: Date.now() };
  }

  /** Reverts manual changes to the load balancer. */
  #look(): Promise<void> {
    return this.#next(async () => {
      const wrong = this.#ended ? undefined : await this.#balancer.mend();
      if (wrong !== undefined) this.#tools.log(`${wrong}: put right`);
    });
  }

  async #count(): Promise<void> {
    const startMs = performance.now();
    const servers = [...this.#watched.values()].map(({ server }) => server);
    this.#connections = await this.#balancer.connections(servers).catch(() => undefined);
    const tookMs = performance.now() - startMs;
    if (this.#ended) return;
    await this.#soon();
    setTimeout(() => void this.#count(), Math.max(COUNT_MS, tookMs / COUNT_SHARE));
  }

  async #tell(shares: readonly Share[], watched: readonly Watched[]): Promise<void> {
    const { address, ports, backend } = this.#settings;
    const served = new Set(shares.map(({ server }) => serverKey(server)));
    const keys = new Set(watched.map(({ server }) => serverKey(server)));
    const servers = watched.map(({ server, health }): PoolServerState => {
      const key = serverKey(server);
      const state = !health?.up ? 'down' : served.has(key) ? 'up' : 'off';
      const problem = health ? health.problem : 'its first check is under way';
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
    const service = placeText({ address, port: ports.join(',') });
    const state: PoolState = { service, backend, servers };
    const text = JSON.stringify({ ...state, servers: servers.map(({ sinceMs: _, ...rest }) => rest) });
    if (text === this.#told) return;
    await this.#tools.board.tell(state);
    this.#told = text;
  }
}

function shown(server: PoolServer): Pick<PoolServerState, 'name' | 'place' | 'weight'> {
  return { name: server.name, place: placeText(server), weight: server.weight };
}
