import { isFenceAgent } from '@holdfast/model';
import type { InstanceMark, ResourceView } from '../view/cluster-view.ts';

/** A cell of the matrix. Besides the states of an instance: `?` last seen here, `x` failed here earlier. */
export type CellMark = InstanceMark | '?' | 'x';

/** A row of the matrix: a resource, or a group, clone or bundle that sums up its parts. */
export interface MatrixRow {
  readonly id: string;
  readonly depth: number;
  readonly parts: readonly ResourceView[];
  /** Whether the parts have rows of their own; absent for a primitive resource. */
  readonly isOpen?: boolean;
}

export interface MatrixSection {
  readonly title: string;
  /** The number of resources, including those in closed rows. */
  readonly count: number;
  readonly rows: readonly MatrixRow[];
}

export interface MatrixChoices {
  readonly search: string;
  readonly onlyProblems: boolean;
  /** The outermost resources that are listed first. See `troubledIn`. */
  readonly troubled: ReadonlySet<string>;
  /** The rows that the user has opened or closed. */
  readonly toggled: ReadonlyMap<string, boolean>;
}

/** With more resources than this, groups and clones without a problem are closed at first. */
const MAX_OPEN_RESOURCES = 24;
const LEVELS = ['critical', 'warning', 'note', 'well'] as const;
/** The marks by importance. A closed row shows the most important mark of its parts. */
const MARKS: readonly CellMark[] = ['!', '?', '~', 'P', 'U', 'S', 'x'];

const outermost = ({ id, parents }: ResourceView): string => parents[0] ?? id;

/** Returns the outermost resources that contain a problem, most severe first. */
export function troubledIn(resources: readonly ResourceView[]): Set<string> {
  const at = (level: string) => resources.filter((each) => each.level === level);
  return new Set([...at('critical'), ...at('warning')].map(outermost));
}

/** Arranges resources in sections: problems first, then the others in the order of the configuration. */
export function matrixSections(resources: readonly ResourceView[], choices: MatrixChoices): MatrixSection[] {
  const { search, onlyProblems, troubled, toggled } = choices;
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const found = resources.filter(({ id, parents, agent, state, copies, lastSeen = [] }) => {
    const text = [id, ...parents, agent, state, ...Object.keys(copies), ...lastSeen].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const section = (title: string, list: readonly ResourceView[], opens: boolean): MatrixSection => ({
    title,
    count: list.length,
    rows: rowsOf(list, 0, (id) => toggled.get(id) ?? opens),
  });
  const blocks = groupBy(found, outermost);
  const others = onlyProblems ? [] : found.filter((each) => !troubled.has(outermost(each)));
  const opens = found.length <= MAX_OPEN_RESOURCES;
  const first = [...troubled].flatMap((id) => blocks.get(id) ?? []);
  return [
    section('Need attention', first, first.length <= MAX_OPEN_RESOURCES),
    section(
      first.length > 0 ? 'Other resources' : 'Resources',
      others.filter((each) => !isFenceAgent(each.agent)),
      opens,
    ),
    section(
      'Fence devices',
      others.filter(({ agent }) => isFenceAgent(agent)),
      opens,
    ),
  ].filter(({ count }) => count > 0);
}

function rowsOf(
  resources: readonly ResourceView[],
  depth: number,
  isOpen: (id: string) => boolean,
): MatrixRow[] {
  return [...groupBy(resources, ({ id, parents }) => parents[depth] ?? id)].flatMap(([id, parts]) => {
    if (parts[0]?.id === id) return [{ id, depth, parts }];
    return [
      { id, depth, parts, isOpen: isOpen(id) },
      ...(isOpen(id) ? rowsOf(parts, depth + 1, isOpen) : []),
    ];
  });
}

/** `Map.groupBy` is newer than the browsers that the dashboard is built for. */
function groupBy<T>(list: readonly T[], keyOf: (each: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const each of list) groups.set(keyOf(each), [...(groups.get(keyOf(each)) ?? []), each]);
  return groups;
}

/** Returns the worst state among resources, with their number if others are in another state. */
export function stateOf(parts: readonly ResourceView[]): Pick<ResourceView, 'level' | 'state'> {
  const [worst] = parts.toSorted((one, other) => LEVELS.indexOf(one.level) - LEVELS.indexOf(other.level));
  const { level = 'note', state = 'unknown' } = worst ?? {};
  const count = parts.filter((each) => each.state === state).length;
  return { level, state: count === parts.length ? state : `${state} (${count} of ${parts.length})` };
}

/** Returns the mark of resources on a node, or undefined if they have nothing there. */
export function markOn(parts: readonly ResourceView[], node: string): CellMark | undefined {
  const marks = parts.map(({ copies, lastSeen, failedOn }) => {
    if (lastSeen?.includes(node)) return '?';
    return Object.hasOwn(copies, node) ? copies[node] : failedOn?.includes(node) && 'x';
  });
  return MARKS.find((mark) => marks.includes(mark));
}
