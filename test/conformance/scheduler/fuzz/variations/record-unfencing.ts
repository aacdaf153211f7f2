import type { RandomChoices } from '../random.ts';
import { allPrimitives, type Cluster, setPair } from './mutable-cluster.ts';

/** The digest of an empty parameter set. With it, a device that has parameters counts as changed. */
const NO_PARAMETERS = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';

/** Adds the node attributes that record an earlier unfencing and the device digests used for it. */
export function recordUnfencing(random: RandomChoices, cluster: Cluster): void {
  const devices = allPrimitives(cluster).filter(({ meta }) =>
    meta.some(({ pairs }) => pairs.some(({ name, value }) => name === 'provides' && value === 'unfencing')),
  );
  if (devices.length === 0 || random.chance(0.4)) return;
  for (const { id, transientAttributes } of cluster.status.nodes) {
    if (random.chance(0.3)) continue;
    const digest = random.pick([NO_PARAMETERS, 'abc']);
    const digests = devices.map((each) => `${each.id}:${each.type}:${digest},`).join('');
    setPair(transientAttributes, `status-${id}`, '#node-unfenced', '1699990000');
    for (const name of ['#digests-all', '#digests-secure'])
      setPair(transientAttributes, `status-${id}`, name, digests);
  }
}
