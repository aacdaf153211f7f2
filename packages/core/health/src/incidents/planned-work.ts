import { type StatusReport, type StatusWarning, warningsOf } from '@holdfast/protocol';
import type { Condition } from './condition.ts';

/** Keeps the conditions that a drain or a timed maintenance explains from opening incidents. */
export function withPlannedWork(conditions: readonly Condition[], status: StatusReport): Condition[] {
  const planned = warningsOf(status).filter(({ code }) =>
    ['NODE_DRAINING', 'DRAIN_FAILED', 'MAINTENANCE_ENDS'].includes(code),
  );
  return conditions.map(
    (condition): Condition =>
      planned.some((warning) => explains(warning, condition, status))
        ? { ...condition, wait: 'never' }
        : condition,
  );
}

function explains(warning: StatusWarning, condition: Condition, status: StatusReport): boolean {
  if (warning.code === 'MAINTENANCE_ENDS')
    return condition.code === 'MAINTENANCE_LEFT_ON' && hasSameSubject(warning, condition, status);
  const node = status.nodes.find(({ name }) => warning.nodes.includes(name));
  // A failed drain has an incident of its own, which covers its node for as long as that is out of service.
  if (node === undefined || (warning.code === 'DRAIN_FAILED' && node.state === 'online' && !node.standby))
    return false;
  switch (condition.code) {
    case 'NO_REDUNDANCY':
    case 'DRBD_DISCONNECTED':
      return true;
    case 'NODE_DOWN':
    case 'DATABASE_DEGRADED':
    case 'REPLICA_WARNING':
    case 'DLM_MEMBER_OFFLINE':
      return condition.nodes.includes(node.name);
    default:
      return false;
  }
}

function hasSameSubject(
  timer: StatusWarning,
  { nodes, resources }: Condition,
  status: StatusReport,
): boolean {
  if (nodes.length > 0) return nodes.every((name) => timer.nodes.includes(name));
  if (resources.length === 0) return timer.nodes.length + timer.resources.length === 0;
  return status.resources.some(
    ({ id, parents }) =>
      resources.includes(id) && [id, ...parents].some((each) => timer.resources.includes(each)),
  );
}
