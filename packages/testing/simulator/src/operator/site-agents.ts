import type { AgentRun } from '@holdfast/ports';
import { DATABASE } from '../workload/extras.ts';
import { serviceOf } from '../world/service-name.ts';
import type { AgentBehavior } from '../world/services.ts';
import type { Site } from './site.ts';

const MIGRATION_MS = 2000;

/** Receives the agent runs that the checkers evaluate. */
export interface AgentObserver {
  issued(host: string, run: AgentRun): void;
  startFailed(host: string, service: string): void;
}

/**
 * The agents of one host in an operator run. A live migration creates a paused guest on the target first. As with
 * libvirt, the agent reports that guest as running, and only a completed migration or a stop removes it.
 */
export class SiteAgents implements AgentBehavior {
  readonly #site: Site;
  readonly #host: string;
  readonly #observer: AgentObserver;
  /** Hosts that have a paused incoming guest. The agents of all hosts share the set. */
  readonly #incoming: Set<string>;

  constructor(site: Site, host: string, shared: { observer: AgentObserver; incoming: Set<string> }) {
    this.#site = site;
    this.#host = host;
    this.#observer = shared.observer;
    this.#incoming = shared.incoming;
  }

  begin(run: AgentRun): number | undefined {
    const site = this.#site;
    this.#observer.issued(this.#host, run);
    site.onAgentRun?.(this.#host, run);
    if (serviceOf(run.resource) === DATABASE) site.world.scores.ids.set(this.#host, run.resource);
    const isActive = site.servicesOn(this.#host).includes(serviceOf(run.resource));
    if (run.operation === 'stop' && isActive) return site.stopMs.get(this.#host);
    if (run.operation !== 'migrate_to' || !isActive || site.migrationFault === 'refused') return undefined;
    const target = run.attributes.CRM_meta_migrate_target ?? '';
    site.migrationSources.add(this.#host);
    site.migration = { source: this.#host, target };
    if (site.world.isOn(target) && site.world.network.isConnected(this.#host, target, 0))
      this.#incoming.add(target);
    return MIGRATION_MS;
  }

  execute({ operation, resource, attributes }: AgentRun): number | undefined {
    const site = this.#site;
    if (operation === 'start' && site.unstartable.has(resource)) {
      this.#observer.startFailed(this.#host, resource);
      return 1;
    }
    if (site.hung.get(this.#host) === resource) return 1;
    if (resource !== 'vm') return undefined;
    if (operation === 'migrate_to') return this.#migrateTo(attributes.CRM_meta_migrate_target ?? '');
    if (operation === 'migrate_from' && site.migrationFault === 'unconfirmed') return 1;
    // A cancelled migration leaves the paused guest behind, so both hosts report the guest as running.
    const isCancelled = operation === 'monitor' && site.migration?.source === this.#host;
    if (isCancelled && this.#incoming.has(site.migration?.target ?? '')) site.causes.services.add('vm');
    if (operation === 'stop') this.#incoming.delete(this.#host);
    return this.#incoming.has(this.#host) && (operation === 'start' || operation === 'monitor')
      ? 0
      : undefined;
  }

  #migrateTo(target: string): number | undefined {
    const site = this.#site;
    const { migrationFault: fault, world } = site;
    site.migration = undefined;
    // The migration fails if the target was reset, or its paused guest was stopped, in the meantime.
    if (!this.#incoming.has(target)) return 1;
    if (fault === 'left over' && site.servicesOn(this.#host).includes('vm')) {
      site.causes.services.add('vm');
      return 1;
    }
    this.#incoming.delete(target);
    if (fault === 'aborted') return 1;
    if (fault !== 'late error' || !world.network.isConnected(this.#host, target, 0)) return undefined;
    if (world.services.get(this.#host)?.crash('vm')) world.services.get(target)?.arrived('vm');
    return 1;
  }

  powerLost(): void {
    this.#site.hung.delete(this.#host);
    this.#incoming.delete(this.#host);
  }
}
