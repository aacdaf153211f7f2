import type { ConfigurationDraft } from '@holdfast/formats';
import type { Constraint } from '@holdfast/model';

export function constraintsOf(draft: ConfigurationDraft): Constraint[] {
  return draft.objects().flatMap((each) => (each.kind === 'constraint' ? [each.constraint] : []));
}

/** Returns the ids of the resources that a constraint refers to. */
export function namedIn(constraint: Constraint): string[] {
  const members = constraint.sets.flatMap((each) => each.members);
  const { kind } = constraint;
  const own =
    kind === 'order'
      ? [constraint.first, constraint.then]
      : [constraint.resource, kind === 'colocation' ? constraint.withResource : undefined];
  return [...own, ...members].flatMap((each) => each ?? []);
}

/** Removes resources from a constraint's sets. A constraint left without any set is deleted. */
export function removeFromConstraint(
  draft: ConfigurationDraft,
  constraint: Constraint,
  ids: readonly string[],
): void {
  const sets = constraint.sets
    .map((each) => ({ ...each, members: each.members.filter((member) => !ids.includes(member)) }))
    .filter(({ members }) => members.length > 0);
  if (sets.length === 0) draft.delete([constraint.id]);
  else draft.replace({ kind: 'constraint', constraint: { ...constraint, sets } });
}

/** Deletes objects and the constraints' references to them. Children that are not listed are kept. */
export function dissolve(draft: ConfigurationDraft, ids: readonly string[]): void {
  for (const each of constraintsOf(draft))
    if (namedIn(each).some((id) => ids.includes(id))) removeFromConstraint(draft, each, ids);
  draft.delete(ids);
}
