import type { ResourceHistory } from '@holdfast/model';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** Returns whether a history was recorded with a different agent than the one currently configured. */
export function agentChanged(resource: ResourceInstance, history: ResourceHistory): boolean {
  return (
    history.class !== resource.standard ||
    (history.provider ?? '') !== (resource.provider ?? '') ||
    history.type !== resource.agent
  );
}
