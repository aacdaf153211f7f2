import { type ClusterInformation, resourceIdOf } from '@holdfast/model';
import { executionDate } from '../effective-time.ts';
import { containersOf } from './bundle-containers.ts';
import { type Settled, settle } from './settle.ts';

export interface RequestedPlacement {
  /** Primitives or bundles, at least one of which should be active on the requested node. */
  readonly resources: readonly string[];
  /** The requested node. If absent, any node except `notOn` qualifies. */
  readonly node?: string | undefined;
  readonly notOn?: string | undefined;
}

/** Returns why none of the resources would settle on the requested node, or undefined if one would. */
export function whyNotPlaced(input: ClusterInformation, wanted: RequestedPlacement): string | undefined {
  const settled = settle(input, executionDate(input) ?? 0);
  const { node, notOn } = wanted;
  const resources = wanted.resources.flatMap((id) => [id, ...containersOf(settled.last.state, id)]);
  const isRequestedNode = (at: string): boolean => (node === undefined ? at !== notOn : at === node);
  if (resources.some((each) => settled.active.get(each)?.nodes.some(isRequestedNode))) return undefined;
  const reasons = resources.flatMap((each) => reasonsAgainst(each, settled));
  if (node !== undefined) return reasons.find((each) => each.node === node)?.whyNot ?? `unknown node ${node}`;
  const others = reasons.filter((each) => each.node !== notOn);
  const messages = [...new Set(others.map((each) => `${each.node}: ${each.whyNot}`))];
  return messages.length > 0 ? messages.join('; ') : 'the cluster has no other node';
}

function reasonsAgainst(name: string, { last }: Settled): { node: string; whyNot: string }[] {
  const found = last.explanation.filter(
    ({ resource }) => resource === name || resourceIdOf(resource) === name,
  );
  return found.flatMap(({ nodes }) =>
    nodes.map(({ node, whyNot }) => ({ node, whyNot: whyNot ?? 'it cannot be started on that node' })),
  );
}
