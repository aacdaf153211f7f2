import { INFINITY_SCORE, type TicketConstraint } from '@holdfast/model';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { LossPolicy, TicketDependency } from '../../state/constraints.ts';
import type { ResourceInstance } from '../../state/resource-instance.ts';
import { parseRole, Role } from '../../state/role.ts';
import { fenceNode } from '../../steps/fence-node.ts';
import { adjustScoreEverywhere } from '../../steps/locations.ts';
import { findTicket, TICKET_SOURCES } from '../tickets.ts';
import { type ConstraintResources, warnTruncated } from './constraint-resources.ts';

/** Unpacks a ticket constraint for every resource that it names. */
export function unpackTicketConstraint(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: TicketConstraint,
): void {
  if (constraint.resource !== undefined) {
    for (const resource of resources.named(constraint.resource)) {
      depend(state, constraint, resource, constraint.role);
    }
  }
  const sets = constraint.sets.flatMap((set) => state.context.references.set(set) ?? []);
  for (const { set, names } of resources.expandSets(sets)) {
    const { resources: members, missing } = resources.beforeMissing(names);
    for (const resource of members) {
      depend(state, constraint, resource, set.attributes.role ?? constraint.role);
    }
    if (missing !== undefined) {
      warnTruncated(state, constraint.id, missing);
      return;
    }
  }
}

function depend(
  state: ClusterState,
  constraint: TicketConstraint,
  resource: ResourceInstance,
  roleText: string | undefined,
): void {
  const parsed = parseRole(roleText);
  const role = parsed === Role.started ? Role.unknown : parsed;
  const dependency: TicketDependency = {
    id: constraint.id,
    resource,
    ticket: findTicket(state, constraint.ticket),
    role,
    lossPolicy: lossPolicy(state, constraint.lossPolicy, role),
  };
  resource.tickets.push(dependency);
  if (!dependency.ticket.granted || dependency.ticket.standby) enforce(state, resource, dependency);
}

function lossPolicy(state: ClusterState, text: string | undefined, role: Role): LossPolicy {
  switch (text) {
    case 'fence':
      return state.options.fencingEnabled ? 'fence' : 'stop';
    case 'freeze':
    case 'demote':
    case 'stop':
      return text;
    default:
      return role === Role.promoted ? 'demote' : 'stop';
  }
}

/** Applies a revoked or standby ticket to every primitive of a resource. */
function enforce(state: ClusterState, resource: ResourceInstance, dependency: TicketDependency): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) enforce(state, child, dependency);
    return;
  }
  const { ticket, role, lossPolicy: policy } = dependency;
  const forPromoted = role === Role.promoted;
  const source = `${ticket.granted ? TICKET_SOURCES.standby : TICKET_SOURCES.missing}${ticket.id}`;
  const ban = (): void => adjustScoreEverywhere(state, resource, -INFINITY_SCORE, source);
  if (ticket.granted) {
    // A standby ticket never fences or freezes. It bans the resource, unless the ticket only governs promotion.
    if (!forPromoted || policy === 'stop') ban();
    return;
  }
  const roleMatches = role === Role.unknown || role === resource.role;
  switch (policy) {
    case 'stop':
      ban();
      return;
    case 'demote':
      // A ticket for the promoted role is enforced when roles are chosen.
      if (!forPromoted) ban();
      return;
    case 'fence':
    case 'freeze':
      // An inactive resource is banned even if only the unpromoted role needs the ticket, because it starts unpromoted.
      if (resource.runningOn.length === 0) {
        if (!forPromoted) ban();
      } else if (roleMatches) loseTicket(state, resource, dependency);
  }
}

/** Applies `loss-policy` to an active resource: either freezes it, or bans it and fences its nodes. */
function loseTicket(state: ClusterState, resource: ResourceInstance, dependency: TicketDependency): void {
  if (dependency.lossPolicy === 'freeze') {
    resource.managed = false;
    resource.blocked = true;
    return;
  }
  adjustScoreEverywhere(state, resource, -INFINITY_SCORE, dependency.id);
  for (const node of resource.runningOn) fenceNode({ state }, node, 'deadman ticket was lost', false);
}
