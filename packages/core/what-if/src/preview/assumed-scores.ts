import type { ClusterInformation } from '@holdfast/model';
import type { Settled } from './settle.ts';

/** Gives the instances of promotable resources equal promotion scores, as their agents do once they have started. */
export function withPromotionScores(
  { information, active }: Pick<Settled, 'information' | 'active'>,
  isConcerned: (resource: string) => boolean = () => true,
): ClusterInformation {
  const nodes = information.status.nodes.map((node) => {
    const names = [...active]
      .filter(([name, each]) => each.promotable && each.nodes.includes(node.name) && isConcerned(name))
      .map(([name]) => `master-${name}`);
    const scores = names.map((name) => ({ id: `${node.name}-${name}`, name, value: '10' }));
    // Other transient attributes, such as fail counts, must be preserved.
    const others = node.transientAttributes.flatMap(({ pairs }) =>
      pairs.filter(({ name = '' }) => !names.includes(name)),
    );
    const block = { id: `status-${node.name}`, rules: [], pairs: [...others, ...scores] };
    return { ...node, transientAttributes: [block] };
  });
  return { ...information, status: { ...information.status, nodes } };
}
