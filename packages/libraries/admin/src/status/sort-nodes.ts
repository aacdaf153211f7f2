import type { StatusReport } from '@holdfast/client';

/** Sorts the nodes of a status, and of each of its resources, by name: `n2` comes before `n10`. */
export function withSortedNodes(status: StatusReport): StatusReport {
  const { nodes, resources, forecast } = status;
  return {
    ...status,
    nodes: sortedBy(nodes, ({ name }) => name),
    resources: resources.map((each) => ({
      ...each,
      nodes: sortedBy(each.nodes, (name) => name),
      ...(each.copies ? { copies: sortedBy(each.copies, ({ node }) => node) } : {}),
    })),
    ...(forecast ? { forecast: sortedBy(forecast, ({ member }) => member) } : {}),
  };
}

/** Pads numbers instead of using `Intl.Collator`, so that the order does not depend on the locale. */
function sortedBy<Item>(items: readonly Item[], nameOf: (item: Item) => string): Item[] {
  const key = (item: Item): string => nameOf(item).replace(/\d+/g, (digits) => digits.padStart(20, '0'));
  return items.toSorted((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
}
