import type { ResourceView } from '../view/cluster-view.ts';

/** A row of the resource table: a resource, or the header of a group or clone. */
export interface ResourceRow {
  readonly id: string;
  readonly depth: number;
  /** Absent for a group or clone header. */
  readonly resource?: ResourceView;
}

/** With more resources than this, the healthy ones are hidden until the user expands the list. */
const MAX_EXPANDED_ROWS = 40;

/** The rows to show, and the number of healthy resources that are hidden. */
export interface ChosenRows {
  readonly rows: readonly ResourceRow[];
  readonly folded: number;
}

/** Filters resources by the search terms. Without terms, hides the healthy ones if the list is long. */
export function chooseRows(
  resources: readonly ResourceView[],
  search: string,
  isExpanded: boolean,
): ChosenRows {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const isFound = ({ id, parents, agent, state, copies }: ResourceView): boolean => {
    const text = [id, ...parents, agent, state, ...Object.keys(copies)].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  };
  const found = words.length > 0 ? resources.filter(isFound) : resources;
  const isFolding = words.length === 0 && !isExpanded && found.length > MAX_EXPANDED_ROWS;
  const shown = isFolding ? found.filter(({ level }) => level !== 'well') : found;
  // Fence devices are not counted, so that the number agrees with the headline.
  const countOf = (list: readonly ResourceView[]): number =>
    list.filter(({ agent }) => !agent.startsWith('stonith:')).length;
  const folded = countOf(found) - countOf(shown);
  return { rows: withContainers(folded > 0 ? shown : found), folded };
}

function withContainers(resources: readonly ResourceView[]): ResourceRow[] {
  const rows: ResourceRow[] = [];
  let open: readonly string[] = [];
  for (const resource of resources) {
    const { id, parents } = resource;
    for (const [depth, parent] of parents.entries())
      if (open[depth] !== parent) {
        rows.push({ id: parent, depth });
        open = parents.slice(0, depth + 1);
      }
    open = parents;
    rows.push({ id, depth: parents.length, resource });
  }
  return rows;
}
