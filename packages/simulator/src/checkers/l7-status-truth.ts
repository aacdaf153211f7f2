import { headlineOf } from '@holdfast/health';
import type { Site } from '../operator/site.ts';
import { MONITOR_MS } from '../operator/site-design.ts';

/** Time until a failure shows in every status: a monitor interval and gossip, plus two detection timeouts. */
const DETECTION_MS = MONITOR_MS + 5000;
/** Matches the status headline that claims all services run, with no caveat about unmonitored ones. */
const ALL_RUNNING = /^(All \d+ resources are running|The only resource is running)\./;

/** L7: no node reports that all services run while one has been down for longer than detection takes. */
export class StatusTruthChecker {
  readonly #site: Site;
  /** For each node and service, the time since which that node has wrongly reported that all services run. */
  #wrongSinceMs = new Map<string, number>();

  constructor(site: Site) {
    this.#site = site;
  }

  observe(): void {
    const site = this.#site;
    const before = this.#wrongSinceMs;
    this.#wrongSinceMs = new Map();
    for (const host of site.hosts) {
      const configuration = site.configurationOf(host);
      const missing = configuration ? site.missingServices(configuration) : [];
      const status = missing.length > 0 ? site.statusOf(host) : undefined;
      if (!status || !ALL_RUNNING.test(headlineOf(status))) continue;
      for (const service of missing) {
        const sinceMs = before.get(`${host} ${service}`) ?? site.nowMs;
        this.#wrongSinceMs.set(`${host} ${service}`, sinceMs);
        if (site.nowMs - sinceMs <= DETECTION_MS + 2 * site.slowestDetectionMs) continue;
        const seconds = Math.round((site.nowMs - sinceMs) / 1000);
        const text = `${host} has reported for ${seconds} s that all services run, and ${service} runs nowhere`;
        site.world.checkers.report('L7-status-truth', text);
      }
    }
  }
}
