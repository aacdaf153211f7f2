import { assessResource } from '@holdfast/health';
import type { StatusReport } from '@holdfast/protocol';

/**
 * Tracks since when each node and resource has been degraded. Status reports carry the times, so that a new leader
 * continues with those of its predecessor.
 */
export class DegradedTracker {
  #since = new Map<string, number>();
  /** The resources that were meant to serve in the last report, and have done so. Undefined if there is no report. */
  #established: ReadonlySet<string> | undefined;

  /** @param earlier the newest status report that this node has from before this term */
  constructor(earlier: StatusReport | undefined) {
    this.#established = earlier && establishedIn(earlier.resources);
    for (const { id, sinceMs } of earlier?.resources ?? [])
      if (sinceMs !== undefined) this.#since.set(`resource ${id}`, sinceMs);
    for (const { name, sinceMs } of earlier?.nodes ?? [])
      if (sinceMs !== undefined) this.#since.set(`node ${name}`, sinceMs);
  }

  /** Adds `sinceMs` (epoch milliseconds) to the degraded entries of a report, and forgets those that have recovered. */
  stamp(report: StatusReport, wallMs: number): StatusReport {
    const next = new Map<string, number>();
    const stamped = <Each extends object>(each: Each, key: string, degraded: boolean): Each => {
      if (!degraded) return each;
      const sinceMs = this.#since.get(key) ?? wallMs;
      next.set(key, sinceMs);
      return { ...each, sinceMs };
    };
    const nodes = report.nodes.map((each) => stamped(each, `node ${each.name}`, each.state !== 'online'));
    const resources = report.resources.map((each) => {
      const key = `resource ${each.id}`;
      const { service } = assessResource(each, report);
      // An unknown state neither begins nor ends an outage.
      const timed = stamped(each, key, service === 'unknown' ? this.#since.has(key) : service === 'down');
      const isNew = service === 'down' && this.#established?.has(each.id) === false;
      return isNew ? { ...timed, isNew: true as const } : timed;
    });
    this.#established = establishedIn(resources);
    this.#since = next;
    return { ...report, nodes, resources };
  }
}

function establishedIn(resources: StatusReport['resources']): Set<string> {
  return new Set(
    resources.flatMap((each) => (each.isNew || each.disabled || each.awaitsResource ? [] : each.id)),
  );
}
