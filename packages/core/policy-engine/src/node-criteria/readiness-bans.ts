import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { adjustScore } from '../steps/locations.ts';
import { isAvailable } from '../steps/node-available.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';
import type { CrashLoopBan } from './crash-loop-bans.ts';

/*
 * A resource avoids a node that has reported that it could not start it. Like the bans for crash loops, these are only
 * preferences, which `review/costly-bans.ts` lifts if no other node can run the resource.
 */

/** The start of the score source of such a ban. */
export const UNREADY_SOURCE = `${DESCRIBED_SOURCE}not ready for `;

/**
 * Applies the bans of unready nodes, except for those with a key in `lifted`, and returns those that may be lifted.
 * @param isBinding whether to ban a node even if that costs the service
 */
export function banUnreadyNodes(
  state: ClusterState,
  lifted: ReadonlySet<string>,
  isBinding: boolean,
): CrashLoopBan[] {
  const found = unreadyCandidates(state);
  const bans: CrashLoopBan[] = [];
  for (const { resource, node, obstacle, isAhead } of found) {
    const { id } = resource;
    state.unready.push({ id, node, obstacle, isAhead });
    const subject = `${id} unready`;
    const key = `${subject} ${node.name}`;
    if (isAhead || lifted.has(key) || (!isBinding && isBoundTo(resource.top(), node))) continue;
    adjustScore(resource.top(), node, -INFINITY_SCORE, `${UNREADY_SOURCE}${id}: ${obstacle}`);
    if (!isBinding) bans.push({ key, subject, instances: [resource], id, node, isOld: false });
  }
  return bans;
}

/** Returns the findings of those nodes that could otherwise take over the resource. */
function unreadyCandidates(state: ClusterState) {
  const findings = state.nodes.flatMap((node) =>
    (node.status?.restrictions ?? []).flatMap((each) => (each.kind === 'unready' ? { ...each, node } : [])),
  );
  if (findings.length === 0) return [];
  const byId = new Map(state.allResources.map((each) => [each.id, each]));
  return findings.flatMap(({ resource: id, node, obstacle, isAhead = false }) => {
    const resource = byId.get(id);
    if (!resource?.isPrimitive || !resource.managed || resource.nextRole === Role.stopped) return [];
    if (resource.top(true).isCollective || resource.runningOn.includes(node) || !isAvailable(node)) return [];
    const needed = reachable(resource.top(), ({ colocations }) => mandatory(colocations).map(primaryOf));
    return needed.every((top) => isAllowed(top, node)) ? { resource, node, obstacle, isAhead } : [];
  });
}

function isAllowed(top: ResourceInstance, { index }: NodeInstance): boolean {
  const isPromotionBanned = top.locations.some(
    ({ role, nodes }) =>
      role === Role.promoted && nodes.some((each) => each.index === index && each.score <= -INFINITY_SCORE),
  );
  const allows = ({ allowed }: ResourceInstance) =>
    allowed.has(index) && allowed.score(index) > -INFINITY_SCORE;
  return (
    !isPromotionBanned && (top.isCollective ? top.primitives().some(allows) : top.primitives().every(allows))
  );
}

/**
 * Whether a ban from a node would move something that runs there, or would override an operator who has moved the
 * resource there.
 */
function isBoundTo(top: ResourceInstance, node: NodeInstance): boolean {
  // The instances of a clone stay where they are, whatever the resources beside them do.
  const family = reachable(top, (each) =>
    each.top().isCollective
      ? []
      : [
          ...mandatory(each.colocations).map(primaryOf),
          ...mandatory(each.colocatedWithThis).map(dependentOf),
        ],
  );
  const holds = ({ runningOn, role, allowed }: ResourceInstance, isCloned: boolean) =>
    isCloned
      ? role === Role.promoted && runningOn.includes(node)
      : runningOn.includes(node) || allowed.score(node.index) >= INFINITY_SCORE;
  return family.some((each) => each.primitives().some((member) => holds(member, each.isCollective)));
}

/** Returns a top-level resource with all that `next` leads to from it or from its members. */
function reachable(
  first: ResourceInstance,
  next: (resource: ResourceInstance) => readonly ResourceInstance[],
): ResourceInstance[] {
  const tops = new Set([first]);
  for (const top of tops)
    for (const each of new Set([top, ...top.primitives()]))
      for (const other of next(each)) tops.add(other.top());
  return [...tops];
}

function mandatory(colocations: readonly Colocation[]): Colocation[] {
  return colocations.filter(
    ({ score, nodeAttribute }) => score >= INFINITY_SCORE && nodeAttribute === undefined,
  );
}

function primaryOf({ primary }: Colocation): ResourceInstance {
  return primary;
}

function dependentOf({ dependent }: Colocation): ResourceInstance {
  return dependent;
}
