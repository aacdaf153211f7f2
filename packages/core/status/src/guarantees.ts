import type { ConfigurationFacts } from '@holdfast/model';
import type { ResourceReport } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Returns whether `some` or `all` services have `guarantee=availability`; undefined if none has. */
export function availabilityShare(context: StatusView): 'some' | 'all' | undefined {
  const { available, exclusive } = context.replica.facts.guarantees;
  if (available.length === 0) return undefined;
  return exclusive.length === 0 ? 'all' : 'some';
}

/** Adds the guarantee to the reports of the configured services. */
export function withGuarantees(context: StatusView, reports: readonly ResourceReport[]): ResourceReport[] {
  const { facts } = context.replica;
  const isInForce = availabilityShare(context) !== undefined;
  return reports.map((report) => {
    if (report.removed || facts.primitives.get(report.id)?.primitive.class === 'stonith') return report;
    if (!isInForce || !facts.prefersAvailability(report.id)) return { ...report, guarantee: 'exclusivity' };
    return { ...report, guarantee: 'availability', ...(overlaps(report, facts) && { overlapping: true }) };
  });
}

function overlaps({ id, nodes, copies = [] }: ResourceReport, facts: ConfigurationFacts): boolean {
  const isSingle = facts.primitives.get(id)?.exclusive === true;
  return isSingle && new Set(nodes).size > 1 && copies.every(({ role }) => role !== 'Migrating');
}
