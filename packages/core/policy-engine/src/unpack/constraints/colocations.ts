import { booleanOr, type ColocationConstraint, INFINITY_SCORE, isTrue, scoreOr } from '@holdfast/model';
import type { ClusterState } from '../../state/cluster-state.ts';
import type { Colocation } from '../../state/constraints.ts';
import type { ResourceInstance } from '../../state/resource-instance.ts';
import { parseRole, Role } from '../../state/role.ts';
import { addColocation } from '../../steps/add-colocation.ts';
import { orderAntiColocated } from '../../steps/anti-colocation.ts';
import type { ConstraintResources } from './constraint-resources.ts';
import { countPairs } from './count-pairs.ts';

interface Side {
  readonly resources: readonly ResourceInstance[];
  /** The ids by which the constraint refers to the resources. */
  readonly names: readonly string[];
  readonly role: Role;
  readonly sequential: boolean;
  /** The members colocated with adjacent sets. A sequential set uses its first as dependent, its last as primary. */
  readonly asDependents: readonly ResourceInstance[];
  readonly asPrimaries: readonly ResourceInstance[];
}

/** Unpacks a colocation constraint between two resources or tags, or between resource sets. */
export function unpackColocation(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: ColocationConstraint,
): void {
  const score = scoreOr(constraint.score, 0);
  if (constraint.sets.length > 0) {
    unpackSets(state, resources, constraint, score);
    return;
  }
  const { resource: dependentId, withResource: primaryId } = constraint;
  if (dependentId === undefined || primaryId === undefined) return;
  const side = (id: string, role: string | undefined): Side => {
    const list = resources.expandTagOrTemplate(id);
    return sideOf(resources, list ?? [id], role, list === undefined);
  };
  const dependent = side(dependentId, constraint.role);
  const primary = side(primaryId, constraint.withRole);
  if (dependent.resources.length === 0 || primary.resources.length === 0) {
    const missing = dependent.resources.length === 0 ? dependentId : primaryId;
    state.warnings.push(`Ignoring constraint '${constraint.id}' because '${missing}' does not exist`);
    return;
  }
  if (!dependent.sequential && !primary.sequential) {
    // It would be ambiguous which resource of one side goes with which resource of the other.
    state.warnings.push(
      `Ignoring constraint '${constraint.id}' because two templates or tags cannot be colocated`,
    );
    return;
  }
  connect(state, constraint, dependent, primary, score);
}

/** Returns the constraint without `node-attribute` if it names a tag or template, as Pacemaker reads it. */
export function withoutAttributeIfTagged(
  resources: ConstraintResources,
  constraint: ColocationConstraint,
): ColocationConstraint {
  const { nodeAttribute, ...rest } = constraint;
  const names = [constraint.resource, constraint.withResource];
  const isTagged = names.some((id) => id !== undefined && resources.expandTagOrTemplate(id) !== undefined);
  return nodeAttribute !== undefined && isTagged ? rest : constraint;
}

/** Parses a colocation's role. `Started` matches any role. */
function colocationRole(text: string | undefined): Role {
  const role = parseRole(text);
  return role === Role.started ? Role.unknown : role;
}

function influenceOf(constraint: ColocationConstraint, dependent: ResourceInstance): boolean {
  return booleanOr(constraint.influence, dependent.critical);
}

/**
 * Unpacks colocation sets. In a sequential set each member is colocated with the previous one or, for a negative score,
 * anti-colocated with all previous ones. Each set is colocated with the next set.
 */
function unpackSets(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: ColocationConstraint,
  score: number,
): void {
  let last: Side | undefined;
  const sets = constraint.sets.flatMap((set) => state.context.references.set(set) ?? []);
  for (const { set, names } of resources.expandSets(sets)) {
    const { role, sequential } = set.attributes;
    const side = sideOf(resources, names, role, sequential === undefined || isTrue(sequential));
    const own = scoreOr(set.attributes.score, score);
    // `ordering=listed` reverses the chain, so that each member is colocated with the next one.
    const listed = own > 0 && (set.attributes.ordering ?? 'group') !== 'group';
    const chain = listed ? { ...side, resources: [...side.resources].reverse() } : side;
    if (side.sequential) unpackSequential(state, constraint, chain, own);
    if (last !== undefined && score !== 0) connect(state, constraint, last, side, score);
    last = side;
  }
}

function sideOf(
  resources: ConstraintResources,
  names: readonly string[],
  role: string | undefined,
  sequential: boolean,
): Side {
  const all = resources.known(names);
  return {
    // A sequential set is cut off at the first id that does not exist.
    resources: sequential ? resources.beforeMissing(names).resources : all,
    names,
    role: colocationRole(role),
    sequential,
    asDependents: sequential ? resources.known(names.slice(0, 1)) : all,
    asPrimaries: sequential ? resources.known(names.slice(-1)) : all,
  };
}

function unpackSequential(
  state: ClusterState,
  constraint: ColocationConstraint,
  side: Side,
  score: number,
): void {
  if (score === 0) return;
  const { length } = side.resources;
  countPairs(state, constraint.id, score > 0 ? length : (length * length) / 2);
  side.resources.forEach((dependent, position) => {
    const first = score > 0 ? Math.max(0, position - 1) : 0;
    // A clone that is listed under its child's id is also anti-colocated with the later members of the set.
    const isAlias = score < 0 && side.names[position] !== dependent.id;
    for (const primary of side.resources.slice(first, isAlias ? length : position)) {
      // Pacemaker does not recognize the clone under its child's id and anti-colocates it with itself.
      if (primary === dependent && (!isAlias || !state.pacemakerCompatible)) continue;
      add(state, constraint, { dependent, primary, dependentRole: side.role, primaryRole: side.role, score });
    }
  });
}

function connect(
  state: ClusterState,
  constraint: ColocationConstraint,
  dependent: Side,
  primary: Side,
  score: number,
): void {
  const dependents = dependent.asDependents;
  const primaries = primary.asPrimaries;
  countPairs(state, constraint.id, dependents.length * primaries.length);
  for (const one of dependents) {
    for (const other of primaries) {
      if (other.isGroup && !other.isCollocated && score >= INFINITY_SCORE) {
        state.warnings.push(
          `Ignoring constraint '${constraint.id}' because the members of '${other.id}' are not colocated`,
        );
      }
      add(state, constraint, {
        dependent: one,
        primary: other,
        dependentRole: dependent.role,
        primaryRole: primary.role,
        score,
      });
    }
  }
}

function add(
  state: ClusterState,
  constraint: ColocationConstraint,
  init: {
    dependent: ResourceInstance;
    primary: ResourceInstance;
    dependentRole: Role;
    primaryRole: Role;
    score: number;
  },
): void {
  const colocation: Colocation = {
    id: constraint.id,
    ...init,
    nodeAttribute: constraint.nodeAttribute,
    influence: influenceOf(constraint, init.dependent),
    internal: false,
  };
  addColocation(state, colocation);
  orderAntiColocated(state, colocation);
}
