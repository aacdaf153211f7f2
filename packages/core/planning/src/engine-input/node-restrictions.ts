import type { ClusterInformation, Restriction } from '@holdfast/model';

/** A restriction with the node whose state causes it. */
export type NodeRestriction = Restriction & { readonly node: string };

/** Returns the policy engine input with further restrictions. */
export function withRestrictions(
  input: ClusterInformation,
  added: readonly NodeRestriction[],
): ClusterInformation {
  if (added.length === 0) return input;
  const byNode = Map.groupBy(added, ({ node }) => node);
  const nodes = input.status.nodes.map((state) => {
    const own = byNode.get(state.name)?.map(({ node: _, ...restriction }) => restriction);
    return own ? { ...state, restrictions: [...(state.restrictions ?? []), ...own] } : state;
  });
  return { ...input, status: { ...input.status, nodes } };
}
