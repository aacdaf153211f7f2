import type { ClusterInformation, Constraint } from '@holdfast/model';

/** Removes `remove-after-stop` and constraint lifetimes, which Holdfast supports but Pacemaker 3 dropped. */
export function withoutDropped(cluster: ClusterInformation): ClusterInformation {
  const { configuration } = cluster;
  const options = configuration.options.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name }) => name !== 'remove-after-stop'),
  }));
  const constraints = configuration.constraints.map(withoutLifetime);
  return { ...cluster, configuration: { ...configuration, options, constraints } };
}

function withoutLifetime(constraint: Constraint): Constraint {
  if (!('lifetime' in constraint)) return constraint;
  const { lifetime: _dropped, ...rest } = constraint;
  return rest;
}
