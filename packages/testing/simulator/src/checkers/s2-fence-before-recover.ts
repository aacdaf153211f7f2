import type { Report } from './finding.ts';

interface PossibleOwner {
  readonly host: string;
  readonly generation: number;
}

/**
 * S2 and S10: a resource is started only with evidence that no earlier host still runs it. Evidence is a successful
 * stop, a power loss, or a probe by a later incarnation that found it stopped. Uses the simulator's ground truth, not
 * the nodes' state.
 */
export class FenceBeforeRecoverChecker {
  readonly #owners = new Map<string, Map<string, PossibleOwner>>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  startCommanded(host: string, generation: number, resource: string, limit: number): void {
    const holders = this.#owners.get(resource) ?? new Map<string, PossibleOwner>();
    this.#owners.set(resource, holders);
    const others = [...holders.keys()].filter((each) => each !== host);
    if (others.length >= limit)
      this.#report(
        'S2-fence-before-recover',
        `start of ${resource} on ${host} while ${others.join(' and ')} may still hold it`,
      );
    holders.set(host, { host, generation });
  }

  /** Called when a stop succeeded, a probe found the resource not running, or its agent could not begin a start. */
  foundStopped(host: string, resource: string): void {
    this.#owners.get(resource)?.delete(host);
  }

  powerLost(host: string): void {
    for (const holders of this.#owners.values()) holders.delete(host);
  }
}
