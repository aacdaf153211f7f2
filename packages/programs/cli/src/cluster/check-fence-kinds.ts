import { isKnownFenceAgent } from '@holdfast/fencing';
import { type Configuration, ConfigurationFacts } from '@holdfast/model';
import type { Finding } from './finding.ts';

/** Reports the devices that may be taken for power devices without evidence, since no metadata can prove that. */
export function checkFenceKinds(configuration: Configuration): Finding[] {
  const { primitives, resolved } = new ConfigurationFacts(configuration);
  return [...primitives].flatMap(([id, { primitive }]): Finding[] => {
    const { class: standard, type = '' } = primitive;
    if (standard !== 'stonith' || type === 'fence_watchdog' || isKnownFenceAgent(type)) return [];
    if (['power', 'unfencing'].includes(resolved.meta(id).get('provides') ?? '')) return [];
    const text = `${id} may be taken for a power device, but it is not known whether ${type} stops the host`;
    const action = `declare it with "power" or "unfencing": holdfast resource meta ${id} set provides KIND`;
    return [{ level: 'advice', subject: 'fencing', text, action }];
  });
}
