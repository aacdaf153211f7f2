import type { Configuration } from '@holdfast/model';
import type { AgentRun, LogRecord } from '@holdfast/ports';
import { DEFAULT_TIMING, type StatusReport } from '@holdfast/protocol';
import type { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { Causes } from './causes.ts';
import { isUnmanaged, primitiveIds, servicesOfPrimitive } from './configured-services.ts';
import { Coverage } from './coverage.ts';
import type { MigrationFault } from './migration-faults.ts';
import { type Feature, type SiteDesign, SLOW_DETECTION_MS, TICKET_SERVICE } from './site-design.ts';

/** The ticket's state as the operator knows it; `unknown` while the outcome of a change is uncertain. */
export type TicketKnowledge = 'granted' | 'revoked' | 'unknown';

/** The conclusions that waiting commands draw from their daemon's reports. */
export interface CommandVerdicts {
  /** Returns true if `ticket revoke` succeeds on seeing this status. */
  isTicketReleased(status: StatusReport, ticket: string): boolean;
  /** Returns true if `cluster stop --all` succeeds on seeing this event. */
  hasClusterStopped(record: LogRecord): boolean;
}

/** The world of an operator run, with the state shared by the operator, the faults and the checkers. */
export class Site {
  /** The nodes whose vote the operator may have taken. */
  readonly mayLackVote = new Set<string>();
  readonly world: World;
  readonly random: SeededRandom;
  readonly features: ReadonlySet<Feature>;
  /** The intended configuration, in its plain spelling. */
  readonly plain: Configuration;
  readonly verdicts: CommandVerdicts;
  readonly hosts: readonly string[];
  readonly causes = new Causes();
  readonly coverage: Coverage;
  ticket: TicketKnowledge = 'revoked';
  /** When the ticket expires, if every node has received that time. */
  ticketExpiresAtMs = Number.POSITIVE_INFINITY;
  /** For each host, a service whose monitors and stops fail until the host is reset. */
  readonly hung = new Map<string, string>();
  /** Services whose start fails on every node. */
  readonly unstartable = new Set<string>();
  migrationFault: MigrationFault = 'none';
  /** The nodes from which the guest has been migrated since the cluster last settled. */
  readonly migrationSources = new Set<string>();
  /** Duration of a service stop, for the nodes on which it takes more than a few milliseconds. */
  readonly stopMs = new Map<string, number>();
  migration: { readonly source: string; readonly target: string } | undefined;
  /** Daemons that are shutting down, with the time of the request. */
  readonly shutdowns = new Map<string, number>();
  /** Machines that have been removed and wiped, and have not joined again yet. */
  readonly joining = new Set<string>();
  /** Called when a node begins to run an agent. */
  onAgentRun: ((host: string, run: AgentRun) => void) | undefined;
  readonly #committedVoters = new Map<string, readonly string[]>();

  constructor(
    world: World,
    { features, plain }: SiteDesign,
    random: SeededRandom,
    verdicts: CommandVerdicts,
  ) {
    this.plain = plain;
    this.verdicts = verdicts;
    this.world = world;
    this.features = features;
    this.random = random;
    this.hosts = world.design.hostNames;
    this.coverage = new Coverage(features);
  }

  get nowMs(): number {
    return this.world.queue.nowMs;
  }

  /** The longest detection timeout that a node of this cluster can have. */
  get slowestDetectionMs(): number {
    const isSlow = this.features.has('slow timing') || this.features.has('unequal timing');
    return isSlow ? SLOW_DETECTION_MS : DEFAULT_TIMING.detectionTimeoutMs;
  }

  isUp(host: string): boolean {
    return this.world.host(host).node !== null;
  }

  isResponsive(host: string): boolean {
    return this.isUp(host) && !this.world.host(host).paused;
  }

  hasAuthority(host: string): boolean {
    return this.isResponsive(host) && this.world.host(host).node?.inspect().authority === true;
  }

  leader(): string | undefined {
    const leads = (host: string) => this.world.host(host).node?.inspect().role === 'leader';
    return this.hosts.find((host) => leads(host) && this.hasAuthority(host));
  }

  statusOf(host: string | undefined): StatusReport | undefined {
    return host !== undefined && this.isResponsive(host) ? this.world.host(host).node?.status() : undefined;
  }

  /** Returns the configuration that a node has applied, or undefined while its daemon is down. */
  configurationOf(host: string): Configuration | undefined {
    return this.world.host(host).node?.configuration()?.configuration;
  }

  /** Returns the newest configuration that any running daemon has applied. */
  configuration(): Configuration | undefined {
    const known = this.hosts.flatMap((host) => this.world.host(host).node?.configuration() ?? []);
    return known.sort((a, b) => b.counter - a.counter)[0]?.configuration;
  }

  hostsRunning(service: string): string[] {
    return this.hosts.filter((host) => this.world.services.get(host)?.isActive(service));
  }

  servicesOn(host: string): readonly string[] {
    return this.world.services.get(host)?.activeResources() ?? [];
  }

  /** Returns the configured services that run on a host and that the cluster may stop. */
  managedServicesOn(host: string, configuration = this.configurationOf(host)): string[] {
    if (!configuration) return [];
    return primitiveIds(configuration)
      .filter((id) => !isUnmanaged(configuration, id, host))
      .flatMap(servicesOfPrimitive)
      .filter((service) => this.servicesOn(host).includes(service));
  }

  /** Returns the configured services that are not running anywhere. */
  missingServices(configuration: Configuration): string[] {
    return primitiveIds(configuration)
      .flatMap(servicesOfPrimitive)
      .filter((service) => service !== TICKET_SERVICE || this.ticket === 'granted')
      .filter((service) => this.hostsRunning(service).length === 0);
  }

  /** Records that a node has failed, which justifies resetting it. */
  noteFailure(host: string): void {
    if (!this.causes.failed.has(host)) this.causes.failed.set(host, this.nowMs);
  }

  /** Records which nodes cannot reach a majority of their voters now, and which services are down. */
  observe(): void {
    const { world, causes } = this;
    for (const host of this.hosts) {
      const view = world.host(host).node?.inspect();
      if (!view) continue;
      if (view.votersCommitted) this.#committedVoters.set(host, view.voters);
      if (causes.isolated.has(host)) continue;
      const reaches = (other: string) =>
        other === host || (this.isResponsive(other) && world.network.isConnected(host, other, 0));
      // Until a new voter list is committed, a node also needs a majority of the previous one.
      const lists = [view.voters, this.#committedVoters.get(host) ?? view.voters];
      if (lists.some((voters) => voters.filter(reaches).length * 2 <= voters.length))
        causes.isolated.set(host, this.nowMs);
    }
    for (const service of ['store', 'vip'])
      if (this.hostsRunning(service).length === 0) causes.interrupted.add(service);
  }
}
