import { addScores, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Colocation } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addLocation, adjustScore, type LiftableBan } from '../steps/locations.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';
import { promotionScore } from '../steps/promotion-score.ts';
import { mayRunOn, promotedLocationScores } from './services.ts';

/*
 * A mandatory colocation is normally met by placing its dependent. If an obstacle keeps the dependent where it is, the
 * primary must meet it instead. No instance is taken from a node on which it works, and a primary that cannot be beside
 * the dependent runs elsewhere: the colocation is broken either way.
 */

export function followFixedPartners(state: ClusterState): void {
  for (const colocation of state.colocations)
    if (Math.abs(colocation.score) >= INFINITY_SCORE) followDependent(state, colocation);
}

/**
 * An instance whose agent cannot run may have died unnoticed, so a dependent starts beside another one if it can.
 * Applies these bans except for those with a key in `lifted`, and returns them.
 */
export function banUnknownPrimaries(state: ClusterState, lifted: ReadonlySet<string>): LiftableBan[] {
  const bans: LiftableBan[] = [];
  for (const colocation of state.colocations.filter(({ score }) => score >= INFINITY_SCORE)) {
    const { dependent, dependentRole, primary } = colocation;
    const subject = `${dependent.id} beside ${primary.id}`;
    for (const node of nodesToAvoid(state, colocation)) {
      const key = `${subject} ${node.name}`;
      if (lifted.has(key)) continue;
      ban(state, dependent, dependentRole, [node], `the agent of ${primary.id} cannot run on the node`);
      bans.push({ key, subject, instances: [], id: dependent.id, node, isOld: false });
    }
  }
  return bans;
}

function followDependent(state: ClusterState, colocation: Colocation): void {
  const { dependent, dependentRole, primary, primaryRole, score, nodeAttribute } = colocation;
  const fixed = dependent
    .primitives()
    .filter(({ obstacle, pin, role }) =>
      dependentRole === Role.promoted
        ? (obstacle && role === Role.promoted) || pin?.holdsRole
        : obstacle || pin,
    );
  const placeOf = (node: NodeInstance) => (nodeAttribute ? node.attributes.get(nodeAttribute) : node.name);
  const places = new Set(
    fixed.flatMap(({ runningOn }) => runningOn.filter(({ online }) => online)).map(placeOf),
  );
  // A clone can serve the dependent and still run elsewhere.
  if (places.size === 0 || (score > 0 && primary.isCollective && primaryRole !== Role.promoted)) return;
  const beside = state.nodes.filter((node) => places.has(placeOf(node)));
  // A primary that works there has been pinned. A group that has lost a member is free to move.
  const parts = primary.isGroup ? primary.children : [primary];
  const isMet = beside.some((node) => parts.every((each) => worksOn(each, node, primaryRole)));
  if (score > 0 && (isMet || !beside.some((node) => mayServeOn(primary, node, primaryRole)))) return;
  const nodes = state.nodes.filter(
    (node) => places.has(placeOf(node)) === score < 0 && !worksOn(primary, node, primaryRole),
  );
  const relation = score > 0 ? 'must run with it' : 'must not run with it';
  ban(state, primary, primaryRole, nodes, `${dependent.id} ${relation}, and cannot be moved`);
}

function mayServeOn(primary: ResourceInstance, node: NodeInstance, role: Role): boolean {
  const instances = primary.primitives();
  if (role !== Role.promoted)
    return instances.every((instance) => mayRunOn({ instance, isRole: false }, node));
  // An instance that is yet to be restarted gets its promotion score afterwards.
  const running = instances.filter((each) => worksOn(each, node));
  const isEligible = (each: ResourceInstance) => {
    const { score, isDefault } = promotionScore(each, node);
    return each.managed && promotedLocationScores(each, node).reduce(addScores, isDefault ? -1 : score) >= 0;
  };
  return (
    instances.some((instance) => mayRunOn({ instance, isRole: true }, node)) &&
    (running.length === 0 || running.some(isEligible))
  );
}

function nodesToAvoid(state: ClusterState, { dependent, primary, primaryRole }: Colocation): NodeInstance[] {
  if (!primary.isClone || dependent.top(true).isCollective) return [];
  const unknown = primary
    .primitives()
    .flatMap(({ hasBrokenAgent, runningOn }) => (hasBrokenAgent ? runningOn : []));
  if (unknown.length === 0) return [];
  const isAlternative = (node: NodeInstance) =>
    !unknown.includes(node) &&
    worksOn(primary, node, primaryRole) &&
    dependent.primitives().every((instance) => mayRunOn({ instance, isRole: false }, node));
  if (!state.nodes.some(isAlternative)) return [];
  return unknown.filter((node) => !dependent.primitives().some(({ runningOn }) => runningOn.includes(node)));
}

function worksOn(resource: ResourceInstance, node: NodeInstance, wanted: Role = Role.unknown): boolean {
  return resource
    .primitives()
    .some(
      ({ runningOn, failed, role }) =>
        runningOn.includes(node) && !failed && (wanted !== Role.promoted || role === wanted),
    );
}

function ban(
  state: ClusterState,
  resource: ResourceInstance,
  role: Role,
  nodes: readonly NodeInstance[],
  reason: string,
): void {
  const id = `${DESCRIBED_SOURCE}${reason}`;
  if (role === Role.promoted)
    addLocation(state, {
      id,
      resource,
      role,
      nodes: nodes.map((node) => ({ node, score: -INFINITY_SCORE })),
    });
  else for (const node of nodes) adjustScore(resource, node, -INFINITY_SCORE, id);
}
