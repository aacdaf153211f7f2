import { type Incident, reportedId, type StatusReport } from '@holdfast/protocol';
import { listed } from '../listed.ts';
import { assessResource } from '../resource-health.ts';

/**
 * Returns the sentence for an open incident whose subjects are back, or undefined if they are not known to be. Such an
 * incident stays open until they have been stable for a while, and its summary describes the past meanwhile.
 */
export function recoveryOf({ code, nodes, resources }: Incident, status: StatusReport): string | undefined {
  if (!status.quorate) return undefined;
  if (code === 'NODE_DOWN') {
    const isOnline = (name: string) =>
      status.nodes.some((each) => each.name === name && each.state === 'online');
    return nodes.every(isOnline) ? sentence(nodes, 'online') : undefined;
  }
  if (code !== 'RESOURCE_DOWN' && code !== 'RESOURCE_DEGRADED') return undefined;
  const ids = new Set(resources.map((each) => reportedId(status.resources, each)));
  const reports = status.resources.filter(({ id }) => ids.has(id));
  // In maintenance mode nothing is monitored, so nothing shows that the resource works.
  const areRunning = reports.every(
    (each) => !each.maintenance && assessResource(each, status).state === 'running',
  );
  return areRunning && reports.length === ids.size ? sentence([...ids], 'running') : undefined;
}

function sentence(names: readonly string[], state: string): string | undefined {
  if (names.length === 0) return undefined;
  return `${listed(names)} ${names.length === 1 ? 'is' : 'are'} ${state} again, and being watched`;
}
