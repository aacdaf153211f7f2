import type { ReportRegistry } from '@holdfast/cluster-state';
import { FAILING_CHECKS_PREFIX, privateAttribute } from '@holdfast/model';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Warns about the failing checks that trackers have published. They fail no resource, but they cost redundancy. */
export function trackedCheckWarnings(
  { replica }: StatusView,
  registry: Pick<ReportRegistry, 'current'>,
): StatusWarning[] {
  const prefix = privateAttribute(FAILING_CHECKS_PREFIX);
  return [...replica.state.members.values()].flatMap(({ name: node, status, incarnation }) => {
    const attributes = status === 'admitted' ? registry.current(node, incarnation)?.attributes : undefined;
    return Object.entries(attributes ?? {}).flatMap(([name, checks]) => {
      if (!name.startsWith(prefix)) return [];
      const tracker = name.slice(prefix.length);
      const fact = `A check that ${tracker} tracks is failing on ${node}: ${checks}.`;
      const advice = 'Until it passes, the node has a lower priority or cannot hold the virtual IP.';
      return statusWarning('TRACKED_CHECK_FAILING', fact, {
        nodes: [node],
        key: `${node} ${tracker}`,
        advice,
      });
    });
  });
}
