import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { parseRole, Role, type RoleName, roleName } from '../state/role.ts';

/** The state of one instance of a primitive on one node, and how the cluster may manage it. */
export interface InstanceState {
  /** Instance id: `web`, or `web:1` in a clone. */
  readonly id: string;
  /** Configured id of the primitive. */
  readonly resource: string;
  /** The agent as `class:provider:type`. */
  readonly agent: string;
  /** The instance's node, or null if it is not active anywhere. */
  readonly node: string | null;
  readonly role: RoleName;
  /** The operation pending on the node, such as `start` or `promote`, or null. */
  readonly pending: string | null;
  /** Whether the cluster may start and stop the instance. */
  readonly managed: boolean;
  /** Whether the instance is in maintenance, in which case it is not monitored either. */
  readonly maintenance: boolean;
  /** Whether `target-role` is `Stopped`. */
  readonly disabled: boolean;
  readonly failed: boolean;
  /** Whether the agent reports that the instance works but is likely to fail. */
  readonly degraded: boolean;
  /** Whether the instance is blocked after a failure until an operator intervenes, or by a broken agent. */
  readonly blocked: boolean;
  /** Whether the instance is an orphan: present in the status but no longer configured. */
  readonly removed: boolean;
  /** Set if the resource is promotable and its `target-role` allows promotion. */
  readonly toBePromoted?: true;
  /** Tickets that constraints require for the instance or its ancestors. Absent if there are none. */
  readonly tickets?: readonly TicketNeed[];
}

/** A ticket that a resource requires. */
export interface TicketNeed {
  readonly id: string;
  /** Whether only the promoted role requires the ticket. */
  readonly promotedOnly: boolean;
}

/** Returns the tickets that the resource and its ancestors require. */
export function ticketsOf({ tickets, parent }: ResourceInstance): TicketNeed[] {
  const own = tickets.map(({ ticket, role, lossPolicy }) => ({
    id: ticket.id,
    promotedOnly: role === Role.promoted && lossPolicy !== 'stop',
  }));
  return parent === undefined ? own : [...own, ...ticketsOf(parent)];
}

/**
 * Returns the state of all primitive instances: one entry per node where an instance is active, or a single entry if it
 * is inactive. The scheduler and the status displays share this interpretation of the histories.
 */
export function instanceStates(state: ClusterState): InstanceState[] {
  return state.allResources.filter(({ isPrimitive }) => isPrimitive).flatMap(statesOf);
}

function statesOf(resource: ResourceInstance): InstanceState[] {
  const { id, configured, runningOn, pendingTask, pendingNode } = resource;
  const tickets = ticketsOf(resource);
  const common = {
    id,
    resource: configured.id,
    agent: [resource.standard, resource.provider, resource.agent].filter(Boolean).join(':'),
    role: shownRole(resource),
    managed: resource.managed,
    maintenance: resource.maintenance,
    disabled: parseRole(resource.meta.get('target-role')) === Role.stopped,
    failed: resource.failed,
    degraded: resource.degraded,
    blocked: resource.blocked || resource.hasBrokenAgent,
    removed: resource.removed,
    ...(isToBePromoted(resource) ? { toBePromoted: true as const } : {}),
    ...(tickets.length > 0 ? { tickets } : {}),
  };
  const pending = pendingTask ?? null;
  if (runningOn.length === 0) return [{ ...common, node: pendingNode?.name ?? null, pending }];
  return runningOn.map((node) => ({
    ...common,
    node: node.name,
    pending: node === pendingNode ? pending : null,
  }));
}

/** Returns the role to display. A started instance of a promotable clone is shown as unpromoted. */
export function shownRole(resource: ResourceInstance): RoleName {
  const isUnpromoted = resource.role === Role.started && isPromotable(resource);
  return roleName(isUnpromoted ? Role.unpromoted : resource.role);
}

function isToBePromoted(resource: ResourceInstance): boolean {
  const wanted = parseRole(resource.meta.get('target-role'));
  return isPromotable(resource) && wanted !== Role.unpromoted && wanted !== Role.stopped;
}

/** Returns whether a resource or any of its ancestors is promotable. */
export function isPromotable(resource: ResourceInstance): boolean {
  for (let each: ResourceInstance | undefined = resource; each !== undefined; each = each.parent) {
    if (each.promotable) return true;
  }
  return false;
}
