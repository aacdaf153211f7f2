import type { NodeReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import type { Sample } from './metric-family.ts';

/** A leader reports at least every 5 s, so a longer gap than this means that the cluster had no leader. */
const LEADERLESS_MS = 10_000;

interface Service {
  /** The nodes on which the resource runs, or ran before it went down. */
  nodes: readonly string[];
  /** Start of the current outage on the monotonic clock, or undefined while the resource is up. */
  downSinceMs: number | undefined;
  pastMs: number;
}

/** Accumulates each resource's downtime from the leader's status reports. Restarts at 0 with the daemon. */
export class DowntimeMeter {
  readonly #services = new Map<string, Service>();
  #lastMs = Number.POSITIVE_INFINITY;

  /** @param nowMs when the report was produced or received, on a monotonic clock */
  observe(report: StatusReport, nowMs: number): void {
    const present = new Set<string>();
    const gapMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    for (const resource of report.resources) {
      if (!isService(resource)) continue;
      present.add(resource.id);
      const known = this.#services.get(resource.id);
      const service = known ?? { nodes: resource.nodes, downSinceMs: undefined, pastMs: 0 };
      if (!known) this.#services.set(resource.id, service);
      if (resource.sinceMs === undefined) {
        if (service.downSinceMs !== undefined) service.pastMs += nowMs - service.downSinceMs;
        service.downSinceMs = undefined;
        service.nodes = resource.nodes;
      } else {
        const unreportedMs = known && gapMs > LEADERLESS_MS ? gapMs : silenceOf(service.nodes, report.nodes);
        service.downSinceMs ??= nowMs - unreportedMs;
      }
    }
    for (const id of this.#services.keys()) if (!present.has(id)) this.#services.delete(id);
  }

  *samples(nowMs: number): Generator<Sample> {
    for (const [resource, { downSinceMs, pastMs }] of this.#services) {
      const presentMs = downSinceMs === undefined ? 0 : nowMs - downSinceMs;
      yield { labels: { resource }, value: (pastMs + presentMs) / 1000 };
    }
  }
}

/** Whether the resource counts as a service, which excludes fence devices and deleted resources. */
export function isService({ agent, removed }: ResourceReport): boolean {
  return !removed && !agent.startsWith('stonith:');
}

/** Returns the time since the last heartbeat of the named nodes that are lost. The outage counts from then. */
function silenceOf(names: readonly string[], nodes: readonly NodeReport[]): number {
  const silences = nodes
    .filter(({ name, state }) => names.includes(name) && state !== 'online')
    .flatMap(({ links }) => links.map(({ lastHeardMs }) => lastHeardMs ?? Number.POSITIVE_INFINITY));
  const shortest = Math.min(...silences);
  return Number.isFinite(shortest) ? shortest : 0;
}
