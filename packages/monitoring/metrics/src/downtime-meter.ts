import { assessResource, isService } from '@holdfast/health';
import type { NodeReport, Outage, StatusReport } from '@holdfast/protocol';
import type { Sample } from './metric-family.ts';

/** A leader reports at least every 5 s, so a longer gap than this means that the cluster had no leader. */
const LEADERLESS_MS = 10_000;
/** A resource that is down in the first report may be in its first start, unless that takes this long. */
const FIRST_START_MS = 10_000;

interface Service {
  /** The nodes on which the resource runs, or ran before it went down. */
  nodes: readonly string[];
  /** Start of the current outage on the monotonic clock, or undefined while the resource is up. */
  downSinceMs: number | undefined;
  /** The start of the current outage in the last report, in epoch milliseconds. */
  reportedSinceMs: number | undefined;
  pastMs: number;
  /** Whether it is new or was stopped on purpose, and has not failed since. Its start is then no outage. */
  isFirstStart?: boolean;
}

/** Accumulates each resource's downtime from the leader's status reports. Restarts at 0 with the daemon. */
export class DowntimeMeter {
  readonly #services = new Map<string, Service>();
  #lastMs = Number.POSITIVE_INFINITY;

  /**
   * Returns the outages that this report shows to have ended.
   * @param nowMs when the report was produced or received, on a monotonic clock
   * @param wallMs the same moment in epoch milliseconds
   */
  observe(report: StatusReport, nowMs: number, wallMs: number = nowMs): Outage[] {
    const present = new Set<string>();
    const ended: Outage[] = [];
    const gapMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    const end = (resource: string, service: Service) => {
      if (service.downSinceMs === undefined) return;
      const measuredMs = nowMs - service.downSinceMs;
      // The outage may have begun before this daemon started.
      const sinceMs = Math.round(Math.min(wallMs - measuredMs, service.reportedSinceMs ?? wallMs));
      if (service.nodes.length > 0 || (!service.isFirstStart && wallMs - sinceMs >= FIRST_START_MS))
        ended.push({ resource, sinceMs, untilMs: wallMs });
      service.pastMs += measuredMs;
      service.downSinceMs = undefined;
    };
    for (const resource of report.resources) {
      if (!isService(resource)) continue;
      present.add(resource.id);
      const known = this.#services.get(resource.id);
      const service: Service = known ?? {
        nodes: [],
        downSinceMs: undefined,
        reportedSinceMs: undefined,
        pastMs: 0,
      };
      if (!known) this.#services.set(resource.id, service);
      if (!known) service.isFirstStart = Number.isFinite(gapMs);
      if (resource.sinceMs === undefined) {
        end(resource.id, service);
        // A new leader does not know where the resources of a silent node run.
        if (assessResource(resource, report).service !== 'unknown') {
          service.nodes = resource.nodes;
          service.isFirstStart = resource.nodes.length === 0;
        }
      } else {
        const nodes = known ? service.nodes : resource.nodes;
        const unreportedMs = known && gapMs > LEADERLESS_MS ? gapMs : silenceOf(nodes, report.nodes);
        if (resource.failed || report.failures.some((each) => each.resource === resource.id))
          service.isFirstStart = false;
        service.downSinceMs ??= nowMs - unreportedMs;
      }
      service.reportedSinceMs = resource.sinceMs;
    }
    for (const [id, service] of this.#services) {
      if (present.has(id)) continue;
      end(id, service);
      this.#services.delete(id);
    }
    return ended;
  }

  *samples(nowMs: number): Generator<Sample> {
    for (const [resource, { downSinceMs, pastMs }] of this.#services) {
      const presentMs = downSinceMs === undefined ? 0 : nowMs - downSinceMs;
      yield { labels: { resource }, value: (pastMs + presentMs) / 1000 };
    }
  }
}

/** Returns the time since the last heartbeat of the named nodes that are lost. The outage counts from then. */
function silenceOf(names: readonly string[], nodes: readonly NodeReport[]): number {
  const silences = nodes
    .filter(({ name, state }) => names.includes(name) && state !== 'online')
    .flatMap(({ links }) => links.map(({ lastHeardMs }) => lastHeardMs ?? Number.POSITIVE_INFINITY));
  const shortest = Math.min(...silences);
  return Number.isFinite(shortest) ? shortest : 0;
}
