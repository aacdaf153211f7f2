import { resourceIdOf } from '@holdfast/model';
import { type FailureReport, type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Warns about each error that keeps an agent from running, once for all nodes and resources that have it. */
export function brokenAgentWarnings(failures: readonly FailureReport[]): StatusWarning[] {
  const broken = failures.filter(({ isAgentBroken }) => isAgentBroken);
  return [...Map.groupBy(broken, ({ exitReason }) => exitReason ?? '')].map(([error, alike]) => {
    const nodes = [...new Set(alike.map(({ node }) => node))].sort();
    const resources = [...new Set(alike.map(({ resource }) => resourceIdOf(resource)))].sort();
    const fact = `The agent of ${resources.join(', ')} cannot run on ${nodes.join(', ')}: ${error.replace(/\.$/, '')}.`;
    const advice = 'Nothing is started, stopped or monitored with it there until the agent is repaired.';
    return statusWarning('AGENT_BROKEN', fact, { nodes, resources, key: error, advice });
  });
}

/** Warns about the resources whose next failed stop would block them, because one has already cost a node. */
export function stopFencingWarnings({ replica }: StatusView): StatusWarning[] {
  return [...replica.state.stopFencings.values()].map(({ resource, node }) =>
    statusWarning('STOP_FENCING_USED', `A failed stop of ${resource} has caused the fencing of ${node}.`, {
      resources: [resource],
      advice: `Another failed stop blocks ${resource} instead of fencing a node.`,
      remedy: { precondition: 'When the cause is fixed', arguments: ['resource', 'cleanup', resource] },
    }),
  );
}
