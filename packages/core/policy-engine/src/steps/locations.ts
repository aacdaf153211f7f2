import type { ClusterState } from '../state/cluster-state.ts';
import type { Location } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { Discovery } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';

/** Registers a location constraint. Its scores exclude the node's own score, which resources already start with. */
export function addLocation(
  state: ClusterState,
  init: {
    id: string;
    ruleId?: string | undefined;
    resource: ResourceInstance;
    nodes: readonly { node: NodeInstance; score: number }[];
    role?: Role;
    discovery?: Discovery;
    isHealth?: boolean;
  },
): Location {
  const location: Location = {
    id: init.id,
    ruleId: init.ruleId,
    resource: init.resource,
    role: init.role ?? Role.unknown,
    discovery: init.discovery ?? Discovery.always,
    isHealth: init.isHealth ?? false,
    nodes: init.nodes
      // Skip bundle replicas for unrelated resources. Pacemaker lets node health or a rule place such resources there.
      .filter(
        ({ node }) =>
          state.pacemakerCompatible || !node.bundleNode || targetsBundleContents(init.resource, init.role),
      )
      .map(({ node, score }) => ({ index: node.index, score })),
  };
  // Discovery is exclusive even if the rule matches no node. The resource then cannot run anywhere.
  if (location.discovery === Discovery.exclusive) init.resource.exclusiveDiscovery = true;
  state.locations.push(location);
  init.resource.locations.push(location);
  return location;
}

/** Returns whether a location targets a bundle's contents: one of its children, or the bundle with a role. */
function targetsBundleContents(resource: ResourceInstance, role: Role = Role.unknown): boolean {
  const top = resource.top(true);
  return top.isBundle && (top !== resource || role >= Role.unpromoted);
}

/** Adds to the score of a resource and its children on one node directly, without a constraint. */
export function adjustScore(
  resource: ResourceInstance,
  node: NodeInstance,
  score: number,
  source: string,
): void {
  for (const child of resource.children) adjustScore(child, node, score, source);
  const { allowed } = resource;
  const { index } = node;
  if (!allowed.has(index)) allowed.set(index, node.baseScore, 'node-score');
  allowed.add(index, score, source);
}

/** Adds to the score of a resource and its children on every node. */
export function adjustScoreEverywhere(
  state: ClusterState,
  resource: ResourceInstance,
  score: number,
  source: string,
): void {
  for (const node of state.nodes) adjustScore(resource, node, score, source);
}

/**
 * Applies a location to a resource, adding its scores and any nodes that are not yet allowed. In a collocated group
 * only the first member gets the scores, and the others get the nodes with a score of 0. Otherwise every member or
 * instance gets the scores.
 */
export function applyLocation(resource: ResourceInstance, location: Location): void {
  applyTo(resource, location, location.nodes);
}

function applyTo(resource: ResourceInstance, location: Location, nodes: Location['nodes']): void {
  switch (resource.kind) {
    case 'primitive':
      applyToOwnScores(resource, location, nodes);
      return;
    case 'group': {
      applyToOwnScores(resource, location, nodes);
      let given = nodes;
      for (const member of resource.children) {
        applyTo(member, location, given);
        if (given === nodes && resource.isCollocated) given = nodes.map(({ index }) => ({ index, score: 0 }));
      }
      return;
    }
    case 'clone':
      applyToOwnScores(resource, location, nodes);
      for (const instance of resource.children) applyTo(instance, location, nodes);
      return;
    case 'bundle':
      applyToBundle(resource, location, nodes);
  }
}

/** Applies a bundle's location to its containers and, for the promoted role, to the bundled resource. */
function applyToBundle(bundle: ResourceInstance, location: Location, nodes: Location['nodes']): void {
  applyToOwnScores(bundle, location, nodes);
  for (const replica of bundle.bundle?.replicas ?? []) {
    if (replica.container) applyTo(replica.container, location, nodes);
    if (replica.ip) applyTo(replica.ip, location, nodes);
  }
  const child = bundle.bundle?.child;
  if (child && location.role === Role.promoted) {
    applyTo(child, location, nodes);
    child.locations.push(location);
  }
}

function applyToOwnScores(resource: ResourceInstance, location: Location, nodes: Location['nodes']): void {
  // Only `target-role` has set next roles so far. Other role-specific locations are applied during promotion.
  if (location.role > Role.unknown && location.role !== resource.nextRole) return;
  // A bundle's child gets exclusive discovery only if the location has nodes. The bundle itself always gets it.
  if (location.discovery === Discovery.exclusive && nodes.length > 0) resource.exclusiveDiscovery = true;
  const table = resource.allowed;
  for (const { index, score } of nodes) {
    if (table.has(index)) table.add(index, score, location.id);
    else table.set(index, score, location.id);
    if ((table.discovery[index] as number) < location.discovery) table.discovery[index] = location.discovery;
  }
}

/** A ban that `review/costly-bans.ts` lifts if more resources run without it. */
export interface LiftableBan {
  readonly key: string;
  /** What is kept off the node. The bans with one subject are lifted together. */
  readonly subject: string;
  /** The instances that the ban keeps off the node. It has none if it concerns a role or a dependent. */
  readonly instances: readonly ResourceInstance[];
  /** The history id of the resource that causes the ban. */
  readonly id: string;
  readonly node: NodeInstance;
  /** Whether its cause precedes the present outage, so that the node deserves another try. */
  readonly isOld: boolean;
}
