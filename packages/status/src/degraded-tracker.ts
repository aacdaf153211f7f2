import {
  isStoppedOnPurpose,
  type NodeReport,
  type ResourceReport,
  type StatusReport,
} from '@holdfast/protocol';

/**
 * Tracks since when each node and resource has been degraded. Status reports carry the times, so that a new leader
 * continues with those of its predecessor.
 */
export class DegradedTracker {
  #since = new Map<string, number>();

  /** @param earlier the newest status report that this node has from before this term */
  constructor(earlier: StatusReport | undefined) {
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
    const resources = report.resources.map((each) =>
      stamped(each, `resource ${each.id}`, isDegraded(each) && !isExpected(each, report.nodes)),
    );
    this.#since = next;
    return { ...report, nodes, resources };
  }
}

/** Returns true if a resource is not running as it should, which includes a start or promotion in progress. */
function isDegraded(report: ResourceReport): boolean {
  const { role, nodes, failed, blocked, lacksPromoted = false, missing = [], copies = [] } = report;
  const isPromoting = copies.some((copy) => copy.role === 'Promoting') && role !== 'Promoted';
  const isPartial = lacksPromoted || missing.length > 0 || isPromoting;
  const isStuck = blocked || report.suspended === true;
  return failed || isStuck || nodes.length === 0 || role === 'Starting' || isPartial;
}

function isExpected(report: ResourceReport, nodes: readonly NodeReport[]): boolean {
  return (isStoppedOnPurpose(report) && !report.failed && !report.blocked) || nodes.length === 0;
}
