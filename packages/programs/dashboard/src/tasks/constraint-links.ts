import {
  booleanOr,
  type ColocationConstraint,
  type Configuration,
  type Constraint,
  type Group,
  type LocationConstraint,
  metaValues,
  type OrderConstraint,
  type ResourceSet,
  resourceParts,
} from '@holdfast/model';
import { Pattern } from '@holdfast/text';
import type { ConstraintLink } from '../view/resource-details.ts';

/** A dependency between two resources, with its label as seen from each of them. */
interface Edge {
  readonly dependent: string;
  readonly primary: string;
  readonly forward: string;
  readonly backward: string;
}

type Link = Pick<ConstraintLink, 'side' | 'target'> & { readonly label: string; readonly source: string };

/** Returns what constrains a resource: directly, or through a parent, a child, a tag, a template or a pattern. */
export function constraintLinks(configuration: Configuration, id: string): ConstraintLink[] {
  const all = configuration.resources.flatMap(resourceParts);
  const holders = all.filter((each) => resourceParts(each).some((part) => part.id === id));
  const inside = holders.filter((each) => each.id === id).flatMap(resourceParts);
  const own = new Set([...holders, ...inside].map((each) => each.id));
  const names = new Set([
    ...own,
    ...inside.flatMap((each) => (each.kind === 'primitive' ? (each.template ?? []) : [])),
    ...configuration.tags.filter(({ members }) => members.some((each) => own.has(each))).map((tag) => tag.id),
  ]);
  const links = [
    ...holders.flatMap((each) =>
      each.kind === 'group' ? linksOf(groupEdges(each, configuration), new Set([id]), each.id) : [],
    ),
    ...configuration.constraints.flatMap((each) => linksOfConstraint(each, names, holders[0]?.id ?? id)),
  ];
  return [...Map.groupBy(links, ({ side, target }) => `${side} ${target}`).values()].flatMap((same) =>
    same.slice(0, 1).map(({ side, target }) => ({
      side,
      target,
      labels: [...new Set(same.map(({ label }) => label))],
      sources: [...new Set(same.map(({ source }) => source))],
    })),
  );
}

function linksOfConstraint(constraint: Constraint, names: ReadonlySet<string>, outermost: string): Link[] {
  const source = constraint.id;
  if (constraint.kind === 'order') return linksOf(orderEdges(constraint), names, source);
  if (constraint.kind === 'colocation') return linksOf(colocationEdges(constraint), names, source);
  const named = [constraint.resource ?? '', ...constraint.sets.flatMap(({ members }) => members)];
  if (
    !named.some((each) => names.has(each)) &&
    !(constraint.kind === 'location' && matches(constraint, outermost))
  )
    return [];
  if (constraint.kind === 'ticket')
    return [{ side: 'place', target: constraint.ticket, label: 'needs ticket', source }];
  const { node, score = '0', role } = constraint;
  if (node === undefined)
    return [{ side: 'place', target: 'a rule', label: `placed by${inRole(role)}`, source }];
  const label = byScore(score, {
    always: 'always prefers',
    prefers: 'prefers',
    avoids: 'avoids',
    never: 'never runs on',
  });
  return [{ side: 'place', target: node, label: label + inRole(role), source }];
}

function matches({ pattern }: LocationConstraint, id: string): boolean {
  if (pattern === undefined) return false;
  const isNegated = pattern.startsWith('!');
  const parsed = Pattern.parse(isNegated ? pattern.slice(1) : pattern);
  return parsed instanceof Pattern && parsed.test(id) !== isNegated;
}

function linksOf(edges: readonly Edge[], names: ReadonlySet<string>, source: string): Link[] {
  return edges.flatMap(({ dependent, primary, forward, backward }): Link[] => {
    if (names.has(dependent)) return [{ side: 'needs', target: primary, label: forward, source }];
    return names.has(primary) ? [{ side: 'neededBy', target: dependent, label: backward, source }] : [];
  });
}

function groupEdges(group: Group, configuration: Configuration): Edge[] {
  const isSet = (name: string) => booleanOr(metaValues(configuration)(group.id, name), true);
  return neighbours(group.members.map(({ id }) => id)).flatMap(([primary, dependent]) => [
    ...(isSet('ordered') ? [{ dependent, primary, forward: 'starts after', backward: 'starts before' }] : []),
    ...(isSet('collocated') ? [{ dependent, primary, forward: 'runs with', backward: 'runs with' }] : []),
  ]);
}

function orderEdges(order: OrderConstraint): Edge[] {
  const { first, then, firstAction = 'start', thenAction = firstAction, sets, orderKind, score } = order;
  const kind = orderKind?.toLowerCase() ?? (score === '0' ? 'optional' : 'mandatory');
  const suffix = kind === 'mandatory' ? '' : ` (${kind})`;
  const edge = (primary: string, dependent: string, before: string, after: string, note = ''): Edge => ({
    dependent,
    primary,
    forward: `${after}s after${before === after ? '' : ` ${before} of`}${suffix}${note}`,
    backward: `${before}s before${before === after ? '' : ` ${after} of`}${suffix}${note}`,
  });
  if (first !== undefined && then !== undefined) return [edge(first, then, firstAction, thenAction)];
  const actionOf = ({ attributes }: ResourceSet) => attributes.action ?? 'start';
  return [
    ...sets
      .filter(isSequential)
      .flatMap((set) =>
        neighbours(set.members).map(([one, next]) => edge(one, next, actionOf(set), actionOf(set))),
      ),
    ...neighbours(sets).flatMap(([one, next]) => {
      const note = booleanOr(one.attributes['require-all'], true) ? '' : ' (any of a set)';
      const firsts = isSequential(one) ? one.members.slice(-1) : one.members;
      const thens = isSequential(next) ? next.members.slice(0, 1) : next.members;
      return firsts.flatMap((a) => thens.map((b) => edge(a, b, actionOf(one), actionOf(next), note)));
    }),
  ];
}

/** Within a set, later members depend on earlier ones, but earlier sets depend on later sets. */
function colocationEdges({
  resource,
  withResource,
  role,
  withRole,
  score = '0',
  sets,
}: ColocationConstraint): Edge[] {
  const label = byScore(score, {
    always: 'runs with',
    prefers: 'prefers',
    avoids: 'avoids',
    never: 'never runs with',
  });
  const edge = (dependent: string, primary: string, own?: string, other?: string): Edge => ({
    dependent,
    primary,
    forward: label + ofRole(other) + inRole(own),
    backward:
      label.replace(/^prefers/, 'attracts').replace(/^avoids/, 'repels') + ofRole(own) + inRole(other),
  });
  if (resource !== undefined && withResource !== undefined)
    return [edge(resource, withResource, role, withRole)];
  return [
    ...sets.filter(isSequential).flatMap(({ members, attributes }) =>
      members.flatMap((one, at) =>
        // Keeping neighbours together keeps all together, but keeping them apart needs every pair.
        members
          .slice(at + 1, score.startsWith('-') ? undefined : at + 2)
          .map((later) => edge(later, one, attributes.role, attributes.role)),
      ),
    ),
    ...neighbours(sets).flatMap(([one, next]) =>
      one.members.flatMap((a) =>
        next.members.map((b) => edge(a, b, one.attributes.role, next.attributes.role)),
      ),
    ),
  ];
}

function byScore(
  score: string,
  words: Readonly<Record<'always' | 'prefers' | 'avoids' | 'never', string>>,
): string {
  const isNegative = score.startsWith('-');
  if (/inf/i.test(score)) return isNegative ? words.never : words.always;
  return `${isNegative ? words.avoids : words.prefers} (${score})`;
}

function inRole(role: string | undefined): string {
  return ofRole(role) === '' ? '' : ` when${ofRole(role)}`;
}

function ofRole(role = 'Started'): string {
  return role === 'Started' ? '' : ` ${role.toLowerCase()}`;
}

function isSequential({ attributes }: ResourceSet): boolean {
  return booleanOr(attributes.sequential, true);
}

function neighbours<T>(list: readonly T[]): [T, T][] {
  return list.slice(1).map((each, at) => [list[at] as T, each]);
}
