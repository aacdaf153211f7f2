import { type Line, treeOf } from './crm-mon-tree.ts';

/** Line of a resource with its agent, its state, and its node where it has one. */
const RESOURCE = /^ *\* \S+\t\(([^)]*)\):\t *(.*)$/;
const PLACE = /^(?:FAILED ?)?(?:Started|Promoted|Unpromoted|FAILED)? ?([^\s(]*)/;

/** How many resources of an agent there are, and how many of them run on each node. */
interface Count {
  total: number;
  readonly active: Map<string, number>;
}

/**
 * A list of resources in which those of one agent are counted, in place of a line for each.
 * @param hasTotals also how many there are in all; of a group that is always told
 */
export function briefly(text: string, hasTotals: boolean): string {
  const [title = '', ...lines] = text.split('\n');
  return [title, ...shortened(treeOf(lines), 1, hasTotals)].join('\n');
}

function wholeText({ text, children }: Line): string[] {
  return [text, ...children.flatMap(wholeText)];
}

function shortened(lines: readonly Line[], depth: number, hasTotals: boolean): string[] {
  const counts = new Map<string, Count>();
  const others: string[] = [];
  for (const { text, children } of lines) {
    const [, agent, state = ''] = RESOURCE.exec(text) ?? [];
    // Copies of clones are told one by one.
    if (/^ *\* (Clone Set|Container bundle)/.test(text)) {
      others.push(text, ...children.flatMap(wholeText));
      continue;
    }
    if (agent === undefined) {
      const isGroup = text.includes('* Resource Group: ');
      others.push(text, ...shortened(children, depth + 1, hasTotals || isGroup));
      continue;
    }
    const count = counts.get(agent) ?? { total: 0, active: new Map() };
    counts.set(agent, count);
    count.total += 1;
    if (state.startsWith('Stopped')) continue;
    const node = PLACE.exec(state)?.[1] ?? '';
    count.active.set(node, (count.active.get(node) ?? 0) + 1);
  }
  const counted = [...counts].flatMap(([agent, { total, active }]) => {
    const places = active.size === 0 ? [['', 0] as const] : [...active];
    return places.map(([node, number]) => {
      const share = hasTotals ? `${number}/${total}` : number;
      return `${'  '.repeat(depth)}* ${share}\t(${agent}):\tActive ${node}`;
    });
  });
  return [...counted, ...others];
}
