import type { Report } from './finding.ts';

/** Grace period after the cluster discovers an instance, in which actions already in flight may complete. */
const DISCOVERY_GRACE_MS = 30_000;

/** S1: a resource never has more active instances than its design allows, judged by the services' actual state. */
export class ExclusiveChecker {
  readonly #activeOn = new Map<string, Set<string>>();
  /** When each instance that was falsely reported as stopped was found again, by resource and host. */
  readonly #foundMs = new Map<string, number>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  started(host: string, resource: string, nowMs: number, limit = 1): void {
    this.#hostSet(resource).add(host);
    const known = this.hostsOf(resource).filter((other) => {
      const foundMs = this.#foundMs.get(`${resource}@${other}`) ?? Number.NEGATIVE_INFINITY;
      return other === host || nowMs - foundMs > DISCOVERY_GRACE_MS;
    });
    if (known.length > limit) this.#report('S1-exclusive', `${resource} is active on ${known.join(' and ')}`);
  }

  /**
   * Records that a monitor found an instance that was falsely reported as stopped. Until now a second instance was the
   * agent's fault; after `DISCOVERY_GRACE_MS`, starting one is the cluster's.
   */
  found(host: string, resource: string, nowMs: number): void {
    this.#hostSet(resource).add(host);
    this.#foundMs.set(`${resource}@${host}`, nowMs);
  }

  stopped(host: string, resource: string): void {
    this.#activeOn.get(resource)?.delete(host);
    this.#foundMs.delete(`${resource}@${host}`);
  }

  hostsOf(resource: string): readonly string[] {
    return [...(this.#activeOn.get(resource) ?? [])];
  }

  servicesOn(host: string): string[] {
    return [...this.#activeOn].flatMap(([resource, hosts]) => (hosts.has(host) ? resource : []));
  }

  #hostSet(resource: string): Set<string> {
    const hosts = this.#activeOn.get(resource) ?? new Set<string>();
    this.#activeOn.set(resource, hosts);
    return hosts;
  }
}
