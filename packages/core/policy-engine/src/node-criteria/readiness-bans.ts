import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { adjustScore, type LiftableBan } from '../steps/locations.ts';
import { isAvailable } from '../steps/node-available.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';

/*
 * What a node has found in its checks only breaks ties between nodes, so every score of the operator outweighs it.
 * The node is banned in two cases. A forecast promises nothing on an unready node. A node that cannot be fenced is the
 * last resort: like the ban for a crash loop, `review/costly-bans.ts` lifts that one if it costs a service.
 */

/** The start of the score source of such a ban. */
export const UNREADY_SOURCE = `${DESCRIBED_SOURCE}not ready for `;

const RANK = { ahead: 1, unready: 2 } as const;

/**
 * Ranks the nodes by their findings, and applies the bans except for those with a key in `lifted`. Returns the bans
 * that may be lifted.
 * @param isBinding whether to ban each unready node, even if that costs the service
 */
export function banUnreadyNodes(
  state: ClusterState,
  lifted: ReadonlySet<string>,
  isBinding: boolean,
): LiftableBan[] {
  const found = unreadyCandidates(state);
  const byTop = Map.groupBy(found, ({ resource }) => resource.top());
  const bans: LiftableBan[] = [];
  for (const [top, findings] of byTop) {
    const family = familyOf(top);
    const doubted = new Set(family.flatMap((each) => byTop.get(each)?.map(({ node }) => node) ?? []));
    const hasReadyNode = (resource: ResourceInstance) =>
      state.nodes.some((node) => !doubted.has(node) && couldTakeOver(resource, node));
    for (const { resource, node, obstacle, isAhead = false, isUnfenceable } of findings) {
      const { id } = resource;
      state.unready.push({ id, node, obstacle, isAhead, isLastChoice: isAhead && !hasReadyNode(resource) });
      const isBound = isBoundTo(family, node);
      if (!isBound) for (const each of family) rankLower(each, node, isAhead ? RANK.ahead : RANK.unready);
      const subject = `${id} unready`;
      const key = `${subject} ${node.name}`;
      if (isAhead || !(isBinding || (isUnfenceable && !isBound && !lifted.has(key)))) continue;
      adjustScore(top, node, -INFINITY_SCORE, `${UNREADY_SOURCE}${id}: ${obstacle}`);
      if (!isBinding) bans.push({ key, subject, instances: [resource], id, node, isOld: false });
    }
  }
  return bans;
}

/** The first member of a group chooses the node for all. Of a clone, only the promoted role has a choice. */
function rankLower(top: ResourceInstance, node: NodeInstance, rank: number): void {
  for (const each of top.isCollective ? [top] : top.primitives()) {
    each.unreadiness ??= new Map();
    each.unreadiness.set(node, Math.max(rank, each.unreadiness.get(node) ?? 0));
  }
}

/** Returns the findings of those nodes that could otherwise take over the resource. */
function unreadyCandidates(state: ClusterState) {
  const findings = state.nodes.flatMap((node) =>
    (node.status?.restrictions ?? []).flatMap((each) => (each.kind === 'unready' ? { ...each, node } : [])),
  );
  if (findings.length === 0) return [];
  const byId = new Map(state.allResources.map((each) => [each.id, each]));
  return findings.flatMap((finding) => {
    const resource = byId.get(finding.resource);
    if (!resource?.isPrimitive || !resource.managed || resource.nextRole === Role.stopped) return [];
    return !resource.top(true).isCollective && couldTakeOver(resource, finding.node)
      ? { ...finding, resource }
      : [];
  });
}

function couldTakeOver(resource: ResourceInstance, node: NodeInstance): boolean {
  if (resource.runningOn.includes(node) || !isAvailable(node)) return false;
  const needed = reachable(resource.top(), ({ colocations }) => mandatory(colocations).map(primaryOf));
  return needed.every((top) => isAllowed(top, node));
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

/** Returns the top-level resources that must share a node with this one. */
function familyOf(top: ResourceInstance): ResourceInstance[] {
  // The instances of a clone stay where they are, whatever the resources beside them do.
  return reachable(top, (each) =>
    each.top().isCollective
      ? []
      : [
          ...mandatory(each.colocations).map(primaryOf),
          ...mandatory(each.colocatedWithThis).map(dependentOf),
        ],
  );
}

/**
 * Whether avoiding a node would move something that runs there, or would override an operator who has moved the
 * resource there.
 */
function isBoundTo(family: readonly ResourceInstance[], node: NodeInstance): boolean {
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
