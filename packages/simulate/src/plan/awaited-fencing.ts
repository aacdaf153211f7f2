import type { ActionGraph } from '@holdfast/model';
import { FencingWaits } from '@holdfast/policy-engine';

/**
 * Returns the nodes whose fencing delays the restart of a resource that this graph stops at once. The resource stays
 * down for as long as that fencing fails. Empty if the stop also waits for fencing.
 * @param isInstance selects the instances of the resource
 */
export function awaitedFencing(
  { synapses }: ActionGraph,
  isInstance: (instance: string) => boolean,
): readonly string[] {
  const waits = new FencingWaits(synapses);
  if (waits.fencings.length === 0) return [];
  const own = synapses.filter(
    ({ action: { kind, resource } }) => kind === 'resource' && isInstance(resource?.id ?? ''),
  );
  const stops = own.some(({ action: { id, operation } }) => operation === 'stop' && !waits.has(id));
  const starts = own.filter(({ action }) => action.operation === 'start');
  if (!stops || starts.length === 0 || !starts.every(({ action }) => waits.has(action.id))) return [];
  return synapses.flatMap(({ action }) => (waits.fencings.includes(action.id) ? [action.onNode ?? ''] : []));
}
