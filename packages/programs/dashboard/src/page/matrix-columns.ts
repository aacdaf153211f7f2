import type { ClusterView, NodeView } from '../view/cluster-view.ts';

/** With more nodes than this, the matrix shows only some of them. */
const MAX_COLUMNS = 16;

/**
 * Returns the nodes that get a column in a large cluster: all that need attention, worst first, and those that the
 * filter names. Any room that remains goes to nodes with a resource that runs in few places, then to the voters.
 */
export function matrixColumns(
  { members, resources }: Pick<ClusterView, 'members' | 'resources'>,
  search: string,
): readonly NodeView[] {
  if (members.length <= MAX_COLUMNS) return members;
  const failing = new Set(
    resources.flatMap(({ copies, failedOn = [] }) => [
      ...failedOn,
      ...Object.keys(copies).filter((name) => copies[name] === '!'),
    ]),
  );
  const hosting = new Set(
    resources.flatMap(({ copies }) => {
      const names = Object.keys(copies);
      return names.length <= MAX_COLUMNS ? names : names.filter((name) => copies[name] === 'P');
    }),
  );
  const words = search.toLowerCase().split(/\s+/);
  const rankOf = ({ name, level, marks, standby, maintenance }: NodeView): number => {
    if (level === 'critical') return 0;
    if (level !== 'well' || failing.has(name)) return 1;
    if (words.includes(name.toLowerCase())) return 2;
    if (standby || maintenance || marks.includes('leader')) return 3;
    if (hosting.has(name)) return 4;
    return marks.includes('non-voting') ? 6 : 5;
  };
  const ranked = members.map((member) => ({ member, rank: rankOf(member) })).sort((a, b) => a.rank - b.rank);
  return ranked
    .filter(({ rank }, at) => rank <= 2 || (rank < 6 && at < MAX_COLUMNS))
    .map(({ member }) => member);
}
