import type { ClusterInformation, NodeState } from '@holdfast/model';

const DOWN = { inCcm: 'false', crmd: 'offline', join: 'down', expected: 'down' } as const;

/** Completes a node's own copy, which lacks the state of the others: they are assumed down, and the node quorate. */
export function assumedAlone(own: ClusterInformation, self: string): ClusterInformation {
  const nodes = own.status.nodes.map(
    (node): NodeState => (node.name === self ? node : { ...node, ...DOWN, transientAttributes: [] }),
  );
  const header = {
    ...own.header,
    'have-quorum': '1',
    'dc-uuid': nodes.find(({ name }) => name === self)?.id ?? self,
  };
  return { ...own, header, status: { ...own.status, nodes } };
}
