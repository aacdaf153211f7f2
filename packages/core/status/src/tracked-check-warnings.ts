import type { ReportRegistry } from '@holdfast/cluster-state';
import { FAILING_CHECKS_PREFIX, privateAttribute } from '@holdfast/model';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Warns about the failing checks that trackers have published. They fail no resource, but they cost redundancy. */
export function trackedCheckWarnings(
  { replica }: StatusView,
  registry: Pick<ReportRegistry, 'current'>,
): StatusWarning[] {
  return [...replica.state.members.values()].flatMap(({ name, status, incarnation }) =>
    failingChecks(name, (status === 'admitted' && registry.current(name, incarnation)?.attributes) || {}),
  );
}

/** Returns the warnings for the transient attributes of one node. */
export function failingChecks(node: string, attributes: Readonly<Record<string, string>>): StatusWarning[] {
  const prefix = privateAttribute(FAILING_CHECKS_PREFIX);
  return Object.entries(attributes).flatMap(([name, checks]) => {
    if (!name.startsWith(prefix)) return [];
    const tracker = name.slice(prefix.length);
    const fact = `A check that ${tracker} tracks is failing on ${node}: ${checks}.`;
    const advice = 'Until it passes, the node has a lower priority or cannot hold the virtual IP.';
    return statusWarning('TRACKED_CHECK_FAILING', fact, { nodes: [node], key: `${node} ${tracker}`, advice });
  });
}
