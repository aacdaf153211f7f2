import { assess } from '@holdfast/health';
import { servicesOfPrimitive } from '../operator/configured-services.ts';
import type { Site } from '../operator/site.ts';
import { MONITOR_MS } from '../operator/site-design.ts';
import { PROMOTED_DATABASE } from '../workload/extras.ts';

/** Time until a failure shows in every status: a monitor interval and gossip, plus two detection timeouts. */
const DETECTION_MS = MONITOR_MS + 5000;

/** L7: no node reports that a service is up while it has been down for longer than detection takes. */
export class StatusTruthChecker {
  readonly #site: Site;
  /** For each node and service, the time since which that node has wrongly reported that it is up. */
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
      const health = status && assess(status);
      // The status makes no claim about a resource in maintenance mode, which is not monitored.
      const up = health?.isKnown
        ? health.wanted.filter((each) => each.service === 'up' && !each.report.maintenance)
        : [];
      const claimed = up.flatMap(({ report }) =>
        servicesOfPrimitive(report.id).filter(
          (each) => each !== PROMOTED_DATABASE || !report.promotionAwaitsTicket,
        ),
      );
      for (const service of missing.filter((each) => claimed.includes(each))) {
        const sinceMs = before.get(`${host} ${service}`) ?? site.nowMs;
        this.#wrongSinceMs.set(`${host} ${service}`, sinceMs);
        if (site.nowMs - sinceMs <= DETECTION_MS + 2 * site.slowestDetectionMs) continue;
        const seconds = Math.round((site.nowMs - sinceMs) / 1000);
        const text = `${host} has reported for ${seconds} s that ${service} is up, but ${service} runs nowhere`;
        site.world.checkers.report('L7-status-truth', text);
      }
    }
  }
}
