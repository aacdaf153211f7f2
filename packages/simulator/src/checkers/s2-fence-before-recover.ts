import type { Report } from './finding.ts';

interface Holding {
  readonly host: string;
  readonly life: number;
}

/**
 * S2 and S10: a resource is started only with evidence that no earlier host still runs it. Evidence is a successful
 * stop, a power loss, or a probe by a later incarnation that found it stopped. Uses the simulator's ground truth, not
 * the nodes' state.
 */
export class FenceBeforeRecoverChecker {
  readonly #holdings = new Map<string, Map<string, Holding>>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  startCommanded(host: string, life: number, resource: string): void {
    const holders = this.#holdings.get(resource) ?? new Map<string, Holding>();
    this.#holdings.set(resource, holders);
    for (const holding of holders.values()) {
      if (holding.host !== host) {
        this.#report(
          'S2-fence-before-recover',
          `start of ${resource} on ${host} while ${holding.host} may still hold it`,
        );
      }
    }
    holders.set(host, { host, life });
  }

  /** Called when a stop succeeded or a probe found the resource not running. */
  foundStopped(host: string, resource: string): void {
    this.#holdings.get(resource)?.delete(host);
  }

  powerLost(host: string): void {
    for (const holders of this.#holdings.values()) holders.delete(host);
  }
}
