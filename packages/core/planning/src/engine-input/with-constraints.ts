import type { ClusterInformation, Constraint } from '@holdfast/model';

/** Returns the policy engine input with further constraints. */
export function withConstraints(input: ClusterInformation, added: readonly Constraint[]): ClusterInformation {
  if (added.length === 0) return input;
  const { configuration } = input;
  return {
    ...input,
    configuration: { ...configuration, constraints: [...configuration.constraints, ...added] },
  };
}

/** Returns a constraint that keeps a resource off a node. */
export function ban(id: string, resource: string, node: string) {
  return {
    kind: 'location',
    id,
    resource,
    node,
    score: '-INFINITY',
    sets: [],
    rules: [],
  } satisfies Constraint;
}
