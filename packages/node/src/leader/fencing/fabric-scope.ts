import type { Configuration } from '@holdfast/model';
import { metaValues } from '@holdfast/model';
import { configuresUnfencing } from '@holdfast/policy-engine';

/**
 * Rule 18: which resources a cut through storage or network ends, by id. Those that need it to be open
 * (`requires=unfencing`), which is the default where the configuration says that devices provide unfencing. An address,
 * or whatever else works without that storage, says `requires=fencing`, and goes on until it is proven off.
 */
export function behindFabric(configuration: Configuration): (resource: string) => boolean {
  const byDefault = configuresUnfencing(configuration);
  const metaOf = metaValues(configuration);
  return (resource) => {
    const said = metaOf(resource, 'requires')?.toLowerCase();
    return said === undefined ? byDefault : said === 'unfencing';
  };
}
