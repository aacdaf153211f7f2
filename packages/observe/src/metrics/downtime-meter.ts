import type { NodeReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import type { Sample } from './metric-family.ts';

/** Leaders say how the cluster is at least every 5 s. For longer there was none, and nobody could start anything. */
const LEADERLESS_MS = 10_000;

interface Service {
  /** Before it went down, or now: where it ran. */
  nodes: readonly string[];
  /** On the clock of `nowMs`; undefined while it runs as it should. */
  downSinceMs: number | undefined;
  /** Outages that are over. Milliseconds. */
  pastMs: number;
}

/**
 * Adds up for how long each resource did not run as it should, from the reports of the leader, so that every member
 * knows it. It begins at 0 with the daemon, as counters do.
 */
export class DowntimeMeter {
  readonly #services = new Map<string, Service>();
  #lastMs = Number.POSITIVE_INFINITY;

  /** @param nowMs when the report was made or heard, on a clock that never goes back */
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
        const untoldMs = known && gapMs > LEADERLESS_MS ? gapMs : silenceOf(service.nodes, report.nodes);
        service.downSinceMs ??= nowMs - untoldMs;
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

/** Fence devices serve nobody, and what was deleted is nobody's service any more. */
export function isService({ agent, removed }: ResourceReport): boolean {
  return !removed && !agent.startsWith('stonith:');
}

/** A machine that is lost has served nobody since it was heard last. */
function silenceOf(names: readonly string[], nodes: readonly NodeReport[]): number {
  const silences = nodes
    .filter(({ name, state }) => names.includes(name) && state !== 'online')
    .flatMap(({ links }) => links.map(({ lastHeardMs }) => lastHeardMs ?? Number.POSITIVE_INFINITY));
  const shortest = Math.min(...silences);
  return Number.isFinite(shortest) ? shortest : 0;
}
