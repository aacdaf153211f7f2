import type { Configuration } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { isUnmanaged, primitiveIds } from '../operator/configured-services.ts';
import type { Site } from '../operator/site.ts';
import type { AgentObserver } from '../operator/site-agents.ts';
import { DEPENDENCIES, TICKET_SERVICE } from '../operator/site-design.ts';
import { PROMOTED_DATABASE } from '../workload/extras.ts';
import { serviceOf } from '../world/service-name.ts';

/** Time within which a healthy cluster moves a group after the start of a member has failed. Milliseconds. */
const REACTION_MS = 5000;
/** Number of observations after which a node must obey a configuration that it has applied. */
const OBSERVATIONS_KEPT = 3;

/**
 * L6, second half: a healthy service is stopped or demoted only for a cause (see `Causes`) that affects the service,
 * its node or a dependency, and never while it is unmanaged. Also checks S1 across sites: a service does not start
 * without its ticket.
 */
export class StopCauseChecker implements AgentObserver {
  readonly #site: Site;
  /** The configurations that each node had applied in the most recent observations. */
  readonly #recent = new Map<string, readonly (Configuration | undefined)[]>();
  /** Nodes on which the group's last member has failed to start. A repeated failure there justifies no new move. */
  readonly #failedOn = new Set<string>();
  #groupMayMoveUntilMs = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  observe(): void {
    const site = this.#site;
    for (const host of site.hosts) {
      const before = this.#recent.get(host) ?? [];
      this.#recent.set(host, [site.configurationOf(host), ...before.slice(0, OBSERVATIONS_KEPT - 1)]);
    }
  }

  /** Called when the cluster has settled and all failures have been cleaned up. */
  settled(): void {
    this.#failedOn.clear();
    this.#site.migrationSources.clear();
  }

  startFailed(host: string): void {
    if (!this.#failedOn.has(host)) this.#groupMayMoveUntilMs = this.#site.nowMs + REACTION_MS;
    this.#failedOn.add(host);
  }

  issued(host: string, { operation, resource, isWatched: isByHand }: AgentRun): void {
    const site = this.#site;
    const { checkers } = site.world;
    const service = serviceOf(resource);
    if (operation === 'start' && service === TICKET_SERVICE && site.ticket === 'revoked')
      checkers.report(
        'S1-ticket',
        `${host} starts ${resource} although the ticket may be granted to another site`,
      );
    // A failover can be over between two observations.
    if (operation === 'start' && site.hostsRunning(service).length === 0)
      site.causes.interrupted.add(service);
    // The operator's request is the cause of an action by hand, which is also the way to stop an unmanaged resource.
    if (isByHand || (operation !== 'stop' && operation !== 'demote')) return;
    if (!site.servicesOn(host).includes(operation === 'stop' ? service : PROMOTED_DATABASE)) return;
    site.observe();
    const action = `${host} runs ${operation} of ${resource}`;
    if (this.#isUnmanaged(host, resource)) checkers.report('L6-stop-cause', `${action}, which is unmanaged`);
    else if (!this.#hasCause(host, service)) checkers.report('L6-stop-cause', `${action} without a cause`);
  }

  #isUnmanaged(host: string, resource: string): boolean {
    return [this.#site.configurationOf(host), ...(this.#recent.get(host) ?? [])].every(
      (configuration) => configuration !== undefined && isUnmanaged(configuration, resource, host),
    );
  }

  #hasCause(host: string, service: string): boolean {
    const { causes } = this.#site;
    if (causes.affectsAll || causes.evacuated.has(host) || this.#isDisturbed(service)) return true;
    // If the source of a migration has failed, nobody knows whether the guest on the target is complete.
    if (service === 'vm')
      return [...this.#site.migrationSources].some((source) => causes.faultySinceMs(source) !== undefined);
    if (service === 'vip' && this.#mayMoveGroup()) return true;
    const needed = DEPENDENCIES.get(service);
    if (needed === undefined) return false;
    return causes.interrupted.has(needed) || this.#isDisturbed(needed) || this.#isBeingEvacuated(needed);
  }

  /** Returns true if a managed service runs on a node that is shutting down, as when maintenance ends late. */
  #isBeingEvacuated(service: string): boolean {
    const site = this.#site;
    const configuration = site.configuration();
    const id = configuration && primitiveIds(configuration).find((each) => serviceOf(each) === service);
    if (!configuration || id === undefined) return false;
    return site
      .hostsRunning(service)
      .some((host) => site.shutdowns.has(host) && !isUnmanaged(configuration, id, host));
  }

  #isDisturbed(service: string): boolean {
    const { causes } = this.#site;
    const isFaulty = (host: string) => causes.faultySinceMs(host) !== undefined;
    return causes.services.has(service) || this.#site.hostsRunning(service).some(isFaulty);
  }

  /** Returns true if a failed start may still move the group. Faults and node restarts lift the time limit. */
  #mayMoveGroup(): boolean {
    const { causes, nowMs } = this.#site;
    if (this.#failedOn.size === 0) return false;
    return nowMs < this.#groupMayMoveUntilMs || causes.hasFaultyNode || causes.evacuated.size > 0;
  }
}
