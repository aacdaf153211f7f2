import { assess, isKnownStopped } from '@holdfast/health';
import { servicesOfPrimitive } from '../operator/configured-services.ts';
import type { Site } from '../operator/site.ts';
import { MONITOR_MS } from '../operator/site-design.ts';
import { PROMOTED_DATABASE } from '../workload/extras.ts';

/** Time until a failure shows in every status: a monitor interval and gossip, plus two detection timeouts. */
const DETECTION_MS = MONITOR_MS + 5000;

/** L7: no node reports for longer than detection takes that a service is up while it is down, or the reverse. */
export class StatusTruthChecker {
  readonly #site: Site;
  /** For each node and false claim, the time since which that node has made it. */
  #wrongSinceMs = new Map<string, number>();

  constructor(site: Site) {
    this.#site = site;
  }

  observe(): void {
    const site = this.#site;
    const before = this.#wrongSinceMs;
    this.#wrongSinceMs = new Map();
    for (const host of site.hosts)
      for (const claim of this.#falseClaims(host)) {
        const sinceMs = before.get(`${host} ${claim}`) ?? site.nowMs;
        this.#wrongSinceMs.set(`${host} ${claim}`, sinceMs);
        if (site.nowMs - sinceMs <= DETECTION_MS + 2 * site.slowestDetectionMs) continue;
        const seconds = Math.round((site.nowMs - sinceMs) / 1000);
        site.world.checkers.report('L7-status-truth', `${host} has reported for ${seconds} s that ${claim}`);
      }
  }

  *#falseClaims(host: string): Generator<string> {
    const site = this.#site;
    const configuration = site.configurationOf(host);
    const status = configuration && site.statusOf(host);
    const health = status && assess(status);
    if (!configuration || !health?.isKnown) return;
    const missing = site.missingServices(configuration);
    for (const each of health.wanted) {
      const { id, maintenance, promotionAwaitsTicket } = each.report;
      // The status makes no claim about a resource in maintenance mode, which is not monitored.
      if (maintenance) continue;
      for (const service of servicesOfPrimitive(id)) {
        const isClaimed = each.service === 'up' && (service !== PROMOTED_DATABASE || !promotionAwaitsTicket);
        if (isClaimed && missing.includes(service)) yield `${service} is up, but ${service} runs nowhere`;
        const [runner] = isKnownStopped(each) ? site.hostsRunning(service) : [];
        if (runner !== undefined) yield `${service} is not running, but it runs on ${runner}`;
      }
    }
  }
}
