import type { Configuration, ConfigurationFacts } from '@holdfast/model';
import { configuresUnfencing } from '@holdfast/policy-engine';

/**
 * Returns a predicate for the resource ids that fabric fencing stops (rule 18): those with `requires=unfencing`, which
 * is the default if a configured device provides unfencing. A virtual IP, or anything else that works without the
 * fabric, has `requires=fencing` and counts as running until its node is confirmed off.
 */
export function behindFabric(
  configuration: Configuration,
  { resolved }: ConfigurationFacts,
): (resource: string) => boolean {
  const byDefault = configuresUnfencing(configuration);
  return (resource) => {
    const requires = resolved.meta(resource).get('requires')?.toLowerCase();
    return requires === undefined ? byDefault : requires === 'unfencing';
  };
}
