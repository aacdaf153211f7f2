import { type Action, ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { compareFenceDigest } from './digests.ts';

/** Returns the fence devices that unfence nodes (`provides=unfencing`). */
function unfencingDevices(resources: readonly ResourceInstance[]): ResourceInstance[] {
  const found: ResourceInstance[] = [];
  for (const resource of resources) {
    if (!resource.isPrimitive) found.push(...unfencingDevices(resource.children));
    else if (resource.fenceDevice && resource.meta.get('provides') === 'unfencing') found.push(resource);
  }
  return found;
}

/** Adds the unfencing devices' digests to a fencing action. A changed device makes it required if `isPossible`. */
export function addUnfencingDigests(
  state: ClusterState,
  action: Action,
  node: NodeInstance,
  isPossible: boolean,
): void {
  let all = '';
  let secure = '';
  // Devices are listed in reverse order, to match the value that nodes record.
  for (const device of unfencingDevices(state.resources).reverse()) {
    const digest = compareFenceDigest(state, device, node);
    if (digest.changed && isPossible) {
      action.flags &= ~ActionFlag.optional;
      // Pacemaker omits this unfencing from the transition summary.
      if (state.pacemakerCompatible && action.meta.get('stonith_action') === 'on')
        state.quietFencing.add(action);
      action.reason = 'fencing device definition changed';
    }
    all += `${device.id}:${device.agent}:${digest.all},`;
    secure += `${device.id}:${device.agent}:${digest.secure},`;
  }
  action.meta.set('digests_all', all);
  action.meta.set('digests_secure', secure);
}
