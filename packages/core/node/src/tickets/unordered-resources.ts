import { type Configuration, resourceParts } from '@holdfast/model';

/** Returns the ids of the resources that no chain of orderings and groups, in either direction, ties to these. */
export function resourcesUnorderedWith(
  { resources, tags, constraints }: Configuration,
  ids: readonly string[],
): ReadonlySet<string> {
  const neighbours = new Map<string, string[]>();
  const link = (from: string, to: string) => neighbours.get(from)?.push(to) ?? neighbours.set(from, [to]);
  const tie = (id: string, others: readonly (string | undefined)[]) => {
    for (const other of others.filter((each) => each !== undefined)) {
      link(id, other);
      link(other, id);
    }
  };
  const sets = new Map(constraints.flatMap((each) => each.sets).map((set) => [set.id, set]));
  for (const each of constraints) {
    if (each.kind !== 'order') continue;
    const members = each.sets.flatMap((set) => (set.idRef ? sets.get(set.idRef) : set)?.members ?? []);
    tie(each.id, [each.first, each.then, ...members]);
  }
  // A tag or template ties its resources together only if an ordering names it.
  for (const { id, members } of tags) if (neighbours.has(id)) tie(id, members);
  const unordered = new Set<string>();
  for (const top of resources)
    for (const part of resourceParts(top)) {
      const template = part.kind === 'primitive' ? part.template : undefined;
      tie(part.id, [top.id, neighbours.has(template ?? '') ? template : undefined]);
      unordered.add(part.id);
    }
  // An implicit resource, such as the container of a bundle, has orderings that the configuration does not show.
  if (!ids.every((id) => unordered.has(id))) return new Set();
  const reached = new Set(ids);
  for (const id of reached) {
    unordered.delete(id);
    for (const next of neighbours.get(id) ?? []) reached.add(next);
  }
  return unordered;
}
