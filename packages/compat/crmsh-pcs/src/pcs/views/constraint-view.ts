import type { XmlElement } from '@holdfast/formats';
import { isExpired, ruleLines } from './rule-view.ts';
import {
  attributesText,
  childrenOf,
  idText,
  indented,
  sectionOf,
  titled,
  type ViewOptions,
} from './view-formatting.ts';

/** The kinds of constraints as pcs names them, in display order. */
export const CONSTRAINT_KINDS = ['location', 'order', 'colocation', 'ticket'] as const;
type Kind = (typeof CONSTRAINT_KINDS)[number];

const TITLES: Readonly<Record<Kind, string>> = {
  location: 'Location',
  order: 'Ordering',
  colocation: 'Colocation',
  ticket: 'Ticket',
};

/** Formats the constraints of the given kinds. `resources` filters the location constraints. */
export function constraintsView(
  configuration: XmlElement,
  kinds: readonly Kind[],
  options: ViewOptions & { readonly resources?: readonly string[] },
): string[] {
  const all = sectionOf(configuration, 'constraints');
  return kinds.flatMap((kind) => {
    const found = all.filter(({ name }) => name === `rsc_${kind}`);
    const lines = kind === 'location' ? locationLines(found, options) : [...plainLines(kind, found, options)];
    return [`${TITLES[kind]} Constraints:`, ...indented(lines)];
  });
}

function locationLines(
  constraints: readonly XmlElement[],
  options: ViewOptions & { readonly resources?: readonly string[] },
): string[] {
  const { resources = [] } = options;
  const groups = new Map<string, XmlElement[]>();
  for (const each of constraints) {
    const { rsc = '', 'rsc-pattern': pattern } = each.attributes;
    if (resources.length > 0 && !resources.includes(rsc)) continue;
    const title = pattern === undefined ? `Resource: ${rsc}` : `Resource pattern: ${pattern}`;
    groups.set(title, [...(groups.get(title) ?? []), each]);
  }
  return [...groups]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([title, found]) => {
      const ofNode = (isWanted: boolean): string[] =>
        found
          .filter(({ attributes: { node, score = '0' } }) => node && isWanted !== score.startsWith('-'))
          .map((each) => locationText(`Node: ${each.attributes.node}`, each, options));
      const ruled = found.flatMap((each) => ruledLines(each, options));
      return titled(title, [
        ...titled('Enabled on:', ofNode(true)),
        ...titled('Disabled on:', ofNode(false)),
        ...ruled,
      ]);
    });
}

/** Formats a location constraint without rules, after the node or resource label `about`. */
export function locationText(about: string, constraint: XmlElement, options: ViewOptions): string {
  const { score = '0', role, 'resource-discovery': discovery } = constraint.attributes;
  const more = [
    `(score:${score})`,
    ...(role ? [`(role:${role})`] : []),
    ...(discovery ? [`(resource-discovery=${discovery})`] : []),
  ];
  return `${about} ${more.join(' ')}${idText(constraint, options)}`;
}

/** Formats a location constraint with rules. Empty if it has none, or has expired and `all` is not set. */
export function ruledLines(constraint: XmlElement, options: ViewOptions): string[] {
  const rules = childrenOf(constraint, 'rule');
  const isOver = rules.length > 0 && rules.every((each) => isExpired(each, options));
  if (rules.length === 0 || (isOver && !options.all)) return [];
  const { id, 'resource-discovery': discovery } = constraint.attributes;
  const more = discovery ? ` (resource-discovery=${discovery})` : '';
  const lines = rules.flatMap((each) => ruleLines(each, options));
  return [`Constraint${isOver ? ' (expired)' : ''}: ${id}${more}`, ...indented(lines)];
}

/** Formats order, colocation or ticket constraints: the plain ones first, then those with sets. */
function plainLines(
  kind: Exclude<Kind, 'location'>,
  constraints: readonly XmlElement[],
  options: ViewOptions,
): string[] {
  const hasSets = (each: XmlElement) => childrenOf(each, 'resource_set').length > 0;
  const text = { order: orderText, colocation: colocationText, ticket: ticketText }[kind];
  const plain = constraints
    .filter((each) => !hasSets(each))
    .map((each) => `${text(each.attributes, each)}${idText(each, options)}`);
  const ofSets = constraints.filter(hasSets).map((each) => {
    const sets = childrenOf(each, 'resource_set').map((set) => {
      const members = set.children.map(({ attributes }) => attributes.id);
      return ['set', ...members, ...attributesText(set)].join(' ') + idText(set, options);
    });
    const own = attributesText(each);
    return [...sets, ...(own.length > 0 ? ['setoptions', ...own] : [])].join(' ') + idText(each, options);
  });
  return [...plain, ...titled('Resource Sets:', ofSets)];
}

type Attributes = XmlElement['attributes'];

function orderText(attributes: Attributes): string {
  const { first, then, kind, score, symmetrical, 'first-action': begin, 'then-action': end } = attributes;
  const others = Object.keys(attributes)
    .filter((name) => /^require-all$/.test(name))
    .map((name) => `${name}=${attributes[name]}`);
  return [
    [begin, first, 'then', end, then].filter(Boolean).join(' '),
    score === undefined ? `(kind:${kind ?? 'Mandatory'})` : `(score:${score})`,
    ...(symmetrical === 'false' ? ['(non-symmetrical)'] : []),
    ...(others.length > 0 ? [`(Options: ${others.join(' ')})`] : []),
  ].join(' ');
}

function colocationText(attributes: Attributes): string {
  const { rsc, 'with-rsc': other, score = 'INFINITY' } = attributes;
  const more = ['influence', 'node-attribute', 'rsc-role', 'with-rsc-role'].flatMap((name) =>
    attributes[name] === undefined ? [] : [`(${name}:${attributes[name]})`],
  );
  return [`${rsc} with ${other}`, `(score:${score})`, ...more].join(' ');
}

function ticketText({ rsc, 'rsc-role': role }: Attributes, constraint: XmlElement): string {
  const others = attributesText(constraint, { except: ['rsc', 'rsc-role'] });
  return [...(role ? [role] : []), rsc, ...others].join(' ');
}

/** Formats `constraint ref RESOURCE...`: the ids of the constraints that refer to each resource. */
export function referencesView(configuration: XmlElement, resources: readonly string[]): string[] {
  const all = sectionOf(configuration, 'constraints').toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return resources.flatMap((resource) => {
    const names = ({ attributes }: XmlElement) =>
      ['rsc', 'with-rsc', 'first', 'then'].some((each) => attributes[each] === resource);
    const isMember = (each: XmlElement) =>
      childrenOf(each, 'resource_set').some(({ children }) =>
        children.some(({ attributes }) => attributes.id === resource),
      );
    const ids = [...all.filter(names), ...all.filter(isMember)].map(({ attributes }) => attributes.id ?? '');
    return [`Resource: ${resource}`, ...indented(ids.length > 0 ? ids : ['No Matches.'])];
  });
}
