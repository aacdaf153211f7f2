import type { ColocationConstraint, Constraint, OrderConstraint, ResourceSet } from '@holdfast/model';

/**
 * Removes a resource from a constraint. Returns undefined if nothing meaningful remains. If two resources remain, in
 * separate sets or in one sequential set, the constraint is converted to the simple form.
 */
export function withoutResource(constraint: Constraint, id: string): Constraint | undefined {
  if (namedDirectly(constraint).includes(id)) return undefined;
  if (!constraint.sets.some((set) => set.members.includes(id))) return constraint;
  const sets = constraint.sets
    .map((set) => ({ ...set, members: set.members.filter((each) => each !== id) }))
    .filter((set) => set.members.length > 0);
  const members = sets.flatMap((set) => set.members);
  if (members.length === 0) return undefined;
  if (constraint.kind === 'location' || constraint.kind === 'ticket') return { ...constraint, sets };
  if (members.length === 1) return undefined;
  const isSimple = members.length === 2 && (sets.length === 2 || isSequential(sets[0]));
  if (!isSimple) return { ...constraint, sets };
  // The simple form cannot express `require-all`, so the sets are kept, as in crmsh.
  if (sets.some((set) => 'require-all' in set.attributes))
    return { ...constraint, sets: sets.length === 2 ? sets.map(withoutSequence) : sets };
  return constraint.kind === 'order' ? simpleOrder(constraint, sets) : simpleColocation(constraint, sets);
}

export function withResourceReplaced(constraint: Constraint, from: string, to: string): Constraint {
  const swap = (id: string): string => (id === from ? to : id);
  const sets = constraint.sets.map((set) => ({ ...set, members: dedupe(set.members.map(swap)) }));
  switch (constraint.kind) {
    case 'location':
    case 'ticket':
      return constraint.resource === from ? { ...constraint, resource: to, sets } : { ...constraint, sets };
    case 'colocation':
      return {
        ...constraint,
        ...(constraint.resource === from ? { resource: to } : {}),
        ...(constraint.withResource === from ? { withResource: to } : {}),
        sets,
      };
    case 'order':
      return {
        ...constraint,
        ...(constraint.first === from ? { first: to } : {}),
        ...(constraint.then === from ? { then: to } : {}),
        sets,
      };
  }
}

export function resourcesOf(constraint: Constraint): string[] {
  return [...namedDirectly(constraint), ...constraint.sets.flatMap((set) => set.members)];
}

function namedDirectly(constraint: Constraint): string[] {
  const named =
    constraint.kind === 'order'
      ? [constraint.first, constraint.then]
      : constraint.kind === 'colocation'
        ? [constraint.resource, constraint.withResource]
        : [constraint.resource];
  return named.filter((each) => each !== undefined);
}

/** Drops `sequential`, which has no meaning for a set with one member. */
function withoutSequence(set: ResourceSet): ResourceSet {
  const { sequential: _, ...attributes } = set.attributes;
  return { ...set, attributes };
}

function isSequential(set: ResourceSet | undefined): boolean {
  return set !== undefined && (set.attributes.sequential ?? 'true') === 'true';
}

function simpleOrder(order: OrderConstraint, sets: readonly ResourceSet[]): OrderConstraint {
  const [first, second] = flatten(sets);
  return {
    ...order,
    ...(first ? { first: first.id, ...(first.action ? { firstAction: first.action } : {}) } : {}),
    ...(second ? { then: second.id, ...(second.action ? { thenAction: second.action } : {}) } : {}),
    sets: [],
  };
}

/**
 * Converts sets to a simple colocation. Within a set, later members depend on earlier ones, but earlier sets depend on
 * later sets.
 */
function simpleColocation(
  colocation: ColocationConstraint,
  sets: readonly ResourceSet[],
): ColocationConstraint {
  const flat = flatten(sets);
  const [dependent, primary] = sets.length === 1 ? [flat[1], flat[0]] : [flat[0], flat[1]];
  return {
    ...colocation,
    ...(dependent ? { resource: dependent.id, ...(dependent.role ? { role: dependent.role } : {}) } : {}),
    ...(primary ? { withResource: primary.id, ...(primary.role ? { withRole: primary.role } : {}) } : {}),
    sets: [],
  };
}

function flatten(sets: readonly ResourceSet[]): { id: string; role?: string; action?: string }[] {
  return sets.flatMap((set) =>
    set.members.map((id) => ({
      id,
      ...(set.attributes.role === undefined ? {} : { role: set.attributes.role }),
      ...(set.attributes.action === undefined ? {} : { action: set.attributes.action }),
    })),
  );
}

function dedupe(ids: readonly string[]): string[] {
  return [...new Set(ids)];
}
