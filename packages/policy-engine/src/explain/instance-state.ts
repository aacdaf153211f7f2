import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { parseRole, Role, type RoleName, roleName } from '../state/role.ts';

/** State of one copy of a primitive on one node, and what the cluster may do with it. */
export interface InstanceState {
  /** Instance: `web`, or `web:1` of a clone. */
  readonly id: string;
  /** The primitive as configured. */
  readonly resource: string;
  /** Class, provider and type. */
  readonly agent: string;
  /** Null: active nowhere. */
  readonly node: string | null;
  readonly role: RoleName;
  /** Operation under way there, such as `start` or `promote`; null for none. */
  readonly pending: string | null;
  /** The cluster may start and stop it. */
  readonly managed: boolean;
  /** In maintenance: not even watched. */
  readonly maintenance: boolean;
  /** Somebody wants it stopped (`target-role`). */
  readonly disabled: boolean;
  readonly failed: boolean;
  /** It works, but its agent warns of a failure to come. */
  readonly degraded: boolean;
  /** Left alone after a failure, until somebody has looked at it. */
  readonly blocked: boolean;
  /** Not in the configuration any more, but still there. */
  readonly removed: boolean;
  /** Promotable, and nobody has said that no copy is to be promoted. */
  readonly toBePromoted?: true;
  /** Tickets that constraints require for it or for a resource that contains it. Absent: none. */
  readonly tickets?: readonly TicketNeed[];
}

/** A ticket that a resource requires. */
export interface TicketNeed {
  readonly id: string;
  /** Only the promoted role requires the ticket. */
  readonly promotedOnly: boolean;
}

/** The tickets that the resource and its ancestors require. */
export function ticketsOf({ tickets, parent }: ResourceInstance): TicketNeed[] {
  const own = tickets.map(({ ticket, role, lossPolicy }) => ({
    id: ticket.id,
    promotedOnly: role === Role.promoted && lossPolicy !== 'stop',
  }));
  return parent === undefined ? own : [...own, ...ticketsOf(parent)];
}

/**
 * State of every copy of every primitive by configuration and histories: one entry for each node where it is active, or
 * one without a node. This is the one reading that decisions and status displays share.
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
    blocked: resource.blocked,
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

/** The role as people are told it: what is active and can be promoted is unpromoted until it is. */
export function shownRole(resource: ResourceInstance): RoleName {
  const isUnpromoted = resource.role === Role.started && isPromotable(resource);
  return roleName(isUnpromoted ? Role.unpromoted : resource.role);
}

function isToBePromoted(resource: ResourceInstance): boolean {
  const wanted = parseRole(resource.meta.get('target-role'));
  return isPromotable(resource) && wanted !== Role.unpromoted && wanted !== Role.stopped;
}

/** True if copies of it can be promoted. */
export function isPromotable(resource: ResourceInstance): boolean {
  for (let each: ResourceInstance | undefined = resource; each !== undefined; each = each.parent) {
    if (each.promotable) return true;
  }
  return false;
}
