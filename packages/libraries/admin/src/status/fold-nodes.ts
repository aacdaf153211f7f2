import type { NodeReport } from '@holdfast/client';
import { listed } from '@holdfast/health';

/** With more nodes than this, lists of nodes are folded. */
const MAX_LISTED_NODES = 16;
const SHOWN_NAMES = 5;

/** Joins node names. A long list is cut short, with the number of the rest. */
export function nodeNames(names: readonly string[], separator: string): string {
  return names.length > MAX_LISTED_NODES ? listed(names, SHOWN_NAMES) : names.join(separator);
}

/** Divides the nodes of a large cluster into those that get a line, problems first, and the healthy non-voters. */
export function foldNodes(nodes: readonly NodeReport[]): {
  shown: readonly NodeReport[];
  folded: readonly string[];
} {
  if (nodes.length <= MAX_LISTED_NODES) return { shown: nodes, folded: [] };
  const shown = nodes
    .filter((node) => rankOf(node) < HEALTHY_NON_VOTER)
    .sort((a, b) => rankOf(a) - rankOf(b));
  return { shown, folded: nodes.flatMap((node) => (rankOf(node) === HEALTHY_NON_VOTER ? node.name : [])) };
}

const HEALTHY_NON_VOTER = 4;

function rankOf({ state, links, standby, standbyOnFail, maintenance, voter }: NodeReport): number {
  if (state === 'unclean') return 0;
  if (state !== 'online' || standbyOnFail || links.some(({ up }) => !up)) return 1;
  if (standby || maintenance) return 2;
  return voter ? 3 : HEALTHY_NON_VOTER;
}
