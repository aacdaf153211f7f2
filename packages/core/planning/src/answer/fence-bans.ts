import { addScores } from '@holdfast/model';
import type { PolicyResult } from '@holdfast/policy-engine';

type State = PolicyResult['state'];
type Resource = State['resources'][number];

/**
 * Returns, per fence device, the nodes from which location constraints ban it. The device's agent is not run on those
 * nodes, whether or not the device is started anywhere. In an opt-in cluster (`symmetric-cluster=false`) a device may
 * be used only where a constraint allows it. Poor node health bans no device, or an unhealthy survivor could not
 * fence its peer.
 */
export function fenceBans(state: State): Record<string, string[]> {
  const bans: Record<string, string[]> = {};
  for (const device of state.resources.flatMap(fenceDevicesIn)) {
    const scores = new Map<number, number>();
    for (let part: Resource | undefined = device; part !== undefined; part = part.parent) {
      for (const { nodes, isHealth } of part.locations) {
        for (const { index, score } of nodes) {
          if (score >= 0 || !isHealth) scores.set(index, addScores(scores.get(index) ?? 0, score));
        }
      }
    }
    const otherwise = state.options.symmetric ? 0 : -1;
    const banned = state.nodes.filter(({ index }) => (scores.get(index) ?? otherwise) < 0);
    if (banned.length > 0) bans[device.configured.id] = banned.map(({ name }) => name);
  }
  return bans;
}

function fenceDevicesIn(resource: Resource): Resource[] {
  return resource.fenceDevice ? [resource] : resource.children.flatMap(fenceDevicesIn);
}

/** Per fence device, the nodes from which location constraints ban it, as of the last transition. */
export type FenceBans = Readonly<Record<string, readonly string[]>>;
